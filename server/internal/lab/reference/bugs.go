package reference

import (
	"slices"

	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/server/internal/lab/step"
)

// Bug is a mutant of the museum. It has either the Variant and the Interface in which it can do
// harm, or the reason why there are none.
type Bug struct {
	Case
	Excluded string
}

// Bugs returns every mutant of the museum, in the museum's order.
func Bugs() []Bug {
	var bugs []Bug
	for _, m := range mutant.All() {
		bug := Bug{Case: Case{Name: m.Name}}
		for _, p := range planted {
			if slices.Contains(p.names, m.Name) {
				bug.Variant, bug.Interface = p.variant, p.iface
				bug.Variant.Bug = m.Name
			}
		}
		for _, e := range excluded {
			if slices.Contains(e.names, m.Name) {
				bug.Excluded = e.reason
			}
		}
		bugs = append(bugs, bug)
	}
	return bugs
}

// planted lists the mutants by the program that they are planted in. That is a typical solution of
// the MIT lab, unless the bug needs something else.
var planted = []struct {
	iface   step.Interface
	variant Variant
	names   []string
}{
	{step.Course, Variant{NoNoop: true}, []string{
		"votes-for-everyone", "vote-forgotten", "vote-not-saved",
		"any-vote-counts", "log-not-compared", "log-compared-by-length",
		"log-compared-by-term-alone", "log-told-by-term", "log-told-as-it-was", "old-term-again",
		"term-hidden-by-log", "refusal-restarts-time-out", "previous-term-not-compared",
		"never-truncates", "truncate-always", "truncate-by-hint", "truncate-to-start",
		"ack-not-saved", "old-append-counts", "old-answer-counts", "leader-takes-appends",
		"loss-not-repaired", "commit-old-term-by-counting", "commit-forgotten",
		"log-kept-behind-snapshot", "entry-not-applied", "log-reset-early", "compacted-early"}},
	// These need an AppendEntries that ends before the leader's log does.
	{step.Course, Variant{NoNoop: true, MaxBatch: 1, CoarseHints: true}, []string{
		"commit-beyond-proven", "commit-beyond-end", "time-out-by-success"}},
	// Without pre-votes, a follower that hears nothing forces an election, which repairs its log.
	{step.Course, Variant{NoNoop: true, PreVote: true, MaxBatch: 1, MaxInflight: 2}, []string{
		"silent-when-full"}},
	// This one needs a reply that says how much it acknowledges.
	{step.Course, Variant{NoNoop: true, MaxBatch: 1, MatchIndex: true}, []string{
		"ack-own-last-index"}},
	// Without pre-votes, a candidate that gets no reply catches up by incrementing its own term.
	{step.Course, Variant{NoNoop: true, PreVote: true}, []string{"old-term-unanswered"}},
	// These need a save that is still in progress after a round trip.
	{step.Course, Variant{NoNoop: true, Overlap: true, SaveTime: slowSave}, []string{
		"own-vote-not-saved", "older-write-counts", "own-entry-counts-unsaved"}},
	{step.Maelstrom, Variant{}, []string{
		"refused-and-done", "read-before-own-term", "read-proven-by-old-round",
		"read-without-round"}},
	{step.Maelstrom, Variant{FollowerReads: true}, []string{"read-numbers-repeat"}},
	// Maelstrom's clients never retry, but a follower that forwards their requests does.
	{step.Maelstrom, Variant{Forward: true}, []string{"sessions-not-in-snapshot"}},
}

// excluded lists the mutants that cannot occur or cannot do harm with the lab's interfaces and
// faults. That a bug is hard to find is no reason to be here.
var excluded = []struct {
	reason string
	names  []string
}{
	{"needs membership changes", []string{
		"union-elects", "union-commits", "one-voter-shortcut", "learner-stands", "learner-refuses",
		"learner-counts", "change-before-own-term", "change-upon-change",
		"configuration-not-popped", "configuration-outlives-snapshot",
		"removed-leader-leaves-early", "joint-left-early", "joint-not-left",
		"snapshot-with-newest-configuration"}},
	{"needs leader leases", []string{
		"lease-without-clock", "lease-without-drift", "lease-outlives-transfer",
		"lease-not-honoured"}},
	{"needs leadership transfer", []string{"proposals-during-transfer"}},
	{"needs quiescence", []string{"late-heartbeat-wakes", "idle-ledger-keeps-all"}},
	{"needs a disk that hangs or reports errors", []string{
		"leads-with-stuck-disk", "sync-tried-again"}},
	{"needs a disk that is damaged or replaced", []string{
		"any-tail-is-torn", "log-ends-at-damage", "doubt-ends-too-early", "empty-disk-trusted",
		"older-copy-trusted", "forgotten-promise-counts"}},
	{"is correct in the lab: Figure 2 has a server adopt every higher term", []string{
		"leader-not-heeded"}},
	{"is correct in the lab: a leader need not append an empty entry", []string{
		"no-entry-of-its-own"}},
}
