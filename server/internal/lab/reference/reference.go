// Package subject is the program that the lab is tested and benchmarked with: our own core behind
// the interface of the MIT lab or of Maelstrom. With one of the museum's mutants it has a planted
// bug that the lab must find, and without one it is a correct Raft that the lab must not accuse.
//
// InProcess runs it without a compiler. WriteCourse and WriteMaelstrom write it as Go programs.
// Both use the adapter in package replica.
package reference

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/lab/reference/replica"
	"github.com/raftarium/raftarium/server/internal/lab/step"
)

// Variant selects a planted bug, a stage of work, and options that a correct program may have. The
// zero Variant is a complete and correct Raft with the paper's names.
type Variant = replica.Variant

// The values of Variant.Stage and Variant.Style.
const (
	Complete      = replica.Complete
	NoSnapshots   = replica.NoSnapshots
	NoPersistence = replica.NoPersistence
	ElectionsOnly = replica.ElectionsOnly

	Paper    = replica.Paper
	Terse    = replica.Terse
	Prefixed = replica.Prefixed
)

// Case is a variant behind one of the interfaces.
type Case struct {
	Name      string
	Variant   Variant
	Interface step.Interface
}

// slowSave is a Variant.SaveTime that is longer than a round trip.
const slowSave = 60 * raft.Millisecond

// Correct returns correct programs that together have every option, style and stage.
func Correct() []Case {
	course := func(name string, v Variant) Case { return Case{"course/" + name, v, step.Course} }
	maelstrom := func(name string, v Variant) Case {
		return Case{"maelstrom/" + name, v, step.Maelstrom}
	}
	return []Case{
		course("plain", Variant{NoNoop: true}),
		course("noop", Variant{}),
		course("pre-vote", Variant{PreVote: true, CheckQuorum: true}),
		course("pre-vote-flag", Variant{PreVoteFlag: true, Style: Terse, NoNoop: true}),
		course("zero-based", Variant{Shift: -1, NoNoop: true}),
		course("dummy-entry", Variant{Shift: 1, MatchIndex: true}),
		course("small-batches", Variant{MaxBatch: 1, MaxInflight: 2, NoNoop: true}),
		course("coarse-hints", Variant{MaxBatch: 1, CoarseHints: true, NoNoop: true}),
		course("prefixed", Variant{Style: Prefixed, MatchIndex: true, NoNoop: true}),
		course("slow-disk", Variant{Overlap: true, SaveTime: slowSave, NoNoop: true}),
		course("no-snapshots", Variant{Stage: NoSnapshots, NoNoop: true}),
		course("no-persistence", Variant{Stage: NoPersistence, NoNoop: true}),
		course("elections-only", Variant{Stage: ElectionsOnly}),
		maelstrom("plain", Variant{}),
		maelstrom("guide", Variant{Stage: NoPersistence, Shift: 1, NoNoop: true, Forward: true}),
		maelstrom("forward", Variant{Forward: true, Style: Terse, MatchIndex: true}),
		maelstrom("follower-reads", Variant{FollowerReads: true, Overlap: true}),
		maelstrom("pre-vote", Variant{PreVote: true, Style: Prefixed, Shift: -1, LogReads: true}),
		maelstrom("elections-only", Variant{Stage: ElectionsOnly}),
	}
}
