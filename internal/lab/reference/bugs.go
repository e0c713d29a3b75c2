package reference

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/reference/replica"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft/mutant"
)

// Bug is a deliberately wrong Raft rule. Its Case describes a test program in
// which the bug can cause harm. If no such program exists, Case has only a name, and the Excluded
// field holds the reason.
type Bug struct {
	Case
	Excluded string
}

// Bugs returns a Bug for every mutant, in the order of mutant.All, followed by the bugs that
// only package replica implements.
func Bugs() []Bug {
	var bugs []Bug
	for _, m := range mutant.All() {
		bug := Bug{Name: m.Name}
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
	for _, name := range replica.OwnBugs() {
		bugs = append(bugs, Bug{Case: Case{name, Variant{Bug: name, NoNoop: true}, step.Course}})
	}
	return bugs
}

// planted groups the mutants by the program variant that exposes them. The default is a typical
// solution of the MIT lab.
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
	// These bugs need an AppendEntries that stops short of the leader's last entry.
	{step.Course, Variant{NoNoop: true, MaxBatch: 1, CoarseHints: true}, []string{
		"commit-beyond-proven", "commit-beyond-end", "time-out-by-success"}},
	// This bug causes harm only with pre-vote. Without pre-vote, a follower that receives no
	// appends forces an election, after which its log is repaired.
	{step.Course, Variant{NoNoop: true, PreVote: true, MaxBatch: 1, MaxInflight: 2}, []string{
		"silent-when-full"}},
	// This bug needs replies that carry a match index.
	{step.Course, Variant{NoNoop: true, MaxBatch: 1, MatchIndex: true}, []string{
		"ack-own-last-index"}},
	// This bug causes harm only with pre-vote. Without pre-vote, a candidate whose requests are
	// ignored keeps incrementing its term until it reaches the cluster's term.
	{step.Course, Variant{NoNoop: true, PreVote: true}, []string{"old-term-unanswered"}},
	// These bugs need a disk write that takes longer than a round trip.
	{step.Course, Variant{NoNoop: true, Overlap: true, SaveTime: slowSave}, []string{
		"own-vote-not-saved", "older-write-counts", "own-entry-counts-unsaved"}},
	{step.Maelstrom, Variant{}, []string{
		"refused-and-done", "read-before-own-term", "read-proven-by-old-round",
		"read-without-round"}},
	{step.Maelstrom, Variant{FollowerReads: true}, []string{"read-numbers-repeat"}},
	// This bug needs retries. Maelstrom's clients never retry, but a forwarding follower does.
	{step.Maelstrom, Variant{Forward: true}, []string{"sessions-not-in-snapshot"}},
}

// excluded lists the mutants that cannot occur or cannot cause harm with the lab's interfaces and
// faults. A bug must not be listed here merely because it is hard to find.
var excluded = []struct {
	reason string
	names  []string
}{
	{"needs membership changes", []string{
		"union-elects", "union-commits", "one-voter-shortcut", "learner-stands", "learner-refuses",
		"learner-counts", "change-before-own-term", "change-upon-change",
		"configuration-not-popped", "configuration-outlives-snapshot",
		"removed-leader-leaves-early", "joint-skipped", "joint-left-early", "joint-not-left",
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
