package levels

// This file defines the optional levels. Each adds a section to a file that passes the last test.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab"
)

var optional = []Level{{
	ID: "snapshots", Number: 11, Optional: true, Title: "Snapshots",
	CourseStep: "snapshot", PaperSection: "7", Runs: len(snapshotScripts),
	Task: "A follower that is far behind now gets the leader's snapshot. The snapshot is " +
		"committed, and must reach the follower's disk and state machine, but never move " +
		"them backwards. The entries after it stay exactly if the log agrees with the " +
		"snapshot's last entry.",
	Hints: []string{
		"A snapshot can arrive late or twice. Do nothing unless lastIncludedIndex is greater " +
			"than this.commitIndex.",
		"compact keeps the entries after the snapshot. If this.termAt(lastIncludedIndex) is not " +
			"lastIncludedTerm, they conflict with it, so first set this.log to [].",
		"Then call this.compact(lastIncludedIndex, lastIncludedTerm, data) and " +
			"this.applySnapshot(lastIncludedIndex, data), and set this.commitIndex.",
	},
}, {
	ID: "reads", Number: 12, Optional: true, Title: "Reads",
	CourseStep: "stale-read", PaperSection: "8", Runs: len(readScripts),
	Task: "A leader can answer reads with old values: it may be cut off, or newly elected. " +
		"Its state is recent enough once it has applied an entry that it appended itself " +
		"after the read arrived. Answer a read only then, and refuse it if that can no " +
		"longer happen.",
	Hints: []string{
		"If this.onCommand(null) returns an index, add the read, that index and " +
			"this.currentTerm to this.waitingReads. Otherwise refuse the read.",
		"In finishReads, handle the waiting reads whose index has been reached, and remove them " +
			"from the list. The others must keep waiting.",
		"The no-op has survived if this.termAt returns, for its index, the term in which the " +
			"read arrived.",
	},
}}

// The scripts of the optional levels. Each runs with three servers, with five, and again with
// three. The first exposes the placeholder.
var (
	snapshotScripts = slices.Concat(slices.Repeat([]string{"a stale snapshot",
		"a snapshot over a conflicting log",
		"a stale snapshot after a restart", "a snapshot of entries that the follower has",
		"a restart of all servers", "delayed and duplicated appends"}, 3),
		slices.Repeat([]string{"a snapshot from a later term"}, 3))
	readScripts = slices.Repeat([]string{"reads at a deposed leader", "a read at a new leader",
		"a read before old acknowledgements", "a write whose leader is deposed"}, 3)
)

var optionalExercises = map[string]lab.Exercise{
	"snapshots": {Scripts: snapshotScripts, Replicates: true, Persists: true, Snapshots: true},
	"reads":     {Scripts: readScripts, Replicates: true, Persists: true, Reads: true},
}
