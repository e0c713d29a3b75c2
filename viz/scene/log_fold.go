package scene

import (
	"sort"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// wideFold is the half-width, in units, above which a fold (a collapsed range of entries) has
// space for a text label.
const wideFold = 50

// drawFold draws a run of entries as a stack, in the colours of their terms. If only its start is
// committed, the rest is a pale box at its end.
func (b *pen) drawFold(r rect, n *trace.NodeState, from, to raft.Index) {
	w, wide := b.say, r.hw > wideFold
	if b.mark(markFold, r) {
		b.p.tip.title = w.Entries(from, to)
	}
	ink, committed := b.t.Ink, narration.CommittedUpTo(n)
	if b.hides(HideCommit) {
		committed = 0
	}
	partly, split := from <= committed && committed < to, max(1-3/r.hw, 0.5)
	if wide {
		split = 1 - 17/r.hw
	} else if b.p.lay.style == cards { // the range is in the index line, and needs no room here
		split = 0.55
	}
	if onCard := b.p.lay.style == cards; onCard && wide && partly { // the rest has its own label
		b.labelFold(r, from, committed)
	} else if onCard {
		b.labelFold(r, from, to)
	}
	if partly {
		rest := r.part(split, 1)
		b.fillFold(rest, b.termsOf(&n.Log, committed+1, to), false)
		b.writeIn(rest, theme.TextSmall, ink, w.Number(narration.MoreOf, uint64(to-committed)))
		to = committed
	}
	if partly || wide && b.racing() { // the width must not change in every frame
		r = r.part(0, split)
	}
	if to <= committed {
		ink = b.t.OnSolid
	}
	terms := b.termsOf(&n.Log, from, to)
	_, solid := b.termColors(terms.bands[0])
	// The bands of several terms already look like a stack.
	for i := float32(0); i < 2 && terms.n == 1 && r.hw > 12 && (wide || !partly); i++ {
		b.box(r.left()+1, r.y, 0.8, r.hh*(0.6+0.2*i), 0.8, 0, solid)
		r.x, r.hw = r.x+1.5, r.hw-1.5
	}
	b.fillFold(r, terms, to <= committed)
	switch {
	case b.p.lay.style == cards && to <= committed:
		b.writeIn(r, theme.TextSmall, ink, "committed", "…")
	case b.p.lay.style == cards:
		b.writeIn(r, theme.TextSmall, ink, "…")
	case wide && to <= committed && b.writeLines(r, ink, w.Span(from, to), "committed"):
	default: // the log of a lane can end before the range that the ruler shows
		b.writeIn(r, theme.TextSmall, ink, w.Span(from, to), w.Around("≤", uint64(to), ""), "…")
	}
}

// foldTerms lists the terms of a fold from left to right. If more than one term lies between the
// first and the last, the middle band is term 0, which is grey.
type foldTerms struct {
	bands [3]raft.Term
	n     int
}

// termsOf returns the terms of a range of entries.
func (b *pen) termsOf(log *trace.Log, from, to raft.Index) foldTerms {
	first, _ := log.TermAt(max(from, log.Base.Index))
	last, _ := log.TermAt(to)
	if first == last || b.hides(HideTerms) {
		return foldTerms{[3]raft.Term{last}, 1}
	}
	runs := log.Runs
	second := sort.Search(len(runs), func(i int) bool { return runs[i].Term > first })
	switch {
	case second+1 >= len(runs) || runs[second].Term >= last:
		return foldTerms{[3]raft.Term{first, last}, 2}
	case runs[second+1].Term == last:
		return foldTerms{[3]raft.Term{first, runs[second].Term, last}, 3}
	}
	return foldTerms{[3]raft.Term{first, 0, last}, 3}
}

// fillFold fills an area with one band for each term. Each band overlaps the one to its right.
func (b *pen) fillFold(r rect, terms foldTerms, committed bool) {
	corner := b.corner(r)
	for i := terms.n; i > 0; i-- {
		fill, solid := b.termColors(terms.bands[i-1])
		if committed {
			fill = solid
		}
		band := r.part(0, float32(i)/float32(terms.n))
		b.fillRect(band, min(corner, band.hw), fill)
	}
}

// writeLines writes two lines into the middle of r if both fit, and reports whether they do.
func (b *pen) writeLines(r rect, ink theme.Color, first, second string) bool {
	width := max(b.width(first, theme.TextSmall, false), b.width(second, theme.TextSmall, false))
	if r.hh < 14 || width+2 > 2*r.hw {
		return false
	}
	b.text(r.x, r.y-6.5, theme.TextSmall, Centred, ink, first)
	b.text(r.x, r.y+6.5, theme.TextSmall, Centred, ink, second)
	return true
}
