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
	start    float32 // the fraction of the link at which it is clear of its sender's seats
	end      float32 // the fraction of the link at which it stops; 1 if it lands in dst
	gap      float32 // its distance from a cut that stops it
	bounds   rect
	// The points at which the cell crosses the top edges of the two cards, beside the role in the
	// header. Each is the zero Point if the link does not meet that header.
	srcDoor, dstDoor Point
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
		return p
	}

	if l.style == cards {
		b.avoidTexts(&p, from, to)
	}
	return p
}

// avoidTexts leads a path between two cards past their roles, and quickly past the sender's seats.
func (b *pen) avoidTexts(p *cellPath, from, to int) {
	door := func(pl *Place, slot rect, along float32) Point {
		if _, y := p.link.at(along); y > pl.header.bottom() {
			return Point{}
		}
		afterRole := pl.badge.right() + b.p.lay.shows.roleWidth + p.size.hw + 8
		return Point{min(max(slot.x, afterRole), pl.box.right()), pl.box.top() - p.size.hh}
	}
	p.srcDoor = door(&b.p.places[from], p.src, 0)
	p.dstDoor = door(&b.p.places[to], p.dst, p.link.length)
	seats := b.p.lay.seatsArea(b.p.places[from].box)
	for r := p.size; p.start < 0.6 && b.p.allowsSeats(); p.start += 0.05 {
		r.x, r.y = p.link.at(p.link.length * p.start)
		if !r.touches(seats) {
			return
		}
	}
}

// enter moves a cell by the fraction t from its link to a slot. If there is a door, the cell moves
// sideways to it, down into the log, and along the log to the slot.
func enter(r, slot rect, door Point, t float32) rect {
	if door == (Point{}) || t == 0 {
		return r.mix(slot, t*t)
	}
	phase := func(from, to float32) float32 { return clamp((t-from)/(to-from), 0, 1) }
	r.x, r.y = mix(r.x, door.X, phase(0, 0.4)), mix(r.y, min(r.y, door.Y), phase(0, 0.1))
	r.y = mix(r.y, slot.y, phase(0.4, 0.75))
	return r.mix(slot, phase(0.75, 1))
}

// at returns the area of the cell at the fraction t of its path.
func (p *cellPath) at(t float32) rect {
	const merge = 0.3 // the fraction of the path over which a cell joins or leaves the link
	r := p.size
	leaving := clamp(1-t/merge, 0, 1)
	landing := clamp(1-(1-t)/merge, 0, 1)
	if p.sideways {
		t = clamp((t-0.2)/0.6, 0, 1)
	} else if p.start > 0 { // the copies of an entry cross the seats quickly, each on its own way
		t, leaving = mix(p.start, 1, t), clamp(1-t/0.2, 0, 1)
	}
	if p.end < 1 || p.link.cut.effect == stoppedByCut {
		t, landing = t*p.end, 0
	}
	r.x, r.y = p.link.at(p.link.length * p.link.limit(t, r.grown(p.gap)))
	return enter(enter(r, p.dst, p.dstDoor, landing), p.src, p.srcDoor, leaving).inside(p.bounds)
}

// drawCellPath draws the trail that shows where a cell comes from.
func (b *pen) drawCellPath(c *flyingCell) {
	link, rest := &c.path.link, b.restOf(c.flight)
	if c.t > 0.2 || (rest == 1 && c.t > 0) {
		x, y := link.at(link.nearest(c.area.x, c.area.y))
		ink := b.messageColor(c.flight).Alpha(max(4*(1-c.t), rest))
		b.trail(link.x, link.y, x, y, 2.5, ink)
	}
}
