package loop

import (
	"cmp"
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/mismatch"
	"github.com/raftarium/raftarium/store"
)

// logUnlisted logs that the node received a message from a member that is missing from its stored
// configuration, which implies data loss. The core then refrains from campaigning
// (raft/caution.go).
func (n *Node) logUnlisted(member raft.NodeID) {
	n.Log.Error(fmt.Sprintf("%v has lost data: %v is a member of this cluster, but the log of %v "+
		"does not list it. %v will not stand for election until it has caught up with a leader",
		n.id, member, n.id, n.id))
}

// firstStart tracks whether an initial member that started empty and in doubt is founding its
// group. The first election needs the votes of all such members, so a log that begins before this
// node's first vote shows that the group is older than this start.
type firstStart struct {
	possible bool
	votedIn  raft.Term // the first term in which the node voted since it started, or 0
}

// logRecovery warns when an empty node finds that its group is not new, and logs the end of doubt.
func (n *Node) logRecovery(was, is *raft.Status) {
	first := &n.firstStart
	if is.Vote != 0 {
		first.votedIn = cmp.Or(first.votedIn, is.Term)
	}
	if first.possible && was.Last.Index == 0 && is.Last.Index > 0 {
		oldest, _ := n.host.Node().MarkAt(max(is.Base.Index, 1))
		if first.votedIn == 0 || oldest.Term < first.votedIn {
			first.possible = false
			n.logCopying()
		}
	}
	if was.Doubtful && !is.Doubtful {
		n.logTrusted(is)
		first.possible = false
	}
}

// logCopying warns that a server which started empty is receiving the data of an existing group.
func (n *Node) logCopying() {
	text := n.id.String() + " started without data, and is copying the existing data from its " +
		"leader"
	if n.StoreKind != store.KindMemory {
		text += ". Any unmounted volume of this server is now an older copy: " +
			mismatch.OlderCopyAdvice
	}
	n.Log.Warn(text)
}

// logTrusted logs that the node has recovered from possible data loss.
func (n *Node) logTrusted(is *raft.Status) {
	if n.firstStart.possible {
		n.Log.Info(fmt.Sprintf("%v voted in the first election, and is no longer in doubt", n.id))
		return
	}
	how := fmt.Sprintf("has caught up with its leader, %v", is.Leader)
	if is.Leader == n.id {
		how = "was elected with the votes of all members"
	}
	n.Log.Warn(fmt.Sprintf("%v %s, so it is no longer in doubt", n.id, how))
}
