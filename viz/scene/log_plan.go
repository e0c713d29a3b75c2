package scene

// This file chooses the entries that are not folded.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
)

const (
	maxUnfolded = 24
	maxSlivers  = 8  // before each cell
	searchDepth = 32 // how many of the newest entries may get a cell
)

// columnPlan describes all logs together, and says which entries have a column of their own.
type columnPlan struct {
	width      float32
	last       raft.Index // the end of the longest log
	base       raft.Index // the end of the shortest snapshot; 0 if there is none
	leaderBase raft.Index // the end of the leader's snapshot, or else base
	conflict   raft.Index // the first index at which two logs have different entries

	lacksValues bool // the values in the leader's snapshot are not known
	// comparesTerms is set if a lesson shows logs that differ. An entry that has no cell then shows
	// its term, as in Figure 7 of the paper.
	comparesTerms bool

	slivers  raft.Index              // how many entries at the end of a folded run stay visible
	unfolded [maxUnfolded]raft.Index // in order
	n        int                     // the length of unfolded
}

// unfold gives entry i a column of its own. It returns false if the plan is full.
func (c *columnPlan) unfold(i raft.Index) bool {
	at, found := slices.BinarySearch(c.unfolded[:c.n], i)
	if found || i == 0 || i > c.last {
		return true
	}
	if c.n == maxUnfolded {
		return false
	}
	copy(c.unfolded[at+1:], c.unfolded[at:c.n])
	c.unfolded[at], c.n = i, c.n+1
	return true
}

// survey returns a plan without cells, and the server whose log matters most. That is the leader,
// or else the running server whose log is most up to date. It is nil if no log is known.
func (b *pen) survey() (plan columnPlan, current *trace.NodeState) {
	p := b.p
	for i := range p.places {
		n := p.node(b.s, i)
		if n.Known {
			plan.last = max(plan.last, n.Log.Last().Index)
		}
		if n.Known && (current == nil || b.isMoreCurrent(n, current)) {
			current = n
		}
	}

	earlier := func(a, b raft.Index) raft.Index { return min(cmp.Or(a, b), cmp.Or(b, a)) }
	var lacking raft.Index
	for i := 0; i < len(p.places) && b.showsLogs(); i++ {
		n := p.node(b.s, i)
		if !n.Known {
			continue
		}
		// A column ends where the shortest snapshot ends. Ignore a snapshot if no log has the entry
		// after it, unless it reaches the end of the longest log.
		if base := n.Log.Base.Index; base == plan.last || b.classify(base+1) != unheldIndex {
			plan.base = earlier(plan.base, base)
		}

		for j := range p.places {
			other := p.node(b.s, j)
			switch first := facts.FirstDifference(&n.Log, &other.Log); {
			case !other.Known || first > other.Log.Last().Index:
			case first <= n.Log.Last().Index:
				plan.conflict = earlier(plan.conflict, first)
			case p.lay.style == lanes && !p.lay.outer[i]:
				lacking = earlier(lacking, first)
			}
		}
	}

	// In lanes, the first entry that a log lacks counts as a conflict if there is no other.
	plan.conflict = cmp.Or(plan.conflict, lacking)
	return plan, current
}

// isMoreCurrent reports whether the log of n matters more than that of another server.
func (b *pen) isMoreCurrent(n, other *trace.NodeState) bool {
	leader := b.v.Assessment.Leader
	if leader.Runs() && (leader.ID == n.ID || leader.ID == other.ID) {
		return leader.ID == n.ID
	}
	if facts.Running(n) != facts.Running(other) {
		return facts.Running(n)
	}
	own, others := n.Log.Last(), other.Log.Last()
	return own.Term > others.Term || (own.Term == others.Term && own.Index > others.Index)
}

