package eventtext

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// inferredText describes a decision that was inferred from the messages of another program. It
// states what happened and never why, because the program's reasons and timers are not known.
func inferredText(id raft.NodeID, n *raft.Note) string {
	text := inferredElectionText(id, n)
	if text == "" {
		text = inferredLogText(n)
	}
	return text + " (inferred)"
}

// inferredElectionText describes an inferred decision about a term, role or vote. It returns an
// empty string for any other kind of note.
func inferredElectionText(id raft.NodeID, n *raft.Note) string {
	switch n.Kind {
	case raft.NoteTermAdvanced:
		return fmt.Sprintf("moves to term %d", n.Term)
	case raft.NoteBecameFollower:
		if n.Peer != 0 {
			return fmt.Sprintf("follows %v in term %d", n.Peer, n.Term)
		}
		return fmt.Sprintf("is a follower in term %d", n.Term)
	case raft.NoteBecameCandidate:
		return fmt.Sprintf("becomes a candidate in term %d", n.Term)
	case raft.NoteBecameLeader:
		return fmt.Sprintf("becomes leader of term %d", n.Term)
	case raft.NoteVoteGranted:
		if n.Peer == 0 {
			return fmt.Sprintf("no longer records a vote in term %d", n.Term)
		}
		if n.Pre {
			return fmt.Sprintf("would vote for %v in term %d", n.Peer, n.Term)
		}
		return fmt.Sprintf("votes for %v in term %d", n.Peer, n.Term)
	case raft.NoteVoteRefused:
		if n.Pre {
			return fmt.Sprintf("would not vote for %v in term %d", n.Peer, n.Term)
		}
		return fmt.Sprintf("does not vote for %v in term %d", n.Peer, n.Term)
	case raft.NoteVoteCounted:
		if n.Peer == id {
			return fmt.Sprintf("votes for itself in term %d", n.Term)
		}
		return fmt.Sprintf("has the vote of %v in term %d", n.Peer, n.Term)
	case raft.NoteVoteDenied:
		return fmt.Sprintf("gets no vote from %v in term %d", n.Peer, n.Term)
	}
	return ""
}

func inferredLogText(n *raft.Note) string {
	switch n.Kind {
	case raft.NoteCreated:
		return "appends " + entries(n.From, n.To)
	case raft.NoteAppended:
		return fmt.Sprintf("appends %s of term %d", entries(n.From, n.To), n.LogTerm)
	case raft.NoteTruncated:
		return fmt.Sprintf("no longer has %s", entries(n.From, n.To))
	case raft.NoteAppendRefused:
		return fmt.Sprintf("rejects an append from %v", n.Peer)
	case raft.NoteProgress:
		return fmt.Sprintf("has heard that %v has the entries up to %d", n.Peer, n.Match)
	case raft.NoteCommitAdvanced:
		return fmt.Sprintf("treats the entries up to %d as committed", n.Index)
	case raft.NoteProposalRefused:
		return "refuses a request"
	case raft.NoteSnapshotOffered:
		return fmt.Sprintf("sends %v its snapshot up to entry %d", n.Peer, n.Index)
	case raft.NoteSnapshotInstalled:
		return fmt.Sprintf("installs a snapshot up to entry %d", n.Index)
	case raft.NoteSnapshotTaken, raft.NoteCompacted:
		return fmt.Sprintf("has a snapshot up to entry %d", n.Index)
	}
	return sampledText(n)
}
