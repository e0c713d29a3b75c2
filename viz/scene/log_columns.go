package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// A log is usually longer than its card or lane. The entries that matter most get a cell with text.
// The entries between them fold into one column, which shows their indexes. In lanes, whose ruler
// has the indexes, short runs narrow to slivers instead.

const (
	maxColumns  = 64
	maxCells    = 14 // the maximum number of entries with text
	maxSlivers  = 8  // before each cell
	searchDepth = 32 // how many of the newest entries may get a cell
)

// Widths in units, each including the gap after the column.
const (
	columnGap   = 3
	sliverWidth = 17
	narrowCell  = 50 // it still fits a short write or "empty", and a term
)

// column shows the entries after those of the previous column, up to the index to.
type column struct {
	to    raft.Index
	right float32 // the distance of its right edge from the start of the log
}

// window maps the indexes of a log, from 1 on, to columns.
type window struct {
	cols  [maxColumns]column
	n     int
	tight bool // the gap after each column is narrowColumnGap instead of columnGap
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

// columnPlan describes a log and the space for it.
type columnPlan struct {
	last raft.Index
	// The end of the snapshot, which gets a column of its own.
	base raft.Index
	// The end of the shortest log, where a column should end too.
	shortest                    raft.Index
	width, cell, fold, snapshot float32
	// A cell grows up to this width if its text needs it.
	widest float32
	// An empty entry that stays narrow, although another log has a write at its index.
	empty raft.Index
	// The first entry on which the logs conflict, and the visitor's newest write; 0 for none.
	conflict, yours raft.Index
	// How many entries at the end of a folded run stay visible.
	slivers raft.Index
	cells   [maxCells]raft.Index // the entries that get a cell, in order
	n       int                  // the length of cells
}

// emptyWidth returns the width of the column of an empty entry.
func (b *pen) emptyWidth() float32 {
	if b.p.places[0].log.hw < 110 {
		return 13
	}
	return 23
}

// cellWidth returns the width of the column of a write in a log with the given area. It does not
// depend on the number of entries, so that they keep their width as the log grows.
func (b *pen) cellWidth(area rect) float32 {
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

// layOut fills w with the columns of a plan, and reports whether they fit.
func (b *pen) layOut(w *window, plan *columnPlan) bool {
	w.n = 0
	for _, i := range plan.cells[:plan.n] {
		b.addRun(w, plan, i-1)
		w.add(i, max(plan.cell*b.cellWeight(i), min(b.columnNeeds(i), plan.widest)))
	}
	b.addRun(w, plan, plan.last)
	return w.width() <= plan.width && w.n < maxColumns
}

// addRun appends narrow columns for the entries up to the index to.
func (b *pen) addRun(w *window, plan *columnPlan, to raft.Index) {
	if plan.shortest > w.last() && plan.shortest < min(to, plan.base) {
		b.addRun(w, plan, plan.shortest)
	}
	if plan.base > w.last() && plan.base <= to {
		// In lanes, a snapshot also spans the columns of the entries that other servers still have.
		least := plan.fold
		if plan.base == w.last()+1 {
			least = b.emptyWidth()
		}
		w.add(plan.base, max(plan.snapshot-w.width(), least))
	}
	isBar := func(i raft.Index) bool { return b.classify(i) == emptyIndex || i == plan.empty }
	onCard := b.p.lay.style == cards
	if to > w.last() && to-w.last() > plan.slivers+2 ||
		onCard && to == w.last()+2 && !isBar(to) && !isBar(to-1) {
		w.add(to-plan.slivers, plan.fold)
	}
	for w.last() < to {
		switch i := w.last() + 1; {
		case isBar(i):
			w.add(i, b.emptyWidth())
		case onCard:
			w.add(i, max(b.width(b.say.Span(i, i), theme.TextSmall, false), 14)+3+columnGap)
		default:
			w.add(i, sliverWidth)
		}
	}
}

// with returns a copy of the plan in which entry i has a cell.
func (c columnPlan) with(i raft.Index) columnPlan {
	if at, found := slices.BinarySearch(c.cells[:c.n], i); !found && i > 0 && i <= c.last &&
		c.n < maxCells {
		copy(c.cells[at+1:], c.cells[at:c.n])
		c.cells[at], c.n = i, c.n+1
	}
	return c
}

// withIfLegible is like with, unless that would make a column too narrow for its text. It uses w as
// scratch space.
func (b *pen) withIfLegible(w *window, plan columnPlan, i raft.Index) columnPlan {
	wider := plan.with(i)
	if wider.n == plan.n || plan.n == 0 {
		return wider
	}
	tight := wider
	tight.cell, tight.widest = narrowCell, 0
	tight.fold = min(plan.fold, b.foldWidth(plan.last))
	if tight.snapshot = tight.fold; b.layOut(w, &tight) {
		return wider
	}
	return plan
}

// chooseColumns fills w with the columns for a log in the given area. Pinned entries always get a
// cell. As far as they fit, the reason for a refusal, the first conflict, the visitor's write and
// the newest writes follow, in that order.
func (b *pen) chooseColumns(w *window, plan columnPlan, area rect) {
	width := b.p.lay.termColumn(area, plan.last)
	if w.tight = width > 0 && width < roomyTermColumn; width > 0 {
		for w.n = 0; w.last() < plan.last; {
			w.add(w.last()+1, width)
		}
		return
	}
	plan.width = 2*area.hw + columnGap
	plan.cell = b.cellWidth(area)
	plan.fold = max(clamp(plan.width/5.5, 22, 58), min(b.foldWidth(plan.last), plan.width/3))
	plan.widest = plan.width
	if plan.snapshot = plan.fold; plan.last-plan.base <= 3 || plan.shortest <= plan.base {
		plan.snapshot = max(min(0.48*plan.width, 220), plan.fold)
	}
	if plan.last == plan.base &&
		(b.p.lay.style == lanes || plan.shortest == plan.base && b.say.Annotated) {
		plan.snapshot = min(0.8*plan.width, 240)
	}
	if b.racing() {
		foldAll(w, &plan)
		return
	}
	for _, i := range b.p.pinned {
		plan = plan.with(i)
	}
	for _, m := range b.p.mismatches {
		if m.index > plan.base || b.p.lay.style == lanes { // a card's snapshot keeps its width
			plan = b.withIfLegible(w, plan, m.index)
		}
	}
	needsNewest := plan.n == 0 // it gets a cell even if the others must narrow for it
	if plan.conflict > 0 && b.classify(plan.conflict) >= dataIndex {
		plan = b.withIfLegible(w, plan, plan.conflict)
	}
	plan = b.withIfLegible(w, plan, plan.yours)
	for i := plan.last; i > 0 && plan.last-i < searchDepth; i-- {
		if b.classify(i) < dataIndex || i == plan.empty ||
			i <= plan.base && b.p.lay.style == cards {
			continue
		}
		// The course starts with wide cells, which can narrow to make room for more.
		if wider := plan.with(i); needsNewest || b.hasWideCells() {
			plan, needsNewest = b.withIfLegible(w, plan, i), false
		} else if b.layOut(w, &wider) {
			plan = wider
		} else {
			plan = b.withAllIfLegible(w, plan)
			break
		}
	}
	b.fitColumns(w, plan, area)
}

// withAllIfLegible returns a plan in which no write of a lane is folded, if the whole log fits with
// narrower cells. Otherwise it returns the plan unchanged. It uses w as scratch space.
func (b *pen) withAllIfLegible(w *window, plan columnPlan) columnPlan {
	if b.p.lay.style != lanes || plan.last > maxCells {
		return plan
	}
	all := plan
	for i := raft.Index(1); i <= plan.last; i++ {
		if b.classify(i) >= dataIndex && i != plan.empty {
			all = all.with(i)
		}
	}
	narrow := all
	narrow.cell = narrowCell
	if b.layOut(w, &narrow) {
		return all
	}
	return plan
}

// foldAll fills w with one column for the snapshot, and one for all other entries.
func foldAll(w *window, plan *columnPlan) {
	if w.n = 0; plan.base > 0 {
		w.add(plan.base, min(1.2*plan.fold, plan.width/3))
	}
	if plan.last > plan.base {
		w.add(plan.last, plan.width-w.width())
	}
}

// fitColumns fills w with the columns of a plan, and adjusts their widths to the area.
func (b *pen) fitColumns(w *window, plan columnPlan, area rect) {
	if !b.layOut(w, &plan) {
		plan.fold = min(plan.fold, b.foldWidth(plan.last))
	}
	if !b.layOut(w, &plan) {
		plan.snapshot = max(plan.snapshot-(w.width()-plan.width), plan.fold)
	}
	for plan.widest > 40 && !b.layOut(w, &plan) { // the longest texts are shortened first
		plan.widest -= max((w.width()-plan.width)/float32(max(plan.n, 1)), 2)
	}
	if b.p.lay.style == lanes {
		plan.slivers = maxSlivers
	}
	for !b.layOut(w, &plan) && plan.slivers > 0 {
		plan.slivers--
	}
	if spare := plan.width - w.width(); plan.n > 0 && spare < 0 {
		var weights float32
		for _, i := range plan.cells[:plan.n] {
			weights += b.cellWeight(i)
		}
		plan.cell = max(plan.cell+spare/weights, 40)
		b.layOut(w, &plan)
	}
	for c, squeeze := 0, plan.width/w.width(); c < w.n && squeeze < 1; c++ {
		w.cols[c].right *= squeeze
	}
}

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

func (b *pen) classify(i raft.Index) indexClass {
	cached := &b.p.classes[i%raft.Index(len(b.p.classes))]
	if cached.index == i {
		return cached.class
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
	return cached.class
}

// columnNeeds returns the largest neededWidth of the entries at index i.
func (b *pen) columnNeeds(i raft.Index) float32 {
	b.classify(i)
	cached := &b.p.classes[i%raft.Index(len(b.p.classes))]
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
