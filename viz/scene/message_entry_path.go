package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
)

// cellPath is the path of a message that is drawn as a cell.
type cellPath struct {
	src, dst rect    // in the logs of the sender and the receiver
	size     rect    // of the cell between them
	link     course  // what the cell follows between them
	sideways bool    // it moves along its lane to reach the link, and along the other lane to land
	end      float32 // the fraction of the link at which it stops; 1 if it lands in dst
	gap      float32 // its distance from a cut that stops it
	bounds   rect
}

// cellPath returns the path of entry i of a message. The path ends outside a server that cannot
// receive the message, and before a cut that drops it.
func (b *pen) cellPath(f *trace.Flight, from, to int, i raft.Index) cellPath {
	l, receiver := &b.p.lay, b.p.node(b.s, to)
	p := cellPath{src: b.slot(from, i), dst: b.slot(to, i), link: b.course(from, to), end: 1,
		gap: barrierGap, bounds: l.bounds()}
	b.addCut(&p.link, b.cutEffectOn(f, from, to), from, to)
	if l.disk.shown() && narration.HasDisk(receiver) { // from memory to memory
		p.src, p.dst = l.unsavedSlot(&b.p.places[from]), l.unsavedSlot(&b.p.places[to])
	}
	p.size = rect{hw: clamp(p.src.hw, 28, 44), hh: min(p.src.hh, 18)}
	if b.v.Annotation.terms {
		p.size.hw = max(p.size.hh, 10)
	}
	if l.narrowTracks() {
		p.size.hw, p.size.hh = min(p.size.hw, 20), min(p.size.hh, 10)
	}
	if m, ok := f.Message.Body.(*raft.InstallSnapshot); ok {
		p.src, p.dst = b.pieceEnds(f, m, from, to)
		p.size = rect{hw: clamp(p.src.hw, 46, 76), hh: 17}
		if l.narrowTracks() {
			p.size.hw = 36
		}
	} else if b.say.IsEmpty(b.p.node(b.s, from), i) {
		p.size.hw = min(p.size.hw, p.src.hw)
	}
	if first, last, _ := b.payload(f); first < last {
		p.gap += 2 * stackShift
	}
	margin := p.size.toEdge(p.link.dx, p.link.dy)
	if l.style == lanes {
		p.sideways = true
		p.link.x = max(p.link.x, l.cutsEnd+p.size.hw+4)
	}
	if !receiver.Alive || receiver.Silent || b.blocked(f) {
		p.end = max(1-margin/p.link.length, 0.4)
	} else if isSnapshot(f) && l.style == cards && p.link.cut.effect == notCut {
		// A snapshot flies straight from log to log, because the link between two cards can be
		// too short to show it moving.
		p.link = course{x: p.src.x, y: p.src.y}
		p.link.dx, p.link.dy, p.link.length = direction(p.src.x, p.src.y, p.dst.x, p.dst.y)
	}
	return p
}

// at returns the area of the cell at the fraction t of its path.
func (p *cellPath) at(t float32) rect {
	const merge = 0.3 // the fraction of the path over which a cell joins or leaves the link
	r, leaving, landing := p.size, clamp(1-t/merge, 0, 1), clamp(1-(1-t)/merge, 0, 1)
	if p.sideways {
		t = clamp((t-0.2)/0.6, 0, 1)
	}
	if p.end < 1 || p.link.cut.effect == stoppedByCut {
		t, landing = t*p.end, 0
	}
	r.x, r.y = p.link.at(p.link.length * p.link.limit(t, r.grown(p.gap)))
	return r.mix(p.src, leaving*leaving).mix(p.dst, landing*landing).inside(p.bounds)
}

// cellOpacity returns the opacity of a moving cell. An entry fades as it passes behind the header
// of a card or a snapshot. A snapshot never fades, and nor does an entry beyond a cut, which may
// have no other place to be seen.
func (b *pen) cellOpacity(c *flyingCell) float32 {
	r := c.area
	if isSnapshot(c.flight) || c.path.link.cut.effect == pastCut {
		return 1
	}
	var depth float32
	for i := range b.p.places {
		pl, w := &b.p.places[i], &b.p.servers[i].window
		if !r.touches(pl.box) {
			continue
		}
		if b.p.lay.style == cards {
			depth = max(depth, r.overlap(rect{pl.log.x, pl.badge.y, pl.log.hw, pl.badge.hh}))
		}
		if base := b.p.node(b.s, i).Log.Base.Index; w.n > 0 && w.cols[0].to <= base {
			depth = max(depth, r.overlap(b.columns(i, 1, base)))
		}
	}
	return clamp(1-depth/8, 0, 1)
}

// drawCellPath draws the trail that shows where a cell comes from.
func (b *pen) drawCellPath(c *flyingCell) {
	link, rest := &c.path.link, b.restOf(c.flight)
	if c.t > 0.2 || rest == 1 && c.t > 0 {
		x, y := link.at(link.nearest(c.area.x, c.area.y))
		ink := b.messageColor(c.flight).Alpha(max(4*(1-c.t), rest))
		b.trail(link.x, link.y, x, y, 2.5, ink)
	}
}
