package unitcheck

// This file has the examples of the optional level about snapshots. They are all large, because the
// level's runs cover short logs.

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/lab/jsraft"
)

// snapshotLevel is the number of that level. No other level needs its code.
const snapshotLevel = 11

func largeSnapshots() (cases []steps) {
	for _, c := range [][2]log{
		{logOf(3, 1), {1, 7}}, {logOf(3, 9), logOf(2, 10)}, {logOf(3, 7), logOf(2, 2)},
		{logOf(11, 1), logOf(9, 1)}, {logOf(103, 1), logOf(100, 1).then(1, 1001)},
		{logOf(103, 1), logOf(101, 1)}, {logOf(2, 1), logOf(1001, 1)},
	} {
		cases = append(cases, func(w *world) { w.installSnapshot(c[0], c[1]) })
	}
	return cases
}

// installSnapshot sends a follower with the log own a snapshot of the entries in covered. Its next
// vote request shows where its log then ends.
func (w *world) installSnapshot(own, covered log) {
	s, required := w.start(1, 3), covered
	if commonPrefixLen(own, covered) == len(covered) {
		required = own
	}

	s.seedLog(own)
	// While it stores entries, the provided code reads a field that its empty snapshot lacks, which
	// sets w.foreign. Restart the server and clear the flag, so that only later reads of missing
	// fields count.
	s, w.foreign = s.restart(), false
	w.addRows(own.row("Its log was"))

	term := max(own.lastTerm(), covered.lastTerm()) + 1
	e := s.Receive(3, "InstallSnapshot", fmt.Appendf(nil,
		`{"term":%d,"leaderId":3,"lastIncludedIndex":%d,"lastIncludedTerm":%d,"data":%q}`,
		term, len(covered), covered.lastTerm(), jsraft.SnapshotData(len(covered))))
	skipIf(e.Failure != nil) // the handler may be missing, which the level's runs explain
	s.record(e, func() row {
		r := fields("term", term, "lastIncludedIndex", len(covered),
			"lastIncludedTerm", covered.lastTerm())
		r.Message = true
		return withLabel("The leader sends", r)
	})
	s.show()

	m := s.campaign()[0].message()
	w.require(installs, "After the snapshot, your log ends with the wrong entry",
		fields("lastLogIndex", len(required), "lastLogTerm", required.lastTerm()),
		fields("lastLogIndex", m.LastLogIndex, "lastLogTerm", m.LastLogTerm))
}
