package sim

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A cluster with the smallest MaxHeld that Config.Validate accepts can elect a leader, even after
// more members were added.
func TestLeastMessagesHeld(t *testing.T) {
	cfg := DefaultConfig()
	cfg.Nodes, cfg.Clients, cfg.Raft.MaxHeld = 3, 0, 2
	c := start(t, cfg)
	runTo(t, c, 2*raft.Second)
	for id := raft.NodeID(4); id <= 7; id++ {
		do(t, c, trace.Command{Kind: trace.CommandChange, Change: raft.Change{Vote: []raft.NodeID{id}}})
		runTo(t, c, c.Now()+2*raft.Second)
	}
	if voters := c.Settled().Voters; len(voters) != 7 {
		t.Fatalf("the voters are %v", voters)
	}
	for range 3 { // four of seven servers remain, so a candidate needs every vote
		do(t, c, trace.Command{Kind: trace.CommandKill, Node: c.bestLeader()})
		runTo(t, c, c.Now()+10*raft.Second)
	}
	if st, up := c.Status(c.bestLeader()); !up || st.Role != raft.Leader {
		t.Errorf("nobody leads: %s", stand(c))
	}
}
