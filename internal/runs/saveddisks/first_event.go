package saveddisks

// This file provides the first event of a simulation whose servers start with entries in their
// logs. The simulator's events contain an entry only when a leader creates it, so viewers would
// otherwise not know the contents of those entries.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// The limit of newestEntries is that of a live server's key frame. Both values are in bytes.
const (
	maxBytes      = 1 << 20
	entryOverhead = 16
)

// FirstEvent returns a key frame with entries, which must be sorted newest first. A key frame is
// not part of the run, so it does not change the run's hash.
func FirstEvent(entries []raft.Entry) trace.Event {
	return trace.Event{ID: trace.EventID{Node: trace.FirstHub, Boot: 1, N: 1},
		Body: trace.KeyFrame{State: &trace.State{}, Bodies: entries}}
}

// newestEntries returns the newest entries in the logs on some disks, newest first and without
// duplicates. It does not look into snapshots.
func newestEntries(disks []sim.Disk) []raft.Entry {
	var entries []raft.Entry
	for i := range disks {
		log := disks[i].Image.Entries
		entries = append(entries, log[max(len(log)-maxBytes/entryOverhead, 0):]...)
	}
	slices.SortFunc(entries, func(a, b raft.Entry) int {
		return cmp.Or(cmp.Compare(b.Index, a.Index), cmp.Compare(b.Term, a.Term))
	})
	entries = slices.CompactFunc(entries, func(a, b raft.Entry) bool {
		return a.Index == b.Index && a.Term == b.Term
	})

	size := 0
	for i := range entries {
		size += len(entries[i].Data) + entryOverhead
		if size > maxBytes {
			return entries[:i]
		}
	}
	return entries
}
