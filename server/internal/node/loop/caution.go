package loop

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// logUnlisted logs that the core has heard from a member which its data does not list. The core
// decides not to campaign then (raft/caution.go).
func (n *Node) logUnlisted(member raft.NodeID) {
	n.Log.Error(fmt.Sprintf("%v has lost data: %v is a member of this cluster, but the data "+
		"directory of %v does not list it. %v will not stand for election until it has caught up "+
		"with a leader", n.id, member, n.id, n.id))
}

// tellTrusted says that a server is no longer in doubt.
func (n *Node) tellTrusted(is *raft.Status) {
	how := fmt.Sprintf("has caught up with its leader, %v", is.Leader)
	if is.Leader == n.id {
		how = "was elected with the votes of all members"
	}
	n.Log.Warn(fmt.Sprintf("%v %s, so it is no longer in doubt", n.id, how))
}
