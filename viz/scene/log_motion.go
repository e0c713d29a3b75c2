package scene

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// logView is how one server's log was drawn in the last frame.
type logView struct {
	window           window
	area             rect      // for which the window was laid out
	log              trace.Log // a copy of the end of the log
	saved, committed level
	fallen           float32 // how far a lost entry has fallen out of the log, from 0 to 1
}

// level is an index up to which entries are filled. When it rises, the fill follows it smoothly.
type level struct {
	index raft.Index
	lag   float32 // by how many entries the fill is behind
}

func (b *pen) raise(l *level, to raft.Index) {
	if to > l.index {
		l.lag = min(l.lag+float32(to-l.index), 3)
	}
	l.index, l.lag = to, b.approach(l.lag, 0, 0.03)
}

// at returns how far entry i is filled, from 0 to 1.
func (l level) at(i raft.Index) float32 {
	if i > l.index {
		return 0
	}
	return clamp(float32(l.index-i)+1-l.lag, 0, 1)
}

// exit is the animation of an entry that was truncated, lost in a crash, or compacted.
type exit struct {
	place     int
	index     raft.Index
	term      raft.Term
	from      rect
	compacted bool
	since     raft.Time
}

// maxExits bounds the number of such animations that run at once.
const maxExits = 48

// fitLogs chooses the columns of every log, and starts the animations for the changes since the
// last frame. Lanes share their columns, and each card has its own.
func (b *pen) fitLogs() {
	p := b.p
	clear(p.classes[:])
	p.exits = slices.DeleteFunc(p.exits, func(e exit) bool {
		return !b.continues || !b.showsLogs() || b.v.Wall < e.since ||
			b.v.Wall-e.since >= theme.ExitTime
	})
	all, longest := p.survey(b.s)
	if p.last = all.last; !b.showsLogs() {
		for i := range p.servers {
			p.servers[i].window.n = 0
		}
		return
	}
	all.last = max(all.last, b.pinEntries(), b.pinPositions(b.v.Compared.A, b.v.Compared.B),
		b.pinPositions(b.v.Annotation.marks...))
	var w window
	var previous columnPlan
	for i := range p.places {
		n := p.node(b.s, i)
		if p.lay.style == cards {
			own := n.Log.Last().Index
			plan := columnPlan{last: max(own, b.say.Harms[i].Lost.Index),
				shortest: own, base: n.Log.Base.Index}
			plan.last = max(plan.last, b.comparedIndex(n.ID))
			if plan.last < all.last && (b.isNamed(own+1) || b.expectsEntries(n)) {
				plan.last = max(plan.last, own+1)
			}
			// A wide "empty" cell would seem to have replaced the write that it displaces.
			if runs := n.Log.Runs; len(runs) > 0 && b.say.Annotated &&
				b.say.IsEmpty(n, runs[len(runs)-1].From) {
				plan.empty = runs[len(runs)-1].From
			}
			plan.conflict = cmp.Or(firstConflict(longest, &n.Log), all.conflict)
			if plan.conflict <= plan.base {
				plan.conflict = 0
			}
			// Most logs are equal, and then the columns of the previous card can be used again.
			if plan.yours = b.visitorsWrite(&plan, n); i == 0 || plan != previous {
				b.chooseColumns(&w, plan, p.places[i].log)
			}
			previous = plan
		} else if i == 0 {
			all.yours = b.visitorsWrite(&all, p.node(b.s, max(p.lay.hub, 0)))
			b.chooseColumns(&w, all, p.places[i].log)
		}
		b.followLog(i, n, w)
	}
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

// firstConflict returns the first index at which two logs have different entries, or 0.
func firstConflict(a, b *trace.Log) raft.Index {
	if a == nil {
		return 0
	}
	if i := facts.FirstDifference(a, b); i <= min(a.Last().Index, b.Last().Index) {
		return i
	}
	return 0
}

// survey returns the extent of all logs together with their first conflict, and the longest log. In
// lanes, the first entry that a log lacks counts as a conflict if there is no other.
func (p *Picture) survey(s *trace.State) (all columnPlan, longest *trace.Log) {
	for i := range p.places {
		if n := p.node(s, i); n.Known && (longest == nil || n.Log.Last().Index > all.last) {
			longest, all.last = &n.Log, n.Log.Last().Index
		}
	}
	all.shortest = all.last
	earlier := func(a, b raft.Index) raft.Index { return min(cmp.Or(a, b), cmp.Or(b, a)) }
	var differs raft.Index
	for i := 0; i < len(p.places) && !p.lay.round(); i++ {
		if n := p.node(s, i); n.Known && !p.lay.outer[i] {
			all.base, all.shortest = max(all.base, n.Log.Base.Index),
				min(all.shortest, n.Log.Last().Index)
			all.conflict = earlier(all.conflict, firstConflict(longest, &n.Log))
			differs = earlier(differs, facts.FirstDifference(longest, &n.Log))
		}
	}
	if p.lay.style == lanes {
		all.conflict = cmp.Or(all.conflict, differs)
	}
	if hub := p.lay.hub; hub >= 0 && p.node(s, hub).Log.Base.Index > 0 {
		all.base = p.node(s, hub).Log.Base.Index // only the leader's snapshot is ever sent
	}
	return all, longest
}

// followLog moves the columns of a server's log towards those of goal.
func (b *pen) followLog(place int, n *trace.NodeState, goal window) {
	view, area := &b.p.servers[place], b.p.places[place].log
	// A log that grows by many entries per frame would never settle, so it is not animated.
	// Neither is the installation of a snapshot, whose block already hides the old entries.
	installed := n.Log.Base.Index > view.log.Last().Index
	if b.continues && n.Known && !installed && view.area == area && !b.racing() &&
		goal.last() <= view.window.last()+4 {
		b.findExits(place, n)
		for c := range goal.n {
			col := &goal.cols[c]
			col.right = b.approach(view.window.edge(col.to), col.right, 0.4)
		}
	}
	view.window, view.area = goal, area
	b.raise(&view.saved, facts.SavedUpTo(n))
	committed := narration.CommittedUpTo(n)
	if b.p.lay.disk.shown() && b.say.IsDown(n) { // the commit index was only in memory
		committed = n.Log.Base.Index
	}
	b.raise(&view.committed, committed)
	runs := n.Log.Runs[max(len(n.Log.Runs)-searchDepth, 0):]
	view.log = trace.Log{Base: n.Log.Base, Runs: append(view.log.Runs[:0], runs...)}
}

// findExits starts an animation for each visible entry that has left a log since the last frame.
func (b *pen) findExits(place int, n *trace.NodeState) {
	old := &b.p.servers[place]
	for c := 0; c < old.window.n && len(b.p.exits) < maxExits; c++ {
		from, i := old.window.indexes(c)
		term, had := old.log.TermAt(i)
		compacted := i <= n.Log.Base.Index
		if from == i && had && i > old.log.Base.Index && i != b.say.Harms[place].Lost.Index &&
			(compacted || !narration.Holds(n, i, term)) {
			b.p.exits = append(b.p.exits,
				exit{place, i, term, b.columnRect(place, c), compacted, b.v.Wall})
		}
	}
}

// drawExits lets truncated entries collapse, and compacted ones fold into the snapshot. Both stay
// within the log, because the text that explains them is below it.
func (b *pen) drawExits() {
	for _, e := range b.p.exits {
		t := float32(b.v.Wall-e.since) / float32(theme.ExitTime)
		first, r, n := len(b.p.drafts), e.from, b.p.node(b.s, e.place)
		c := cell{index: e.index, term: e.term, saved: 1, holder: n}
		if e.compacted {
			c.committed = 1
			r.x = mix(r.x, b.columns(e.place, 1, n.Log.Base.Index).x, ease(t))
			r.hw *= 1 - 0.85*ease(t)
		} else {
			r.y, r.hh = r.y+r.hh*t*t, r.hh*(1-t*t)
		}
		if b.drawEntry(r, c); !e.compacted {
			b.line(r.left(), r.bottom(), r.right(), r.top(), 1.5, b.t.Ink)
		}
		b.fade(first, 1-t*t*t)
	}
}
