package world

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// TakesWrites reports whether a write can be committed as things stand: some leader runs, has room
// on its disk, has no alarm, and exchanges messages with a majority. If some members are not
// visible, it is enough that the others report a leader and no outage.
func TakesWrites(s *trace.State) bool {
	if partlyVisible(s) {
		leader, _ := ReportedLeader(s)
		return leader != 0 && !Outage(s)
	}
	for i := range s.Nodes {
		n := &s.Nodes[i]
		if n.Role != raft.Leader || !up(n) || diskFails(n) || alarmed(n) {
			continue
		}
		if voters := electorateFor(s, n); voters.enough(reach(s, voters, n.ID)) {
			return true
		}
	}
	return false
}

func diskFails(n *trace.NodeState) bool { return n.Disk.Full || n.Disk.Stuck || n.Disk.Failing }
