package scene

import (
	"math"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Entries and snapshot pieces move from the sender's log to the receiver's, and look like the cells
// that they will become.

// maxMovingCells is the number of messages in flight above which entries are drawn as icons.
const maxMovingCells = 48

// payload returns the first and last log index that a message carries. ok is false if the message
// is not drawn as cells.
func (b *pen) payload(f *trace.Flight) (first, last raft.Index, ok bool) {
	l := &b.p.lay
	if l.round() || b.flights > maxMovingCells || len(l.ids) > maxDetailed {
		return 0, 0, false
	}
	switch m := f.Message.Body.(type) {
	case *raft.AppendEntries:
		if n := len(m.Entries); n > 0 {
			// If logs are hidden, only entries that write a value are shown.
			ok = l.shows.logs || l.shows.values && m.Entries[n-1].Kind == raft.EntryCommand
			return m.PrevIndex + 1, m.PrevIndex + raft.Index(n), ok
		}
	case *raft.InstallSnapshot:
		return m.Snapshot.Index, m.Snapshot.Index, l.shows.logs && m.Snapshot.Index > 0
	}
	return 0, 0, false
}

// expectsEntries reports whether entries are on their way to a running server.
func (b *pen) expectsEntries(n *trace.NodeState) bool {
	for i := 0; i < len(b.s.Flights) && n.Alive; i++ {
		if f := &b.s.Flights[i]; f.Fate == trace.Flying && f.Message.To == n.ID {
			if _, last, ok := b.payload(f); ok && last > n.Log.Last().Index {
				return true
			}
		}
	}
	return false
}

// movingRect returns the area of entry i of a message, at the fraction t of its path.
func (b *pen) movingRect(f *trace.Flight, from, to int, i raft.Index, t float32) rect {
	k, src, dst := b.k, b.slot(from, i), b.slot(to, i)
	if l := &b.p.lay; l.disk.shown() && hasDisk(b.p.node(b.s, to)) { // from memory to memory
		src, dst = l.unsavedSlot(&b.p.Places[from]), l.unsavedSlot(&b.p.Places[to])
	}
	size := rect{hw: clamp(src.hw, 28*k, 44*k), hh: min(src.hh, 18*k)}
	if m, ok := f.Message.Body.(*raft.InstallSnapshot); ok {
		src, dst = b.pieceEnds(f, m, from, to)
		size = rect{hw: 46 * k, hh: 18 * k}
	} else if src.hw < barWidth/2*k {
		size.hw = 4 * k
	}
	const merge = 0.3 // the fraction of the path over which a cell joins or leaves the link
	leaving, landing := max(1-t/merge, 0), max(1-(1-t)/merge, 0)
	if !b.p.node(b.s, to).Alive {
		if landing = 0; b.p.lay.style == lanes { // it stops at the edge of the lane
			t *= 1 - (b.p.Places[to].box.hh+8*k)/max(abs(dst.y-src.y), b.p.lay.dy)
		}
	}
	if b.p.lay.style == lanes {
		// Swing out, so that the entry is not mistaken for a part of the logs that it passes.
		swing := 0.5 * size.hw
		if from-to > 1 || to-from > 1 {
			swing = max(b.slot(to, b.p.last).right(), dst.right()) - dst.x + size.hw + 12*k
		}
		out, _ := sincos(t * math.Pi)
		size.x, size.y = mix(src.x, dst.x, t)+swing*out*(2-out), mix(src.y, dst.y, t)
	} else {
		c := b.course(from, to)
		size.x, size.y = c.at(c.length * t)
	}
	return size.mix(src, leaving*leaving).mix(dst, landing*landing).inside(b.p.lay.bounds())
}

// reserveMovingEntries keeps words off the entries in flight while playback is paused. During
// playback, avoiding them would make the words jump.
func (b *pen) reserveMovingEntries() {
	for i := 0; i < len(b.s.Flights) && !b.v.Playing; i++ {
		f := &b.s.Flights[i]
		if _, last, ok := b.payload(f); ok {
			if g, from, to, ok := b.visibleFlight(i); ok && g.fate == trace.Flying {
				b.reserve(b.movingRect(f, from, to, last, ease(g.t)))
			}
		}
	}
}

// drawMovingEntries draws a message as a cell, at the fraction t of its path. Several entries form
// a stack with the last one on top. It returns false if the message is not drawn as cells.
func (b *pen) drawMovingEntries(f *trace.Flight, from, to int, t float32) bool {
	first, last, ok := b.payload(f)
	if !ok {
		return false
	}
	k, r, shapes := b.k, b.movingRect(f, from, to, last, t), len(b.p.Shapes)
	b.showsArea(targetOf(f), r)
	if c := b.course(from, to); b.p.lay.style == cards && t > 0.2 {
		b.trail(c.x, c.y, r.x, r.y, 2*k, b.t.Ink2.Alpha(4*(1-t)))
	} else if b.p.lay.style == lanes && b.slow {
		b.drawSwing(f, from, to, last)
	}
	switch m := f.Message.Body.(type) {
	case *raft.InstallSnapshot:
		b.drawPiece(f, m, r)
	case *raft.AppendEntries:
		top := len(m.Entries) - 1
		for depth := min(top, 2); depth > 0; depth-- {
			shift := 4 * k * float32(depth)
			b.fillEntry(rect{r.x - shift, r.y - shift/2, r.hw, r.hh},
				cell{term: m.Entries[top-depth].Term})
		}
		b.drawEntry(r, cell{index: last, term: m.Entries[top].Term, holder: b.p.node(b.s, from)})
		if b.pointsAt(r) && first < last {
			b.p.tip.title = b.p.words.entries(first, last)
		}
	}
	if b.picked(targetOf(f)) {
		b.outlineRect(r.grown(4*k), b.corner(r)+4*k, 2*k, b.t.Accent)
	} else if !f.Held {
		b.fade(shapes, 12*t) // so that the sender's own entry stays visible
	}
	return true
}

// drawSwing draws the path of entry i of a message, between the lanes of its sender and receiver.
func (b *pen) drawSwing(f *trace.Flight, from, to int, i raft.Index) {
	const steps = 32
	first, ink := b.begin(), b.t.Link.Mix(b.t.Ink2, 0.5)
	for s := range steps {
		r := b.movingRect(f, from, to, i, float32(s)/steps)
		if min(abs(r.y-b.p.Places[from].Y), abs(r.y-b.p.Places[to].Y)) > b.p.Places[to].log.hh {
			b.at(r.x, r.y)
		}
	}
	if pts := b.p.Points[first:]; len(pts) > 1 {
		before, tip := pts[len(pts)-2], pts[len(pts)-1]
		b.end(first, Shape{Kind: Path, W: 1.5 * b.k, Color: ink})
		b.arrow(before.X, before.Y, tip.X, tip.Y, ink)
	}
}