// chooseColumns fills w with the columns of all logs.
func (b *pen) chooseColumns(w *window, plan *columnPlan, current *trace.NodeState) {
	area := b.p.places[0].log
	plan.width, plan.leaderBase = 2*area.hw+columnGap, cmp.Or(current.Log.Base.Index, plan.base)
	plan.lacksValues = current.Log.Base.Index > 0 && b.say.LacksCompactedValues(current)
	width := b.p.lay.termColumn(area, plan.last)
	w.narrowGaps = width > 0 && width < roomyTermColumn

	switch {
	case width > 0:
		for w.last() < plan.last {
			w.add(w.last()+1, width)
		}
	case b.racing(): // one column for the snapshots, and one for all other entries
		if plan.base > 0 {
			w.add(plan.base, min(snapshotCell, plan.width/3))
		}
		if plan.last > plan.base {
			w.add(plan.last, plan.width-w.width())
		}
	default:
		for _, i := range b.p.pinned {
			plan.unfold(i)
		}
		if !b.unfoldAll(w, plan) {
			b.keepComparedEntries(w, plan)
			b.unfoldImportant(w, plan, current)
		}
		b.fitColumns(w, plan)
		w.hasSnapshot = plan.leaderBase > 0
	}
}

// unfoldAll unfolds every entry of every log if they all fit, and reports whether they do. Like
// the functions below, it uses w as scratch space.
func (b *pen) unfoldAll(w *window, plan *columnPlan) bool {
	all := *plan
	for place := range b.p.places {
		n := b.p.node(b.s, place)
		for i := n.Log.Base.Index + 1; i <= n.Log.Last().Index && n.Known; i++ {
			if !all.unfold(i) {
				return false
			}
		}
	}
	for _, m := range b.p.mismatches {
		all.unfold(m.index)
	}
	fits := b.layOut(w, &all, tight) && (b.hasWideCells() || b.layOut(w, &all, snug))
	if fits {
		*plan = all
	}
	return fits
}

// keepComparedEntries changes the plan so that entries are drawn as slivers with their term instead
// of being folded, if a lesson compares the logs and all slivers fit. It does nothing in the
// course, where a beginner would mistake a term for an index.
func (b *pen) keepComparedEntries(w *window, plan *columnPlan) {
	if !b.isLesson() || plan.conflict == 0 || b.p.lay.style != lanes || b.hides(HideTerms) {
		return
	}

	compared := *plan
	compared.comparesTerms = true
	compared.slivers = maxColumns
	if b.layOut(w, &compared, cramped) {
		*plan = compared
	}
}

// isLesson reports whether a lesson or an answer is pointing at the servers. It is false in the
// course.
func (b *pen) isLesson() bool {
	return len(b.v.Spotlight.Servers)+len(b.v.Spotlight.Entries) > 0 && b.say.Annotated
}

// firstConflict returns the first index after the given one at which some log starts to have other
// entries than the current log. It returns 0 if there is none.
func (b *pen) firstConflict(current *trace.NodeState, after raft.Index) (first raft.Index) {
	for place := range b.p.places {
		n := b.p.node(b.s, place)
		i := facts.FirstDifference(&n.Log, &current.Log)
		isConflict := n.Known && i <= min(n.Log.Last().Index, current.Log.Last().Index)
		if isConflict && i > after && (first == 0 || i < first) {
			first = i
		}
	}
	return first
}

// unfoldImportant unfolds entries in the order of their importance, as far as they fit.
func (b *pen) unfoldImportant(w *window, plan *columnPlan, current *trace.NodeState) {
	for _, m := range b.p.mismatches {
		b.unfoldIfFits(w, plan, m.index, true)
	}
	b.unfoldIfFits(w, plan, b.say.CountedEntry(current), true)

	// An entry that the leader will erase must not look like a part of the shared history. Its cell
	// matters more than the labels of the folds.
	for i := b.firstConflict(current, 0); i > 0; i = b.firstConflict(current, i) {
		if wider := *plan; wider.unfold(i) && b.layOut(w, &wider, bare) {
			*plan = wider
		} else if !plan.comparesTerms {
			return
		}
	}

	for i := range b.p.places { // a deposed leader may be counting too
		b.unfoldIfFits(w, plan, b.say.CountedEntry(b.p.node(b.s, i)), true)
	}

	last := current.Log.Last().Index
	newest := last
	for newest > current.Log.Base.Index && last-newest < searchDepth &&
		b.say.IsEmpty(current, newest) {
		newest--
	}
	if newest == current.Log.Base.Index {
		newest = 0
	}
	for _, i := range [...]raft.Index{newest, plan.conflict, last, b.visitorsWrite(current)} {
		b.unfoldIfFits(w, plan, i, true)
	}

	// Unfold the last entry of each log that has diverged from the current one, so that the reader
	// sees how far the logs differ. Entries that all logs share get the room that is left.
	for i := range b.p.places {
		n := b.p.node(b.s, i)
		end := n.Log.Last()
		// A stopped server's log matters only while there is no leader: it could be elected.
		matters := facts.Running(n) || !b.v.Assessment.Leader.Runs()
		if matters && end != n.Log.Base && !narration.Holds(current, end.Index, end.Term) {
			b.unfoldIfFits(w, plan, end.Index, false)
		}
	}

	for _, span := range [...][2]raft.Index{{cmp.Or(plan.conflict, last), last}, {1, plan.last}} {
		for i := span[1]; i >= max(span[0], 1) && span[1]-i < searchDepth; i-- {
			if b.classify(i) >= dataIndex && !b.unfoldIfFits(w, plan, i, false) {
				break
			}
		}
	}

	if plan.comparesTerms {
		return
	}
	plan.slivers = maxSlivers
	for plan.slivers > 0 && !b.layOut(w, plan, roomy) {
		plan.slivers--
	}
}

