package scene

import (
	"math"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
)

// cellPath is the path of a message that is drawn as a cell.
type cellPath struct {
	src, dst rect    // in the logs of the sender and the receiver
	size     rect    // of the cell between them
	link     course  // what the cell follows between them
	swing    float32 // how far it leaves the link to the right
	end      float32 // the fraction of the link at which it stops; 1 if it lands in dst
	gap      float32 // its distance from a cut that stops it
	bounds   rect
}

// cellPath returns the path of entry i of a message. The path ends outside a server that cannot
// receive the message, and before a cut that drops it.
func (b *pen) cellPath(f *trace.Flight, from, to int, i raft.Index) cellPath {
	l, k, receiver := &b.p.lay, b.k, b.p.node(b.s, to)
	p := cellPath{src: b.slot(from, i), dst: b.slot(to, i), link: b.course(from, to), end: 1,
		gap: barrierGap * k, bounds: l.bounds()}
	b.addCut(&p.link, b.cutEffectOn(f, from, to), from, to)
	if l.disk.shown() && narration.HasDisk(receiver) { // from memory to memory
		p.src, p.dst = l.unsavedSlot(&b.p.Places[from]), l.unsavedSlot(&b.p.Places[to])
	}
	p.size = rect{hw: clamp(p.src.hw, 28*k, 44*k), hh: min(p.src.hh, 18*k)}
	if b.v.Annotation.terms {
		p.size.hw = max(p.size.hh, 10*k)
	}
	if m, ok := f.Message.Body.(*raft.InstallSnapshot); ok {
		p.src, p.dst = b.pieceEnds(f, m, from, to)
		p.size = rect{hw: 46 * k, hh: 18 * k}
	} else if p.src.hw < barWidth/2*k {
		p.size.hw = 4 * k
	}
	if first, last, _ := b.payload(f); first < last {
		p.gap += 2 * stackShift * k
	}
	margin := p.size.toEdge(p.link.dx, p.link.dy)
	if cut := p.link.cut; l.style == lanes {
		p.link, margin = course{x: p.src.x, y: p.src.y}, b.p.Places[to].box.hh+8*k
		p.link.dx, p.link.dy, p.link.length = direction(p.src.x, p.src.y, p.dst.x, p.dst.y)
		p.link.adopt(cut)
		// Swing out, so that the entry is not mistaken for a part of the logs that it passes.
		if p.swing = 0.5 * p.size.hw; l.disk.shown() && !narration.HasDisk(receiver) {
			p.swing = clamp(l.disk.memory-p.dst.x-8*k, 0, 2*p.size.hw) // the values follow the log
		} else if l.gapsBetween(from, to) > 1 || cut.effect == stoppedByCut {
			p.swing = max(b.slot(to, b.p.last).right(), p.dst.right()) - p.dst.x + p.size.hw + 12*k
		}
	}
	if !receiver.Alive || receiver.Silent || b.blocked(f) {
		p.end = max(1-margin/p.link.length, 0.4)
	}
	return p
}

// at returns the area of the cell at the fraction t of its path.
func (p *cellPath) at(t float32) rect {
	const merge = 0.3 // the fraction of the path over which a cell joins or leaves the link
	r, leaving, landing := p.size, clamp(1-t/merge, 0, 1), clamp(1-(1-t)/merge, 0, 1)
	if p.end < 1 {
		t, landing = t*p.end, 0
	}
	r.x, r.y = p.link.at(p.link.length * p.link.limit(t, r.grown(p.gap)))
	if p.link.cut.effect == stoppedByCut {
		t, landing = min(t, 0.5), 0 // it does not swing back
	}
	out, _ := sincos(t * math.Pi)
	r.x += p.swing * out * (2 - out)
	return r.mix(p.src, leaving*leaving).mix(p.dst, landing*landing).inside(p.bounds)
}

// cellOpacity returns the opacity of a moving cell in the area r. A cell fades as it passes behind
// the header of a card, and an entry also behind a snapshot.
func (b *pen) cellOpacity(f *trace.Flight, r rect) float32 {
	_, isEntry := f.Message.Body.(*raft.AppendEntries)
	var depth float32
	for i := range b.p.Places {
		pl, w := &b.p.Places[i], &b.p.servers[i].window
		if !r.touches(pl.box) {
			continue
		}
		if b.p.lay.style == cards {
			depth = max(depth, r.overlap(rect{pl.log.x, pl.badge.y, pl.log.hw, pl.badge.hh}))
		}
		if base := b.p.node(b.s, i).Log.Base.Index; isEntry && w.n > 0 && w.cols[0].to <= base {
			depth = max(depth, r.overlap(b.columns(i, 1, base)))
		}
	}
	return clamp(1-depth/(8*b.k), 0, 1)
}

// drawCellPath draws the line that shows where a cell comes from.
func (b *pen) drawCellPath(c *flyingCell) {
	link, rest := &c.path.link, b.restOf(c.flight)
	if b.p.lay.style == cards && (c.t > 0.2 || rest == 1 && c.t > 0) {
		x, y := link.at(link.nearest(c.area.x, c.area.y))
		b.trail(link.x, link.y, x, y, 2*b.k, b.t.Ink2.Alpha(max(4*(1-c.t), rest)))
	} else if b.p.lay.style == lanes && b.say.Slow && link.cut.effect == notCut {
		b.drawSwing(&c.path, c.from, c.to, c.alpha)
	}
}

// drawSwing draws the path of a cell between the lanes of its sender and receiver.
func (b *pen) drawSwing(path *cellPath, from, to int, alpha float32) {
	const steps = 32
	first, ink := b.begin(), b.t.Link.Mix(b.t.Ink2, 0.5).Alpha(alpha)
	for s := range steps {
		r := path.at(float32(s) / steps)
		if min(abs(r.y-b.p.Places[from].Y), abs(r.y-b.p.Places[to].Y)) > b.p.Places[to].log.hh {
			b.at(r.x, r.y)
		}
	}
	// The arrow must not end in a log, or on the texts of a disk or a memory.
	for last, l := len(b.p.Points)-1, &b.p.lay; last > int(first); last-- {
		q := rect{x: b.p.Points[last].X, y: b.p.Points[last].Y}
		if !b.amongEntries(q) && !(l.disk.shown() && b.p.onLane(q.grown(4*b.k))) {
			break
		}
		b.p.Points = b.p.Points[:last]
	}
	if pts := b.p.Points[first:]; len(pts) > 1 {
		before, tip := pts[len(pts)-2], pts[len(pts)-1]
		b.end(first, Shape{Kind: Path, W: 1.5 * b.k, Color: ink})
		b.arrow(before.X, before.Y, tip.X, tip.Y, ink)
	}
}
