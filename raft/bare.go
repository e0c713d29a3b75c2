package raft

import "slices"

// maxBareRun is the maximum number of entries in a bareRun. The limit exists because the memory of
// a run can only be freed as a whole.
const maxBareRun = 1 << 14

// bareRun stores consecutive log entries compactly, without their bodies, which are on disk only
// (see memory.go). It needs 16 bytes per entry, including the digest. A long log consists mostly of
// such runs. A bareRun is immutable once it is complete.
type bareRun struct {
	term Term // shared by all entries, as is kind
	kind EntryKind
	pos  uint64   // byte position in the log at which the first body starts
	ends []uint64 // byte position at which each body ends
}

// entry returns the entry at offset k of the run. i is its log index.
func (b *bareRun) entry(i, k Index) Entry {
	pos := b.pos
	if k > 0 {
		pos = b.ends[k-1]
	}
	return Entry{Index: i, Term: b.term, Kind: b.kind, Pos: pos, Away: uint32(b.ends[k] - pos)}
}

// part returns the entries at the offsets [from, to) as a new run.
func (b *bareRun) part(from, to Index) *bareRun {
	c := *b
	if from > 0 {
		c.pos = b.ends[from-1]
	}
	c.ends = b.ends[from:to:to]
	return &c
}

// bareRuns builds a list of runs from consecutive entries.
type bareRuns []run

// add appends an entry and drops its body. A configuration entry must keep its body, so it is
// stored in an ordinary run of its own.
func (b *bareRuns) add(e Entry, d Digest) {
	if e.Kind == EntryConfig {
		*b = append(*b, run{first: e.Index, entries: []Entry{e}, digests: []Digest{d}})
		return
	}
	k := len(*b) - 1
	if k < 0 || !(*b)[k].canAppend(&e) {
		*b = append(*b, run{first: e.Index, bare: &bareRun{term: e.Term, kind: e.Kind, pos: e.Pos}})
		k++
	}
	r := &(*b)[k]
	r.digests = append(r.digests, d)
	r.bare.ends = append(r.bare.ends, e.Pos+uint64(e.Size()))
}

// canAppend reports whether e can be added to r: r must be a bareRun with the same term and kind as
// e, and must not be full.
func (r *run) canAppend(e *Entry) bool {
	return r.bare != nil && r.bare.term == e.Term && r.bare.kind == e.Kind &&
		len(r.digests) < maxBareRun
}

// done returns the finished runs, with the spare capacity of their slices removed.
func (b bareRuns) done() []run {
	for i := range b {
		if r := &b[i]; r.bare != nil {
			r.digests, r.bare.ends = slices.Clone(r.digests), slices.Clone(r.bare.ends)
		}
	}
	return b
}
