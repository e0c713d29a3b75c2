package eventtext

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
)

// observedText describes a note about a state that was observed, by polling a server or by reading
// the variables of a program in the lab.
func observedText(id raft.NodeID, n *raft.Note) string {
	switch {
	case n.Kind == raft.NoteVoteGranted && n.Peer == 0, n.Kind == raft.NoteVoteCounted:
		return inferredElectionText(id, n)
	case n.Kind == raft.NoteTruncated:
		return inferredLogText(n)
	case n.Kind == raft.NoteCreated:
		return fmt.Sprintf("has %s", entries(n.From, n.To))
	case n.Kind == raft.NoteSnapshotInstalled:
		return fmt.Sprintf("has a snapshot up to entry %d", n.Index)
	}
	return sampledText(n)
}

// sampledText describes a note that was derived by polling a server. It describes only the server's
// state, because the cause is not known.
func sampledText(n *raft.Note) string {
	switch n.Kind {
	case raft.NoteTermAdvanced:
		return fmt.Sprintf("is in term %d", n.Term)
	case raft.NoteBecameLeader:
		if n.Term == 0 { // only other servers have named this leader, so its term is not known
			return "leads"
		}
		return fmt.Sprintf("leads term %d", n.Term)
	case raft.NoteBecameCandidate:
		return fmt.Sprintf("is a candidate in term %d", n.Term)
	case raft.NoteBecamePreCand:
		return "asks for pre-votes"
	case raft.NoteVoteGranted:
		return fmt.Sprintf("has voted for %v in term %d", n.Peer, n.Term)
	case raft.NoteBecameFollower, raft.NoteBecameLearner:
		if n.Peer == 0 {
			return fmt.Sprintf("knows no leader in term %d", n.Term)
		}
		if n.Kind == raft.NoteBecameLearner {
			return fmt.Sprintf("is a learner and follows %v in term %d", n.Peer, n.Term)
		}
		return fmt.Sprintf("follows %v in term %d", n.Peer, n.Term)
	case raft.NoteDeadlineSet:
		if n.Left == 0 {
			return "stops its election timer"
		}
		return fmt.Sprintf("sets its election timer to %s", status.Span(n.Left))
	case raft.NoteTransferBegun:
		return fmt.Sprintf("hands over to %v", n.Peer)
	case raft.NoteTransferEnded:
		return "is no longer handing over leadership"
	case raft.NoteCommitAdvanced:
		return fmt.Sprintf("knows that the entries up to %d are committed", n.Index)
	case raft.NoteAppended:
		return fmt.Sprintf("has %s", entries(n.From, n.To))
	case raft.NoteProgress:
		return progressText(n)
	case raft.NoteConfigured:
		return "knows these members: " + configText(n.Config)
	}
	return "has changed"
}
