package loop

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// logUnlisted logs that the node received a message from a member that is missing from its stored
// configuration, which implies data loss. The core then refrains from campaigning
// (raft/caution.go).
func (n *Node) logUnlisted(member raft.NodeID) {
	n.Log.Error(fmt.Sprintf("%v has lost data: %v is a member of this cluster, but the data "+
		"directory of %v does not list it. %v will not stand for election until it has caught up "+
		"with a leader", n.id, member, n.id, n.id))
}

// logTrusted logs that the node has recovered from possible data loss.
func (n *Node) logTrusted(is *raft.Status) {
	how := fmt.Sprintf("has caught up with its leader, %v", is.Leader)
	if is.Leader == n.id {
		how = "was elected with the votes of all members"
	}
	n.Log.Warn(fmt.Sprintf("%v %s, so it is no longer in doubt", n.id, how))
}
