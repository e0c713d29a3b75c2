package scene

import (
	"sort"

	"github.com/raftarium/raftarium/internal/explain/facts"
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
	w := b.say
	wide := r.hw > wideFold
	onCard := b.p.lay.style == cards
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
	} else if onCard && r.hw >= 22 { // a card has the range above the fold, so "+2" fits inside
		split = 1 - 10/r.hw
	}

	// A wide fold labels its uncommitted part separately, so its range ends at the commit index.
	named := to
	if wide && partly {
		named = committed
	}
	if onCard {
		b.labelFold(r, from, named)
	}

	if partly {
		rest := r.part(split, 1)
		b.fillFold(rest, runsOf(&n.Log, committed+1, to), false)
		if facts.SavedUpTo(n) <= committed && rest.hw > 3 { // a hollow box is not on disk
			term, _ := n.Log.TermAt(to)
			_, solid := b.termColors(term)
			b.fillRect(rest, b.corner(rest), b.t.Card)
			b.outlineRect(rest.grown(-0.5), b.corner(rest), 1, solid)
		}
		b.writeIn(rest, theme.TextSmall, ink, w.Number(narration.MoreOf, uint64(to-committed)))
		to = committed
	}

	if partly || (wide && b.racing()) { // the width must not change in every frame
		r = r.part(0, split)
	}
	if to <= committed {
		ink = b.t.OnSolid
	}

	runs := runsOf(&n.Log, from, to)
	term, _ := n.Log.TermAt(from)
	_, solid := b.termColors(term)
	oneColour := len(runs) == 1 || b.hides(HideTerms)
	// The bands of several terms already look like a stack.
	needsStackEdges := oneColour && (wide || !partly)
	for i := float32(0); i < 2 && needsStackEdges && r.hw > 12; i++ {
		b.box(r.left()+1, r.y, 0.8, r.hh*(0.6+0.2*i), 0.8, 0, solid)
		r.x, r.hw = r.x+1.5, r.hw-1.5
	}
	b.fillFold(r, runs, to <= committed)

	switch {
	case onCard && to <= committed:
		b.writeIn(r, theme.TextSmall, ink, "committed", "…")
	case onCard:
		b.writeIn(r, theme.TextSmall, ink, "…")
	case wide && to <= committed && b.writeLines(r, ink, w.Span(from, to), "committed"):
	default: // the log of a lane can end before the range that the ruler shows
		b.writeIn(r, theme.TextSmall, ink, w.Span(from, named), w.Around("≤", uint64(named), ""),
			w.About(named), "…")
	}
}

// runsOf returns the runs of equal terms that a range of entries overlaps.
func runsOf(log *trace.Log, from, to raft.Index) []trace.Run {
	first := sort.Search(len(log.Runs), func(i int) bool { return log.Runs[i].To >= from })
	end := sort.Search(len(log.Runs), func(i int) bool { return log.Runs[i].From > to })
	return log.Runs[first:max(first, end)]
}

// fillFold fills an area with one band for each run. Each band overlaps the one to its right. If
// the bands would be too thin, it leaves out some between the first and the last.
func (b *pen) fillFold(r rect, runs []trace.Run, committed bool) {
	bands := min(len(runs), int(clamp(r.hw/2, 2, 12)))
	for i := bands; i > 0; i-- {
		fill, solid := b.termColors(runs[(i-1)*(len(runs)-1)/max(bands-1, 1)].Term)
		if committed {
			fill = solid
		}
		band := r.part(0, float32(i)/float32(bands))
		b.fillRect(band, min(b.corner(r), band.hw), fill)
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
