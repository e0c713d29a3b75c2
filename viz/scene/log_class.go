package scene

// This file finds out what the logs hold at an index, which decides how wide its column must be.

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/internal/narration"
)

// indexClass says what the logs of all servers hold at one index.
type indexClass uint8

const (
	unheldIndex indexClass = iota // no log has an entry there
	emptyIndex                    // only leaders' empty entries
	dataIndex
	contestedIndex // the logs have different entries there
)

// classified is an element of the cache of classify, which is cleared for each frame.
type classified struct {
	index  raft.Index
	class  indexClass
	config bool    // some log has a configuration there
	needs  float32 // the result of columnNeeds; 0 until it is called
}

func (b *pen) classify(i raft.Index) indexClass { return b.classified(i).class }

// classified returns the cached facts about index i, and computes them if they are missing.
func (b *pen) classified(i raft.Index) *classified {
	cached := &b.p.classes[i%raft.Index(len(b.p.classes))]
	if cached.index == i {
		return cached
	}
	*cached = classified{index: i}
	var first raft.Term
	for place := range b.p.places {
		n := b.p.node(b.s, place)
		term, ok := n.Log.TermAt(i)
		if ok && term != first {
			e, _ := narration.Body(b.v.Bodies, i, term)
			cached.config = cached.config || e.Kind == raft.EntryConfig
		}
		switch {
		case !ok || !n.Known || i <= n.Log.Base.Index:
		case cached.class == unheldIndex && b.say.IsEmpty(n, i):
			first, cached.class = term, emptyIndex
		case cached.class == unheldIndex:
			first, cached.class = term, dataIndex
		case term != first && (cached.class != emptyIndex || !b.say.IsEmpty(n, i)):
			cached.class = contestedIndex
		}
	}
	return cached
}

// columnNeeds returns the largest neededWidth of the entries at index i.
func (b *pen) columnNeeds(i raft.Index) float32 {
	cached := b.classified(i)
	if cached.needs > 0 {
		return cached.needs
	}
	cached.needs = 1
	previous := ^raft.Term(0)
	for place := range b.p.places {
		n := b.p.node(b.s, place)
		if term, ok := n.Log.TermAt(i); ok && term != previous {
			previous = term
			cached.needs = max(cached.needs, b.neededWidth(cell{index: i, term: term, holder: n}))
		}
	}
	return cached.needs
}

// cellWeight returns how many times as wide as a write the cell for log index i is.
func (b *pen) cellWeight(i raft.Index) float32 {
	if b.classified(i).config {
		return clamp(0.66*b.p.places[0].log.hw, 80, 140) / b.cellWidth()
	}
	return 1
}
