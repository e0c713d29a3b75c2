package scene

// This file marks the visitor's writes in the logs, and keeps the newest one out of the folds.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
)

// keptVisible is how many entries must follow the visitor's write before the log view may collapse
// it together with its neighbours.
const keptVisible = 500

// visitorsWrite returns the index of the visitor's newest write in n's log if it should have a
// cell, or 0. If the retry of an earlier write has overwritten it, it returns the index of that
// retry. Entries that a spotlight names take precedence.
func (b *pen) visitorsWrite(n *trace.NodeState) raft.Index {
	if sp := &b.v.Spotlight; b.hides(HideYou) || len(sp.Entries)+len(sp.Writes) > 0 {
		return 0
	}
	for i := len(b.v.Receipts) - 1; i >= 0; i-- {
		first, _ := narration.CopiesAt(n, &b.v.Receipts[i])
		if first > n.Log.Base.Index && b.p.last-first < keptVisible {
			return lastWriteOfKey(n, b.v.Receipts[:i], b.v.Receipts[i].Key, first)
		}
	}
	return 0
}

// lastWriteOfKey returns the highest index in n's log at which one of the requests writes a key, if
// that is above last. Otherwise it returns last.
func lastWriteOfKey(n *trace.NodeState, requests []receipts.Receipt, key string,
	last raft.Index) raft.Index {
	for i := range requests {
		if r := &requests[i]; r.Index > last && r.Key == key {
			first, _ := narration.CopiesAt(n, r)
			last = max(last, first)
		}
	}
	return last
}

// isVisitorsWrite reports whether an entry is marked with the figure from the visitor's card.
func (b *pen) isVisitorsWrite(c cell) bool {
	if !b.say.Annotated || !b.p.lay.visitor.shown() {
		return false
	}
	write, _ := b.say.WriteAt(c.entry())
	return write != nil
}

// drawOwner puts the visitor's figure on the corner of an entry in a lane, if they wrote it.
func (b *pen) drawOwner(r rect, c cell) {
	if r.hw < 17 || r.hh < 10 || !b.isVisitorsWrite(c) {
		return
	}
	above := float32(11) // clear of one line of text, or of two
	if r.hh >= 13 {
		above = 16
	}
	at := rect{r.left() + 3, min(r.top()+1, r.y-above), 6, 6}
	if b.p.lay.disk.shown() { // the term and the vote are written above the log
		at.y = 2*r.y - at.y
	}
	for i := range b.p.servers {
		if b.p.servers[i].seats.area.touches(at.grown(-1)) {
			return
		}
	}
	first := len(b.p.drafts)
	b.mark(markYours, at)
	b.disc(at.x, at.y, at.hw, b.t.Card)
	b.person(at.x, at.y-0.5, 0.55)
	b.p.owners = append(b.p.owners, ownerMark{at.grown(-2), first, len(b.p.drafts)})
}

// ownerMark is a figure that drawOwner has drawn on a lane, and the range of its shapes.
type ownerMark struct {
	area       rect
	first, end int
}

// settleOwners hides each person icon on the visitor's entries that overlaps an earlier label. It
// reserves the areas of the other icons, so that later labels avoid them.
func (b *pen) settleOwners() {
	labels := b.p.taken[b.firstLabel:]
	for _, m := range b.p.owners {
		if !slices.ContainsFunc(labels, m.area.touches) {
			b.reserve(m.area)
			continue
		}
		for i := m.first; i < m.end; i++ {
			b.p.drafts[i].Color.A = 0
		}
	}
}
