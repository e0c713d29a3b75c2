package attach

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// diffState returns the events that transform a member's previously published state (was) into its
// newly sampled state (is). Some differences cannot be expressed as events; the caller sends the
// full state for those.
func diffState(was, is *trace.NodeState) (all []trace.Body) {
	note := func(n raft.Note) { all = append(all, trace.Decided{Note: n}) }
	if is.Term > was.Term {
		note(raft.Note{Kind: raft.NoteTermAdvanced, Term: is.Term})
	}
	if is.Vote != 0 && (is.Vote != was.Vote || is.Term > was.Term) {
		note(raft.Note{Kind: raft.NoteVoteGranted, Term: is.Term, Peer: is.Vote})
	}
	if is.Role != was.Role || is.Term > was.Term || is.Leader != was.Leader || was.Silent {
		note(roleNote(is))
	}
	if is.Config != was.Config || is.ConfigIndex != was.ConfigIndex {
		note(raft.Note{Kind: raft.NoteConfigured, Config: is.Config, Index: is.ConfigIndex})
	}
	if is.HandsTo != was.HandsTo {
		kind := raft.NoteTransferBegun
		if is.HandsTo == 0 {
			kind = raft.NoteTransferEnded
		}
		note(raft.Note{Kind: kind, Peer: is.HandsTo})
	}
	return append(all, diffLog(was, is)...)
}

// roleNote returns the decision record (a raft.Note of a kind such as NoteBecameLeader) that
// announces a member's current role.
func roleNote(n *trace.NodeState) raft.Note {
	switch n.Role {
	case raft.Leader:
		return raft.Note{Kind: raft.NoteBecameLeader, Term: n.Term}
	case raft.Candidate:
		return raft.Note{Kind: raft.NoteBecameCandidate, Term: n.Term}
	case raft.PreCandidate:
		return raft.Note{Kind: raft.NoteBecamePreCand, Term: n.Term}
	case raft.Learner:
		return raft.Note{Kind: raft.NoteBecameLearner, Term: n.Term, Peer: n.Leader}
	}
	return raft.Note{Kind: raft.NoteBecameFollower, Term: n.Term, Peer: n.Leader}
}

// diffLog returns the events for new log entries, and for changes in the persisted state, the
// commit and applied indexes and the replication progress.
func diffLog(was, is *trace.NodeState) (all []trace.Body) {
	last := was.Log.Last().Index
	for _, r := range is.Log.Runs {
		if r.To > last {
			all = append(all, trace.Decided{Note: raft.Note{Kind: raft.NoteAppended,
				From: max(r.From, last+1), To: r.To, LogTerm: r.Term, Peer: is.Leader}})
			last = r.To
		}
	}

	if is.SavedLast != was.SavedLast || is.SavedTerm != was.SavedTerm ||
		is.SavedVote != was.SavedVote {
		all = append(all, trace.Saved{Term: is.SavedTerm, Vote: is.SavedVote, Last: is.SavedLast})
	}

	if is.Commit > was.Commit {
		all = append(all, trace.Decided{Note: raft.Note{Kind: raft.NoteCommitAdvanced,
			Index: is.Commit}})
	}
	if is.Applied > was.Applied {
		all = append(all, trace.Applied{From: was.Applied + 1, To: is.Applied})
	}

	for _, g := range is.Progress {
		if !slices.Contains(was.Progress, g) {
			all = append(all, trace.Decided{Note: raft.Note{Kind: raft.NoteProgress, Peer: g.Peer,
				State: g.State, Match: g.Match, Next: g.Next}})
		}
	}
	return all
}
