package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// All logs share their columns, so an index is at the same position on every card and lane. The
// entries that matter most get a cell with text; log_plan.go chooses them. The entries between them
// fold into one column, which shows their indexes. An empty entry needs only a narrow column,
// called a sliver. In a lesson that compares logs, a write can have a sliver too, which shows its
// term.

const maxColumns = 64

// Widths in units, each including the gap after the column.
const (
	columnGap    = 3
	sliverWidth  = 18
	bareFold     = 20  // it fits only an ellipsis
	narrowCell   = 50  // it still fits a short write or "empty", and a term
	snapshotCell = 70  // it fits the word "snapshot"
	maxSnapshot  = 240 // a snapshot grows up to this width if there is space left
)

// column shows the entries after those of the previous column, up to the index to.
type column struct {
	to     raft.Index
	isFold bool    // it is drawn as a fold, even if it has only one index
	right  float32 // the distance of its right edge from the start of the log
}

// window maps the indexes of a log, from 1 on, to columns.
type window struct {
	cols        [maxColumns]column
	n           int
	hasSnapshot bool // some log starts with a snapshot
	narrowGaps  bool // the gap after each column is narrowColumnGap instead of columnGap
}

func (w *window) last() raft.Index { return w.before(w.n).to }
func (w *window) width() float32   { return w.before(w.n).right }

// before returns the column to the left of column c; the zero column for the first.
func (w *window) before(c int) column {
	if c == 0 {
		return column{}
	}
	return w.cols[c-1]
}

// add appends a column. If the window is full, it extends the last column instead.
func (w *window) add(to raft.Index, width float32) {
	next := column{to: to, right: w.width() + width}
	w.n = min(w.n+1, maxColumns)
	w.cols[w.n-1] = next
}

func (w *window) widthOf(c int) float32 { return w.cols[c].right - w.before(c).right }

// grow adds extra to the width of column c, unless the window would then be wider than limit.
func (w *window) grow(c int, extra, limit float32) {
	const roundingError = 0.01
	if extra <= 0 || w.width()+extra > limit+roundingError {
		return
	}
	for ; c < w.n; c++ {
		w.cols[c].right += extra
	}
}

// indexes returns the first and last index of a column.
func (w *window) indexes(c int) (from, to raft.Index) { return w.before(c).to + 1, w.cols[c].to }

// find returns the column of an index, or the nearest column.
func (w *window) find(i raft.Index) (c int) {
	for c < w.n-1 && w.cols[c].to < i {
		c++
	}
	return c
}

// edge returns the position of the right edge of entry i, which may be inside a folded column.
func (w *window) edge(i raft.Index) float32 {
	if i >= w.last() {
		return w.width()
	}
	c := w.find(i)
	left, own := w.before(c), w.cols[c]
	return mix(left.right, own.right, float32(i-left.to)/float32(max(own.to-left.to, 1)))
}

// density is a level of column widths, from the widest to the narrowest. fitColumns uses the
// widest level at which the columns fit.
type density uint8

const (
	roomy   density = iota // cells keep their width as the logs grow
	snug                   // columns are only as wide as their texts
	tight                  // long texts are truncated, and the range of a fold takes two lines
	bare                   // folds have no range
	cramped                // the minimum, for entries that must have a cell
)

// emptyWidth returns the width of the column of an empty entry.
func (b *pen) emptyWidth() float32 {
	if b.p.places[0].log.hw < 110 {
		return 13
	}
	return 23
}

// cellWidth returns the width of the column of a write when space is not short.
func (b *pen) cellWidth() float32 {
	area := b.p.places[0].log
	// Three writes should fit beside two narrow entries.
	threeWrites := (2*area.hw - 2*max(b.emptyWidth(), sliverWidth)) / 3
	if b.hasWideCells() {
		return clamp(threeWrites, 72, max(4.4*area.hh, 72))
	}
	return clamp(threeWrites, 52, clamp(area.hw/3, 66, max(3.4*area.hh, 66)))
}

// hasWideCells reports whether this is a step of the course in the layout Rows. The course has
// short logs.
func (b *pen) hasWideCells() bool { return !b.say.Annotated && b.p.lay.style == lanes }

