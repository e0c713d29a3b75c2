package judge

import (
	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// History records the logs of all leaders. A leader's log is a prefix from earlier terms followed
// by its own entries, so the last entry of any log determines the whole log (the Log Matching
// property).
type History struct {
	starts map[raft.Term]termStart
	values map[dialect.Mark]int64
	places map[int64][]dialect.Mark // the entries in which each value was seen
}

// termStart records the entry that precedes the first entry of a term.
type termStart struct {
	after dialect.Mark
	// The certain field is false if the entry was only inferred from the leader's vote request, and
	// has not been confirmed by an append.
	certain bool
}

func newHistory() *History {
	return &History{starts: map[raft.Term]termStart{}, values: map[dialect.Mark]int64{},
		places: map[int64][]dialect.Mark{}}
}

// Value returns the value that a client wrote in an entry, or 0.
func (h *History) Value(e dialect.Mark) int64 { return h.values[e] }

// Place returns the first log entry in which a client's value was seen.
func (h *History) Place(value int64) (dialect.Mark, bool) {
	if places := h.places[value]; len(places) > 0 {
		return places[0], true
	}
	return dialect.Mark{}, false
}

// At returns the entry at index in the log that ends with last, and whether that entry is known.
func (h *History) At(last dialect.Mark, index raft.Index) (dialect.Mark, bool) {
	if index == 0 || index > last.Index {
		return dialect.Mark{}, index == 0
	}
	for last.Index > index {
		start, known := h.starts[last.Term]
		if !known || start.after.Index >= last.Index {
			return dialect.Mark{}, false
		}
		if index > start.after.Index {
			break
		}
		last = start.after
	}
	return dialect.Mark{Index: index, Term: last.Term}, true
}

// Contains reports whether the log that ends with last is known to contain e.
func (h *History) Contains(last, e dialect.Mark) bool {
	if last.Term == e.Term {
		return e.Index <= last.Index
	}
	found, known := h.At(last, e.Index)
	return known && found == e
}

// mayContain is like Contains, but also returns true if the answer is unknown.
func (h *History) mayContain(last, e dialect.Mark) bool {
	if e.Index > last.Index || e.Term > last.Term {
		return false
	}
	found, known := h.At(last, e.Index)
	return !known || found == e
}

// common returns the last entry that two logs are known to share.
func (h *History) common(a, b dialect.Mark) dialect.Mark {
	for a.Term != b.Term {
		if a.Term < b.Term {
			a, b = b, a
		}
		start, known := h.starts[a.Term]
		if !known {
			return dialect.Mark{}
		}
		a = start.after
	}
	return dialect.Mark{Index: min(a.Index, b.Index), Term: a.Term}
}

// elected records the last entry that the winner of term reported in its vote request.
func (h *History) elected(term raft.Term, last dialect.Mark) {
	if _, known := h.starts[term]; !known && last.Term < term {
		h.starts[term] = termStart{after: last}
	}
}

// recordEntries records the entries of an append. If an entry has a different value than an earlier
// entry with the same index and term, recordEntries returns that entry and true.
func (h *History) recordEntries(m *dialect.Meaning) (changed dialect.Entry, found bool) {
	prev := m.Prev
	for _, e := range m.Entries {
		if known := prev.Index == 0 || prev.Term != 0; known && prev.Term < e.Term &&
			!h.starts[e.Term].certain {
			h.starts[e.Term] = termStart{after: prev, certain: true}
		}
		prev = e.Mark
		switch was := h.values[e.Mark]; {
		case e.Value == 0 || was == e.Value:
		case was == 0:
			h.values[e.Mark], h.places[e.Value] = e.Value, append(h.places[e.Value], e.Mark)
		default:
			return e, true
		}
	}
	return dialect.Entry{}, false
}

// lessUpToDate reports whether the log that ends with a is less up to date than the log that ends
// with b (section 5.4.1).
func lessUpToDate(a, b dialect.Mark) bool {
	return a.Term < b.Term || (a.Term == b.Term && a.Index < b.Index)
}
