package scene

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// logView is how one server's log was drawn in the last frame.
type logView struct {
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

// fitLogs chooses the columns of the logs, and starts the animations for the changes since the
// last frame.
func (b *pen) fitLogs() {
	p := b.p
	clear(p.classes[:])
	p.exits = slices.DeleteFunc(p.exits, func(e exit) bool {
		return !b.continues || !b.showsLogs() || b.v.Wall < e.since ||
			b.v.Wall-e.since >= theme.ExitTime
	})

	plan, current := b.survey()
	p.last = plan.last
	if current == nil || !b.showsLogs() {
		p.window.n = 0
		return
	}

	plan.last = max(plan.last, b.pinEntries(), b.pinPositions(b.v.Compared.A, b.v.Compared.B),
		b.pinPositions(b.v.Annotation.marks...))
	var goal window
	b.chooseColumns(&goal, &plan, current)

	// Logs that grow by many entries per frame would never settle, so they are not animated.
	animated := b.continues && p.windowArea == p.places[0].log && !b.racing() &&
		goal.last() <= p.window.last()+4
	for place := range p.places {
		b.followLog(place, animated)
	}
	for c := 0; c < goal.n && animated; c++ {
		col := &goal.cols[c]
		col.right = b.approach(p.window.edge(col.to), col.right, 0.4)
	}

	p.window, p.windowArea = goal, p.places[0].log
}

// followLog updates the animations of a server's log.
func (b *pen) followLog(place int, animated bool) {
	n, view := b.p.node(b.s, place), &b.p.servers[place]
	// The block of a snapshot that has just been installed already hides the old entries.
	if installed := n.Log.Base.Index > view.log.Last().Index; animated && n.Known && !installed {
		b.findExits(place, n)
	}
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
	for c := 0; c < b.p.window.n && len(b.p.exits) < maxExits; c++ {
		from, i := b.p.window.indexes(c)
		term, had := old.log.TermAt(i)
		compacted := i <= n.Log.Base.Index
		hadOwnCell := from == i && !b.p.window.cols[c].isFold && had && i > old.log.Base.Index
		// A lost entry has its own animation, in drawLostEntries.
		if !hadOwnCell || i == b.say.Harms[place].Lost.Index {
			continue
		}

		if compacted || !narration.Holds(n, i, term) {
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
		first := len(b.p.drafts)
		r := e.from
		n := b.p.node(b.s, e.place)
		c := cell{index: e.index, term: e.term, saved: 1, holder: n}
		if e.compacted {
			c.committed = 1
			r.x = mix(r.x, b.compactedArea(e.place).x, ease(t))
			r.hw *= 1 - 0.85*ease(t)
		} else {
			r.y, r.hh = r.y+r.hh*t*t, r.hh*(1-t*t)
		}
		b.drawEntry(r, c)
		if !e.compacted {
			b.line(r.left(), r.bottom(), r.right(), r.top(), 1.5, b.t.Ink)
		}
		b.fade(first, 1-t*t*t)
	}
}
