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
	queue  bodyQueue
	rivals map[bodyKey][]raft.Entry
	bytes  int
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
	if first, known := b.queue.find(k); known {
		if !k.description {
			b.putRival(k, first, e)
		}
		return
	}

	b.queue.push(e)
	b.bytes += len(e.Data) + 64
	for b.bytes > BodiesLimit && b.queue.len() > 1 {
		oldest := b.queue.pop()
		b.bytes -= len(oldest.Data) + 64
		delete(b.rivals, keyOf(&oldest))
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
	return b.queue.find(bodyKey{index: i, term: t})
}

// Newest gives the newest entries, newest first, until their bodies pass limit bytes.
func (b *Bodies) Newest(limit int) []raft.Entry {
	var es []raft.Entry
	for i := b.queue.len() - 1; i >= 0 && limit > 0; i-- {
		e := *b.queue.at(i)
		limit -= len(e.Data) + 8
		es = append(es, e)
	}
	return es
}

// Without gives a copy that lacks some entries.
func (b *Bodies) Without(entries []raft.Entry) Bodies {
	omitted := map[bodyKey]bool{}
	for _, e := range entries {
		k := keyOf(&e)
		known, _ := b.queue.find(k)
		// If e is a rival, the entry that was stored first stays. Keeping the rival does no harm.
		isRival := len(b.rivals[k]) > 0 && !bytes.Equal(known.Data, e.Data)
		if !isRival {
			omitted[k] = true
		}
	}

	c := Bodies{rivals: maps.Clone(b.rivals)}
	for i := range b.queue.len() {
		if e := b.queue.at(i); !omitted[keyOf(e)] {
			c.Put(*e)
		}
	}
	return c
}
