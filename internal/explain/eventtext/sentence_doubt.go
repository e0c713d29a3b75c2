package eventtext

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// doubtText describes a decision note about a server that may have lost data, or has recovered from
// that.
func doubtText(n *raft.Note) string {
	switch {
	case n.Kind == raft.NoteCautious && n.Peer != 0:
		return fmt.Sprintf("hears from %v, which its data does not list as a member: it starts no "+
			"election until it has heard from a leader", n.Peer)
	case n.Kind == raft.NoteCautious:
		return "waits before it starts an election: its data may not list all members"
	case n.Kind == raft.NoteDoubtful && n.Why == raft.WhyStarted: // only etcd's engine
		return fmt.Sprintf("may have lost entries after %d", n.Index)
	case n.Kind == raft.NoteTrusted:
		return trustedText(n)
	case n.Kind == raft.NoteForgot && n.Index == 0:
		return fmt.Sprintf("learns from %v that it has run since this data was saved: its data "+
			"was probably restored from an older copy", n.Peer)
	case n.Kind == raft.NoteForgot && n.Index <= n.To:
		return fmt.Sprintf("learns from %v that its data is out of date: it was probably restored "+
			"from an older copy", n.Peer)
	case n.Kind == raft.NoteForgot:
		return fmt.Sprintf("had acknowledged entries up to %d to %v, but its log ends at %d: its "+
			"data was probably restored from an older copy", n.Index, n.Peer, n.To)
	case n.Kind == raft.NoteMemberForgot && n.Index == 0:
		return fmt.Sprintf("learns that %v has started without data: what %v acknowledges "+
			"counts again when a new entry is committed", n.Peer, n.Peer)
	case n.Kind == raft.NoteMemberForgot && n.Index <= n.To:
		return fmt.Sprintf("learns that %v has started with no data or with old data: what %v "+
			"acknowledges counts again when a new entry is committed", n.Peer, n.Peer)
	case n.Kind == raft.NoteMemberForgot:
		return fmt.Sprintf("learns that %v has lost entries: it had acknowledged them up to %d, "+
			"and its log ends at %d", n.Peer, n.Index, n.To)
	case n.Why == raft.WhyForgot && n.Index == 0:
		return "has an empty log, and cannot know whether it is new or has lost its data: " +
			inDoubt
	case n.Why == raft.WhyForgot:
		return fmt.Sprintf("may have lost its term, its vote and all entries after %d: "+inDoubt,
			n.Index)
	}
	return fmt.Sprintf("may have lost entries after %d that it had acknowledged: "+inDoubtWithVote,
		n.Index)
}

// inDoubt is the part of a sentence that explains the voting restriction on a server that may have
// lost data.
const inDoubt = "until it has caught up, its vote counts only if all members vote for the same " +
	"candidate"

// inDoubtWithVote is inDoubt for a server that still has its term and vote. See
// raft.Config.Reelect.
const inDoubtWithVote = "until it has caught up, its vote counts only for the former leader, or " +
	"if all members vote for the same candidate"

func trustedText(n *raft.Note) string {
	switch n.Why {
	case raft.WhyStarted: // only etcd's engine
		return "assumes that its log still has every entry that it acknowledged"
	case raft.WhyAllGranted:
		return "is no longer in doubt: " + n.Why.String()
	case raft.WhyQuorumSaved:
		return fmt.Sprintf("is no longer in doubt: its own entry %d is committed", n.Index)
	}
	return fmt.Sprintf("is no longer in doubt: it has all entries up to %d, where the log of %v "+
		"ended", n.Index, n.Peer)
}
