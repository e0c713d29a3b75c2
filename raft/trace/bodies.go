package trace

import (
	"bytes"
	"maps"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// Bodies is what is known of the entries themselves: a table that only grows, shared by all
// moments of a run, as an entry of one index and term has one body for ever. When two differ (a
// broken rule) Get returns the entry that was stored first, and Rivals the others.
type Bodies struct {
	table   map[bodyKey]raft.Entry
	rivals  map[bodyKey][]raft.Entry
	order   []bodyKey
	bytes   int
	evicted int // since table was made
}

type bodyKey struct {
	index       raft.Index
	term        raft.Term
	description bool // see EntryDescription
}

func keyOf(e *raft.Entry) bodyKey { return bodyKey{e.Index, e.Term, e.Kind == EntryDescription} }

// BodiesLimit bounds the bytes that a table keeps; the oldest go first.
const BodiesLimit = 8 << 20

// Put keeps an entry.
func (b *Bodies) Put(e raft.Entry) {
	k := keyOf(&e)
	if first, known := b.table[k]; known {
		if !k.description {
			b.putRival(k, first, e)
		}
		return
	}
	if b.table == nil {
		b.table = map[bodyKey]raft.Entry{}
	}
	b.table[k] = e
	b.order = append(b.order, k)
	b.bytes += len(e.Data) + 64
	for b.bytes > BodiesLimit && len(b.order) > 1 {
		b.bytes -= len(b.table[b.order[0]].Data) + 64
		delete(b.table, b.order[0])
		delete(b.rivals, b.order[0])
		b.order, b.evicted = b.order[1:], b.evicted+1
	}
	if b.evicted > len(b.order)/2 { // a map keeps growing if its keys are constantly replaced
		old := b.table
		b.table, b.evicted = make(map[bodyKey]raft.Entry, len(b.order)), 0
		for _, k := range b.order {
			b.table[k] = old[k]
		}
	}
}

// Limits of the rivals that are kept: in all, for one index and term, and the size of one.
const maxRivalKeys, maxRivals, maxRivalBytes = 256, 4, 1024

// putRival keeps an entry if it differs from those with the same index and term. An empty command
// is no rival: its body may only have been left out.
func (b *Bodies) putRival(k bodyKey, first, e raft.Entry) {
	same := func(o raft.Entry) bool { return o.Kind == e.Kind && bytes.Equal(o.Data, e.Data) }
	if same(first) || e.Kind == raft.EntryCommand && len(e.Data) == 0 ||
		len(e.Data) > maxRivalBytes || len(b.rivals) >= maxRivalKeys ||
		len(b.rivals[k]) >= maxRivals || slices.ContainsFunc(b.rivals[k], same) {
		return
	}
	if b.rivals == nil {
		b.rivals = map[bodyKey][]raft.Entry{}
	}
	b.rivals[k] = append(slices.Clip(b.rivals[k]), e) // a copy of the table may share the slice
}

// Rivals returns the entries with an index and a term that differ from the one that Get returns.
// There are none unless a term had two leaders, or a leader lost a part of its log.
func (b *Bodies) Rivals(i raft.Index, t raft.Term) []raft.Entry {
	return b.rivals[bodyKey{index: i, term: t}]
}

// Get finds an entry; false if its body is not known.
func (b *Bodies) Get(i raft.Index, t raft.Term) (raft.Entry, bool) {
	e, ok := b.table[bodyKey{index: i, term: t}]
	return e, ok
}

// Newest gives the newest entries, newest first, until their bodies pass limit bytes.
func (b *Bodies) Newest(limit int) []raft.Entry {
	var es []raft.Entry
	for i := len(b.order) - 1; i >= 0 && limit > 0; i-- {
		e := b.table[b.order[i]]
		limit -= len(e.Data) + 8
		es = append(es, e)
	}
	return es
}

// Without gives a copy that lacks some entries.
func (b *Bodies) Without(entries []raft.Entry) Bodies {
	c := Bodies{table: maps.Clone(b.table), rivals: maps.Clone(b.rivals), bytes: b.bytes}
	for _, e := range entries {
		k := keyOf(&e)
		if known, ok := c.table[k]; ok {
			if len(c.rivals[k]) > 0 && !bytes.Equal(known.Data, e.Data) {
				continue // it is a rival that goes; keeping it does no harm
			}
			c.bytes -= len(known.Data) + 64
			delete(c.table, k)
		}
	}
	for _, k := range b.order {
		if _, ok := c.table[k]; ok {
			c.order = append(c.order, k)
		}
	}
	return c
}
