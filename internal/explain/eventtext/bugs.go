package eventtext

// A core with a bug of package raft/mutant records the same notes as a correct one, and a sentence
// explains each note with the rule that normally leads to it. The events cannot record the
// difference, because that would change the event hashes that share links verify. This file lists
// the reasons that each bug makes untrue.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// decision selects notes by kind and reason. WhyNone matches every reason.
type decision struct {
	kind raft.NoteKind
	why  raft.Reason
}

// unexplained lists the decisions whose usual reason is not the real one under some bugs.
var unexplained = []struct {
	decisions []decision
	bugs      []string
}{
	{[]decision{{kind: raft.NoteVoteGranted}}, []string{"log-not-compared", "votes-unconditionally",
		"log-compared-by-length", "log-compared-by-term-alone", "log-told-by-term",
		"log-told-as-it-was"}},
	{[]decision{{raft.NoteVoteRefused, raft.WhyLogBehindTerm},
		{raft.NoteVoteRefused, raft.WhyLogBehindIndex}},
		[]string{"log-told-by-term", "log-told-as-it-was"}},
	{[]decision{{raft.NoteBecamePreCand, raft.WhyElectionTimeout},
		{raft.NoteBecameCandidate, raft.WhyElectionTimeout}}, []string{"time-out-by-success"}},
	{[]decision{{raft.NoteBecameCandidate, raft.WhyPreVoteWon}}, []string{"any-vote-counts"}},
	{[]decision{{raft.NoteBecameFollower, raft.WhyLeaderFound}, {kind: raft.NoteTruncated}},
		[]string{"old-append-counts", "leader-takes-appends"}},
	{[]decision{{kind: raft.NoteTruncated}},
		[]string{"truncate-always", "truncate-by-hint", "truncate-to-start"}},
	{[]decision{{raft.NoteCommitAdvanced, raft.WhyQuorumSaved}},
		[]string{"own-entry-counts-unsaved", "one-voter-shortcut", "learner-counts"}},
	{[]decision{{raft.NoteReadConfirmed, raft.WhyQuorumAnswered}},
		[]string{"read-without-round", "read-proven-by-old-round", "learner-counts"}},
	{[]decision{{kind: raft.NoteTransferBegun}}, []string{"proposals-during-transfer"}},
	{[]decision{{raft.NoteCreated, raft.WhyJointLeft}}, []string{"joint-left-early"}},
}

// Distrusts reports whether the voice's bug can make the reason or the count in a note untrue.
func (v Voice) Distrusts(n *raft.Note) bool {
	matches := func(d decision) bool {
		return d.kind == n.Kind && (d.why == raft.WhyNone || d.why == n.Why)
	}
	for _, row := range unexplained {
		if slices.Contains(row.bugs, v.Bug) && slices.ContainsFunc(row.decisions, matches) {
			return true
		}
	}
	return false
}
