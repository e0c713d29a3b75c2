package sequence

// This file describes the log entries that a diagram draws as chips: small numbered rectangles.

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Entry is an entry in one server's log. A list of entries is in order. A long one may skip
// indexes, but it always has the first and the last entry of its range.
type Entry struct {
	Index   raft.Index
	Term    raft.Term
	State   EntryState
	Deleted bool // the event that its box describes deletes it from the log
}

// EntryState says how safe an entry is known to be.
type EntryState uint8

// The values of EntryState.
const (
	Appended EntryState = iota // no save has been observed
	Saved
	Committed
)

// maxListedEntries is how many entries of a long range are listed before its last entry.
const maxListedEntries = 6

// listEntries returns the entries from..to, each with the term and state of like.
func listEntries(from, to raft.Index, like Entry) (entries []Entry) {
	for like.Index = from; like.Index < to && len(entries) < maxListedEntries; like.Index++ {
		entries = append(entries, like)
	}
	like.Index = to
	return append(entries, like)
}

// EntriesOf returns the entries from..to of a server's log, or nil unless it has all of them.
func EntriesOf(n *trace.NodeState, from, to raft.Index) []Entry {
	if from > to || from <= n.Log.Base.Index || to > n.Log.Last().Index {
		return nil
	}
	entries := listEntries(from, to, Entry{})
	for i := range entries {
		e := &entries[i]
		e.Term, _ = n.Log.TermAt(e.Index)
		if e.Index <= n.Commit {
			e.State = Committed
		} else if e.Index <= facts.SavedUpTo(n) {
			e.State = Saved
		}
	}
	return entries
}

// newlySaved returns the entries that a server saves with an fsync up to the given index. It
// returns nil after an unsaved truncation, because the first overwritten index is not known.
func newlySaved(n *trace.NodeState, upTo raft.Index) []Entry {
	if facts.SavedUpTo(n) != n.SavedLast.Index {
		return nil
	}
	entries := EntriesOf(n, n.SavedLast.Index+1, upTo)
	for i := range entries {
		entries[i].State = max(entries[i].State, Saved)
	}
	return entries
}

// Indexes returns the part of the phrase's text that stands for its Entries, such as "2–4". The
// phrase must have entries.
func (p *Phrase) Indexes() string { return rangeOf(p.Entries) }

func rangeOf(entries []Entry) string {
	return indexRange(entries[0].Index, entries[len(entries)-1].Index)
}

// indexRange returns "4" or "2–4".
func indexRange(from, to raft.Index) string {
	if from >= to {
		return fmt.Sprintf("%d", to)
	}
	return fmt.Sprintf("%d–%d", from, to)
}
