package eventtext

import (
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// sectionOf returns the section to cite for a decision. me is the server before it, or nil.
//
// Note.Section prefers the section of the reason. That misleads if a general reason, such as a
// restart or a message from the leader, leads to a decision on another subject.
func sectionOf(n *raft.Note, me *trace.NodeState) string {
	section, ofKind := n.Section(), (&raft.Note{Kind: n.Kind}).Section()
	switch n.Kind {
	case raft.NoteBecamePreCand, raft.NoteBecameLeader, raft.NoteConfigured:
		return ofKind
	case raft.NoteBecameCandidate:
		if n.Why != raft.WhyTransfer {
			return ofKind
		}
	case raft.NoteBecameLearner, raft.NoteChangeRefused, raft.NoteReadRefused,
		raft.NoteTransferBegun, raft.NoteTransferSent, raft.NoteTransferEnded,
		raft.NoteTransferRefused:
		if section != "" && !strings.HasPrefix(section, "thesis") {
			return ofKind
		}
	case raft.NoteVoteGranted, raft.NoteVoteRefused, raft.NoteVoteCounted, raft.NoteVoteDenied:
		if n.Pre && section == ofKind {
			return "thesis 9.6"
		}
	case raft.NoteBecameFollower:
		if me != nil && me.Role == raft.Learner {
			return "thesis 4.2.1"
		}
	case raft.NoteCreated:
		if (n.Why == raft.WhyProposed || n.Why == raft.WhyAsked) && len(n.Entries) > 0 &&
			n.Entries[0].Kind == raft.EntryConfig {
			return "6"
		}
	case raft.NoteDoubtful, raft.NoteTrusted, raft.NoteUnquiesced:
		return "" // neither the paper nor the thesis describes these
	}
	return section
}