// labelWidth returns the width of a column that fits a range of indexes at a density.
func (b *pen) labelWidth(from, to raft.Index, d density) float32 {
	if d >= bare {
		return bareFold
	}

	characters := digitCount(to)
	if omitted := float32(narration.OmittedDigits(from, to)); omitted > 0 {
		const ellipsis = 2 // it is wider than a digit
		characters -= omitted
		if from < to {
			characters += characters + 1
		}
		characters += ellipsis
	} else if d == tight {
		characters++
	} else if from < to {
		characters += digitCount(from) + 1
	} else if b.p.lay.style == lanes {
		characters = max(characters, 4) // for the word "entry" above the index
	}

	padding := float32(8)
	if b.p.lay.style == cards { // the label is above the fold
		padding = 4.5
	}
	return characters*b.width("0", theme.TextSmall, false) + padding + columnGap
}

func digitCount(i raft.Index) (n float32) {
	for n = 1; i >= 10; i /= 10 {
		n++
	}
	return n
}

// layOut fills w with the columns of a plan, and reports whether they fit.
func (b *pen) layOut(w *window, plan *columnPlan, d density) bool {
	w.n = 0
	cell := [...]float32{b.cellWidth(), narrowCell, narrowCell, narrowCell, 40}[d]
	for _, i := range plan.unfolded[:plan.n] {
		b.addRun(w, plan, i-1, d)
		if b.classify(i) == emptyIndex && !b.isNamed(i) {
			b.addRun(w, plan, i, d)
			continue
		}
		width := cell * b.cellWeight(i)
		if d <= snug {
			width = max(width, min(b.columnNeeds(i), plan.width))
		}
		w.add(i, width)
		b.reserveSnapshot(w, plan, d)
	}
	b.addRun(w, plan, plan.last, d)
	return w.width() <= plan.width && w.n < maxColumns
}

// addRun appends a fold and narrow columns for the entries up to the index to. A column always ends
// at plan.base, so that every snapshot covers at least one whole column.
func (b *pen) addRun(w *window, plan *columnPlan, to raft.Index, d density) {
	if w.last() < plan.base && plan.base < to {
		b.addRun(w, plan, plan.base, d)
	}

	from := w.last() + 1
	folded := to
	limit := max(plan.width/3, b.snapshotWidth(d))
	for folded >= from && to-folded < plan.slivers && b.mayBeSliver(plan, folded) {
		folded--
	}

	if folded > from || (folded == from && !b.mayBeSliver(plan, from)) {
		width := b.labelWidth(from, folded, d)
		if d <= snug && from == 1 && b.classify(folded) == unheldIndex {
			width = max(width, snapshotCell)
		} else if d == roomy && from < folded {
			width = max(width, clamp(plan.width/5.5, 22, 58))
		}
		w.add(folded, clamp(width, bareFold, limit))
		w.cols[w.n-1].isFold = true
	}

	for i := w.last() + 1; i <= to; i++ {
		switch {
		case !plan.comparesTerms:
			w.add(i, b.emptyWidth())
		case d >= tight:
			w.add(i, sliverWidth-4)
		default:
			w.add(i, sliverWidth+4)
		}
	}

	b.reserveSnapshot(w, plan, d)
}

// reserveSnapshot widens the last column of w, if the shortest snapshot ends there and needs it.
func (b *pen) reserveSnapshot(w *window, plan *columnPlan, d density) {
	if plan.base > 0 && w.last() == plan.base {
		end := &w.cols[w.n-1].right
		*end = max(*end, b.snapshotWidth(d))
	}
}

// snapshotWidth returns the minimum width of a snapshot. It fits the label "snapshot", or from the
// density tight on, only the icon.
func (b *pen) snapshotWidth(d density) float32 {
	if d >= tight {
		return bareFold + 4
	}
	return b.width("snapshot", theme.TextSmall, false) + 4.5 + columnGap
}

// mayBeSliver reports whether index i may have a sliver instead of being folded.
func (b *pen) mayBeSliver(plan *columnPlan, i raft.Index) bool {
	class := b.classify(i)
	return class == emptyIndex || (plan.comparesTerms && class != unheldIndex)
}
