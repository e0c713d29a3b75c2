package scene

import (
	"slices"
	"sort"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// A fold is a box that stands for a range of entries. It has one colour, so that its label is easy
// to read, and its entries are either all committed or all uncommitted.

// Sizes in units.
const (
	thinFold    = 7  // the width of a fold that has no room for a label
	racingFold  = 34 // the width of the uncommitted entries while the logs grow quickly
	stripHeight = 3  // of the strip that shows the terms in a fold
)

// drawFolds draws the entries of a shared column. If only the first ones are committed, it draws
// two folds.
func (b *pen) drawFolds(r rect, n *trace.NodeState, from, to raft.Index) {
	committed := narration.CommittedUpTo(n)
	if b.hides(HideCommit) {
		committed = 0
	}

	// While the logs grow quickly, the commit index changes in every frame. Fixed widths keep the
	// folds from jittering.
	isSteady := b.racing() && 2*r.hw > 3*racingFold
	if committed < from || (committed >= to && !isSteady) {
		b.drawFold(r, n, from, to, committed >= to)
		return
	}

	width := 2 * r.hw
	first, second := b.labelWidth(from, committed, snug), b.labelWidth(committed+1, to, snug)
	switch {
	case isSteady:
		first = width - racingFold
	case first+second <= width+2*columnGap:
		first *= width / (first + second)
	case committed-from+1 >= to-committed: // the longer part gets the label
		first = max(width-thinFold, width/2)
	default:
		first = min(thinFold, width/2)
	}

	b.drawFold(r.part(0, (first-1)/width), n, from, min(committed, to), true)
	if committed < to {
		b.drawFold(r.part(first/width, 1), n, committed+1, to, false)
	}
}

// drawFold draws one fold, in the colour of its last entry.
func (b *pen) drawFold(r rect, n *trace.NodeState, from, to raft.Index, isCommitted bool) {
	if b.mark(markFold, r) {
		b.p.tip.title = b.say.Entries(from, to)
	}

	runs := runsOf(&n.Log, from, to)
	term, _ := n.Log.TermAt(to)
	box, ink := cell{term: term}, b.t.Ink
	if isCommitted {
		box.committed = 1
		ink = b.t.OnSolid
	}
	if facts.SavedUpTo(n) >= from {
		box.saved = 1
	}
	b.fillEntry(r, box)

	// In a low fold, the label matters more than the strip.
	label, aboveStrip := r, rectAt(r.left(), r.top(), 2*r.hw, 2*r.hh-stripHeight-2)
	displacesLabel := 2*r.hh >= minTextCell && 2*aboveStrip.hh < minTextCell
	if len(runs) > 1 && !b.hides(HideTerms) && r.hw > thinFold && !displacesLabel {
		b.drawTermStrip(r, runs)
		label = aboveStrip
	}

	first := len(b.p.drafts)
	isNamedAbove := b.p.lay.style == cards && b.labelFold(r, from, to)
	switch {
	case isNamedAbove && isCommitted:
		b.writeIn(label, theme.TextSmall, ink, "committed", "…")
	case isNamedAbove:
		b.writeIn(label, theme.TextSmall, ink, "…")
	case isCommitted && r.hw > 50 && b.writeLines(label, ink, b.say.Range(from, to), "committed"):
	case !b.writeRange(label, ink, from, to):
		b.writeEllipsis(label, ink)
	}

	if isCommitted && b.p.lay.style == lanes {
		b.tickFold(label, b.p.drafts[first:], ink)
	}
}

// tickFold draws a tick into a right corner of a fold that its lines of text leave free. Between
// cells with ticks, a fold without one would look uncommitted.
func (b *pen) tickFold(r rect, lines []draft, ink theme.Color) {
	for _, y := range [...]float32{r.top() + 4.5, r.bottom() - 5.5} {
		tick := rect{r.right() - 5, y, 3, 2.5}
		isTaken := slices.ContainsFunc(lines, func(line draft) bool {
			half := b.width(line.Text, line.fontSize, false) / 2
			return tick.touches(rect{line.X, line.Y, half + 1, 5.5})
		})
		if !isTaken && r.hw > thinFold {
			b.tick(tick.x, tick.y, 3.5, 1.3, ink)
			return
		}
	}
}

// writeEllipsis marks r as a fold, if that fits.
func (b *pen) writeEllipsis(r rect, ink theme.Color) {
	if 2*r.hh >= minTextCell && b.width("…", theme.TextSmall, false)+3 < 2*r.hw {
		b.markWithoutWords(markFold)
		b.text(r.x, r.y, theme.TextSmall, Centred, ink, "…")
	}
}

// writeRange writes a range of indexes into the middle of r, on two lines if necessary. It reports
// whether the range fits.
func (b *pen) writeRange(r rect, ink theme.Color, from, to raft.Index) bool {
	text, _ := b.fit(2*r.hw-4, theme.TextSmall, false, b.say.Range(from, to))
	if text == "" && narration.OmittedDigits(from, to) > 0 {
		text, _ = b.fit(2*r.hw-4, theme.TextSmall, false, b.say.ShortSpan(from, to))
	}
	if text != "" {
		b.writeIn(r, theme.TextSmall, ink, text)
		return true
	}

	first := b.say.Pair(b.say.Span(from, from), "", "–")
	if from == to {
		first = "entry"
	}
	return b.writeLines(r, ink, first, b.say.Span(to, to))
}

// runsOf returns the runs of equal terms that a range of entries overlaps.
func runsOf(log *trace.Log, from, to raft.Index) []trace.Run {
	first := sort.Search(len(log.Runs), func(i int) bool { return log.Runs[i].To >= from })
	end := sort.Search(len(log.Runs), func(i int) bool { return log.Runs[i].From > to })
	return log.Runs[first:max(first, end)]
}

// drawTermStrip draws a band for each run along the bottom of a fold. If the bands would be too
// thin, it leaves out some between the first and the last.
func (b *pen) drawTermStrip(fold rect, runs []trace.Run) {
	strip := rect{fold.x, fold.bottom() - stripHeight, fold.hw - 4, stripHeight / 2.0}
	b.fillRect(strip.grown(0.8), 2, b.t.Card)
	if b.say.Annotated {
		b.markWithoutWords(markTermStrip)
	}

	bands := min(len(runs), int(clamp(strip.hw/2, 2, 12)))
	for i := range bands {
		_, solid := b.termColors(runs[i*(len(runs)-1)/(bands-1)].Term)
		band := strip.part(float32(i)/float32(bands), float32(i+1)/float32(bands))
		band.hw -= 0.4
		b.fillRect(band, 1, solid)
	}
}

// writeLines writes two lines into the middle of r if both fit, and reports whether they do.
func (b *pen) writeLines(r rect, ink theme.Color, first, second string) bool {
	width := max(b.width(first, theme.TextSmall, false), b.width(second, theme.TextSmall, false))
	if r.hh < 11.5 || width+2 > 2*r.hw {
		return false
	}
	offset := min(r.hh/2, 6.5)
	b.text(r.x, r.y-offset, theme.TextSmall, Centred, ink, first)
	b.text(r.x, r.y+offset, theme.TextSmall, Centred, ink, second)
	return true
}
