package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/theme"
)

// All logs share their columns, so an index is at the same position on every card and lane. The
// entries that matter most get a cell with text; log_plan.go chooses them. The entries between them
// fold into one column, which shows their indexes. In lanes, short runs narrow to slivers instead.

const maxColumns = 64

// Widths in units, each including the gap after the column.
const (
	columnGap    = 3
	sliverWidth  = 18
	narrowCell   = 50  // it still fits a short write or "empty", and a term
	snapshotCell = 70  // it fits the word "snapshot"
	maxSnapshot  = 240 // a snapshot grows up to this width if there is space left
)

// column shows the entries after those of the previous column, up to the index to.
type column struct {
	to    raft.Index
	right float32 // the distance of its right edge from the start of the log
}

// window maps the indexes of a log, from 1 on, to columns.
type window struct {
	cols       [maxColumns]column
	n          int
	narrowGaps bool // the gap after each column is narrowColumnGap instead of columnGap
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
	next := column{to, w.width() + width}
	w.n = min(w.n+1, maxColumns)
	w.cols[w.n-1] = next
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
	tight                  // long texts are truncated, and a fold shows only its last index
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

// labelWidth returns the width of a column that fits a range of indexes, or else "≤" and its end.
func (b *pen) labelWidth(from, to raft.Index, d density) float32 {
	characters := digitCount(to)
	if d >= tight {
		characters++
	} else if from < to {
		characters += digitCount(from) + 1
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
	cell := [...]float32{b.cellWidth(), narrowCell, narrowCell, 40}[d]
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
	onCard := b.p.lay.style == cards
	limit := plan.width / 3
	if d == cramped && !onCard {
		limit = plan.width / 5
	}

	for folded >= from && to-folded < plan.slivers && b.mayStayUnfolded(folded, onCard) {
		folded--
	}

	if folded > from || (folded == from && b.classify(from) == unheldIndex) {
		width := b.labelWidth(from, folded, d)
		if d <= snug && from == 1 && b.classify(folded) == unheldIndex {
			width = max(width, snapshotCell)
		} else if d == roomy {
			width = max(width, clamp(plan.width/5.5, 22, 58))
		}
		w.add(folded, min(width, limit))
	}

	for i := w.last() + 1; i <= to; i++ {
		switch {
		case b.classify(i) == emptyIndex:
			w.add(i, b.emptyWidth())
		case onCard:
			w.add(i, b.labelWidth(i, i, snug)+3)
		default:
			w.add(i, sliverWidth)
		}
	}

	if to == plan.base && from <= to { // leave room for the range of a snapshot
		end := &w.cols[w.n-1].right
		*end = max(*end, min(b.labelWidth(1, max(plan.last, 2), snug), limit))
	}
}

// mayStayUnfolded reports whether index i, at the end of a run of indexes that are folded into one
// column, may have its own column instead. Some server whose state is known must have an entry at
// i. If the logs are drawn on cards, the entries of all such servers at i must also be known to be
// leaders' no-op entries.
func (b *pen) mayStayUnfolded(i raft.Index, onCard bool) bool {
	if onCard {
		return b.classify(i) == emptyIndex
	}
	return b.classify(i) != unheldIndex
}

// fitColumns fills w with the columns of a plan, as wide as the logs allow.
func (b *pen) fitColumns(w *window, plan *columnPlan) {
	if b.layOut(w, plan, roomy) {
		b.widenSnapshot(w, plan)
		return
	}
	for d := snug; d <= cramped; d++ {
		wider := *w
		if b.layOut(w, plan, d) {
			part := (plan.width - w.width()) / (wider.width() - w.width())
			for c := range w.n {
				w.cols[c].right = mix(w.cols[c].right, wider.cols[c].right, part)
			}
			return
		}
	}
	squeeze := min(plan.width/w.width(), 1)
	for c := range w.n {
		w.cols[c].right *= squeeze
	}
}

// widenSnapshot gives spare width to the last fold within the leader's snapshot, which can then
// show its values.
func (b *pen) widenSnapshot(w *window, plan *columnPlan) {
	end := w.find(plan.leaderBase)
	for fold := end; fold >= 0 && plan.leaderBase > 0; fold-- {
		if from, to := w.indexes(fold); (from == to && b.classify(to) != unheldIndex) ||
			to > plan.leaderBase {
			continue
		}
		// Leave room for the next write, so that the snapshot does not shrink with each one.
		limit := min(0.8*plan.width, maxSnapshot)
		if plan.last > plan.leaderBase {
			limit = min(0.48*plan.width, maxSnapshot)
		}
		needed := b.widthWithoutValues() + columnGap + 1
		if plan.lacksValues && needed-w.cols[end].right <= plan.width-w.width() {
			limit = max(limit, needed)
		}
		extra := max(min(plan.width-w.width(), limit-w.cols[end].right), 0)
		for c := fold; c < w.n; c++ {
			w.cols[c].right += extra
		}
		return
	}
}