// unfoldIfFits unfolds entry i if there is room, and reports whether there is. The first entry
// always has room, unless the slivers of a comparison need it. Other cells are truncated only for
// an important entry, or in the course.
func (b *pen) unfoldIfFits(w *window, plan *columnPlan, i raft.Index, important bool) bool {
	wider := *plan
	if !wider.unfold(i) || wider.n == plan.n {
		return wider.n < maxUnfolded
	}
	isFirst := plan.n == 0 && !plan.comparesTerms
	fits := isFirst || b.layOut(w, &wider, tight)
	if fits && !isFirst && !important && !b.hasWideCells() {
		if b.classify(plan.base) != unheldIndex { // a snapshot must not fold the other logs
			wider.base = 0
		}
		fits = b.layOut(w, &wider, roomy)
		// Otherwise try snug cells. On a card, they must leave room for a snapshot. In a lane, they
		// have a smaller font, so they are used only to fill a large gap.
		if !fits && b.p.lay.style == cards {
			fits = b.layOut(w, &wider, snug) && b.layOut(w, &wider, tight) &&
				(wider.base > 0 || w.width()+b.labelWidth(1, plan.last, snug) <= plan.width)
		} else if !fits {
			b.layOut(w, plan, roomy)
			fits = w.width()+2*narrowCell <= plan.width && b.layOut(w, &wider, snug)
		}
	}
	return fits && plan.unfold(i)
}

// pinEntries lists the entries that must not be folded, because a text refers to them. It returns
// the highest index of an entry that was wrongly deleted, which may be past the end of all logs.
func (b *pen) pinEntries() (deleted raft.Index) {
	p := b.p
	p.pinned = p.pinned[:0]
	for _, e := range b.v.Spotlight.Entries {
		p.pinned = append(p.pinned, e.Index)
	}
	for _, write := range b.v.Spotlight.Writes {
		for i := range p.places {
			p.pinned = append(p.pinned, b.say.FindWrite(p.node(b.s, i), write))
		}
	}
	for _, e := range b.v.Spotlight.Deleted {
		p.pinned, deleted = append(p.pinned, e.Index), max(deleted, e.Index)
	}
	for i := range b.v.Receipts {
		if r := &b.v.Receipts[i]; !r.IsRead() && b.v.Spotlight.HasReceipt(r) {
			p.pinned = append(p.pinned, r.Index)
		}
	}
	p.pinned = append(p.pinned, b.say.LostWrite().Index)
	for i := range p.servers {
		h := &b.say.Harms[i]
		p.pinned, deleted = append(p.pinned, h.Lost.Index, h.Disputed), max(deleted, h.Lost.Index)
	}
	return deleted
}

// isNamed reports whether a text or the mark of a refusal refers to an index.
func (b *pen) isNamed(i raft.Index) bool {
	return slices.Contains(b.p.pinned, i) ||
		slices.ContainsFunc(b.p.mismatches, func(m mismatch) bool { return m.index == i })
}
