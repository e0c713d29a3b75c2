package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// pill is a message that is drawn as its words. It travels along the part of its link where it
// covers nothing.
type pill struct {
	from, to int // places
	cut      cutEffect
	text     string
	class    trace.Class
	term     raft.Term
	rank     narration.Rank
	target   Target
	sentAt   raft.Time
	fate     trace.Fate
	t        float32 // the fraction of its path that the message has covered
	alpha    float32

	hidden float32 // see hiddenEnd
	area   rect
	size   float32 // of its font
	shown  float32 // rises from 0 to 1 as the pill appears
}

// placePills chooses the pills of this frame and their areas.
func (b *pen) placePills() {
	p := b.p
	p.pills, p.oldPills = p.oldPills[:0], p.pills
	b.proposePills()

	placed := p.pills[:0]
	for _, next := range p.pills {
		if !b.worthShowing(&next, placed) || !b.placePill(&next) {
			continue
		}
		b.reserve(next.area.grown(2))

		for _, old := range p.oldPills {
			isSamePill := old.from == next.from && old.to == next.to && old.text == next.text &&
				old.t <= next.t+0.2
			if isSamePill && (b.v.Playing || old.area.touches(next.area)) {
				next.area.x = b.approach(old.area.x, next.area.x, 0.4)
				next.area.y = b.approach(old.area.y, next.area.y, 0.4)
				next.shown = old.shown
			}
		}

		b.toggle(&next.shown, true)
		placed = append(placed, next)
	}

	p.pills = placed
	p.traffic.cells = slices.DeleteFunc(p.traffic.cells,
		func(c flyingCell) bool { return b.hasPill(c.flight) })
}

// pillArea returns the size of a pill with a font size.
func (b *pen) pillArea(text string, size float32) rect {
	return rect{hw: b.width(text, size, true)/2 + 3*size - 29, hh: 2.5*size - 21}
}

// pillCourse returns the path of a pill. It ends at a cut that stops the message.
func (b *pen) pillCourse(p *pill) course {
	c := b.course(p.from, p.to)
	b.addCut(&c, p.cut, p.from, p.to)
	c.length -= p.hidden
	if p.cut == stoppedByCut && c.pieces() == 1 {
		c.length = max(c.length*c.cut.part-barrierGap, 1)
	}
	return c
}

// hiddenEnd returns how far the end of a pill's link extends behind seats or labels. The path
// is shortened by this much, so that its arrowhead stays visible.
func (b *pen) hiddenEnd(p *pill) float32 {
	if p.cut != notCut || b.p.lay.style != cards {
		return 0
	}
	link := b.course(p.from, p.to)
	for hidden := float32(0); hidden < link.length/2; hidden += 3 {
		x, y := link.at(link.length - hidden - 5) // the middle of the arrowhead
		if b.vacant(rect{x, y, 2, 2}) {
			return hidden
		}
	}
	return 0
}

// pillFits reports whether a pill may be in a vacant area. It may lie on the lanes of its sender
// and its receiver, and where messages travel. A pinned pill cannot be left out, so it may also
// touch other lanes and the line of a partition.
func (b *pen) pillFits(p *pill, c *course, r rect) bool {
	switch {
	case b.overshoots(c, r), !b.v.Playing && b.besideOtherLane(p, r):
		return false
	case b.p.lay.style == lanes && (b.p.places[p.to].Y-r.y)*c.dy < r.hh+9:
		return false // if the pill reached its receiver, its arrow would vanish or point back
	case p.rank == narration.RankPinned:
		return true
	case b.p.lay.style == lanes && r.left() >= b.p.lay.traffic:
		return !b.p.onPartition(r)
	}
	return b.p.clearFor(r, b.p.places[p.from].ID, b.p.places[p.to].ID)
}

// besideOtherLane reports whether a pill in the area r is level with the lane of a server that
// neither sends nor receives it. In a paused picture, that server would look like the sender.
func (b *pen) besideOtherLane(p *pill, r rect) bool {
	for i := 0; i < len(b.p.places) && b.p.lay.style == lanes; i++ {
		lane := b.p.places[i].box
		if i != p.from && i != p.to && abs(r.y-lane.y) < lane.hh+min(r.hh, b.p.lay.causeHeight/3) {
			return true
		}
	}
	return false
}

// placePill finds an area on a pill's link or beside it, and reports whether there is one.
func (b *pen) placePill(p *pill) bool {
	p.hidden = b.hiddenEnd(p)
	c := b.pillCourse(p)
	tries := 10
	if b.p.lay.style == cards { // a pill that is farther from its link needs room for its own arrow
		tries = 6
	}

	for try := range tries {
		// Try both font sizes at each distance from the link.
		p.size = 14 - 2*float32(try%2)
		// Keep moving pills off the lanes. When paused, a pill can use a wide gap between lanes.
		inGap := !b.v.Playing && b.p.lay.causeHeight >= 2*causeLine && !b.p.lay.narrowTracks()
		if b.p.lay.style == lanes && !inGap &&
			b.pillArea(p.text, p.size).hw > b.p.lay.messageArea().hw {
			p.size = theme.TextSmall
		}

		p.area = b.pillArea(p.text, p.size)
		if p.class == trace.ClassHeartbeat {
			p.area.hw += 8
		}
		if b.placeAlong(p, &c, alternate(try/2)*20) {
			return true
		}
	}

	if p.rank <= narration.RankRoutine {
		return false
	}

	p.area.x, p.area.y = c.at(c.length / 2)
	fits, ok := func(r rect) bool { return b.pillFits(p, &c, r) }, false
	if b.p.lay.style == cards { // prefer an area with room for the arrow around it
		if roomy, ok := b.nearestAllowed(p.area.grown(13), 130, fits); ok {
			p.area = roomy.grown(-13)
			return true
		}
	}

	if p.rank == narration.RankPinned {
		p.area, ok = b.nearestAllowed(p.area, b.p.lay.h, fits)
	} else {
		p.area, ok = b.placeLabel(p.area, 110, fits)
	}
	return ok
}

// placeAlong finds the longest vacant stretch of a line that is parallel to a pill's path, and puts
// the pill at its fraction of that stretch. It returns false if no part of the line is vacant.
func (b *pen) placeAlong(p *pill, c *course, offset float32) bool {
	bounds, steps := b.p.lay.bounds(), int(clamp(c.length/4, 2, 48))
	if area := b.p.lay.messageArea(); b.p.lay.style == lanes && p.area.hw <= area.hw {
		bounds = area
	}
	at := func(step float32) rect {
		x, y := c.at(c.length * step / float32(steps))
		return rect{x - c.dy*offset, y + c.dx*offset, p.area.hw, p.area.hh}.inside(bounds)
	}

	end, longest := 0, 0
	ends := [...]rect{{x: c.x, y: c.y}, {x: c.x + c.dx*c.length, y: c.y + c.dy*c.length}}
	for step, run := 0, 0; step <= steps; step++ {
		// Both ends of the path stay visible, so that the sender and the arrowhead can be seen.
		r := at(float32(step))
		run++
		if !b.vacant(r.grown(1)) || b.arrowBlocked(c, r) || r.grown(5).touches(ends[0]) ||
			r.grown(11).touches(ends[1]) || !b.pillFits(p, c, r) {
			run = 0
		}
		if run > longest {
			end, longest = step, run
		}
	}

	if longest > 0 {
		p.area = at(float32(end) - float32(longest-1)*(1-p.t))
	}
	return longest > 0
}

// arrowBlocked reports whether a cell would cover the arrowhead in front of a pill in the area r.
// Cells are avoided only while playback is paused.
func (b *pen) arrowBlocked(c *course, r rect) bool {
	if b.v.Playing {
		return false
	}
	ahead := r.toEdge(c.dx, c.dy) + 8
	head := rect{r.x + c.dx*ahead, r.y + c.dy*ahead, 4, 4}
	return slices.ContainsFunc(b.p.traffic.cells,
		func(cell flyingCell) bool { return cell.area.touches(head) })
}

// hasPill reports whether a message is drawn as words in this frame.
func (b *pen) hasPill(f *trace.Flight) bool {
	for i := range b.p.pills {
		if b.p.pills[i].target == targetOf(f) {
			return true
		}
	}
	return false
}

// drawPillPaths draws a line from each pill's sender to the pill, and an arrow to its receiver.
func (b *pen) drawPillPaths() {
	for i := range b.p.pills {
		p, first := &b.p.pills[i], len(b.p.drafts)
		c, r := b.pillCourse(p), p.area
		_, ink := b.termColors(p.term)
		x, y := c.at(c.length)

		// The line passes through the point of the pill's axis that is nearest to the link.
		via := Point{r.x, r.y}
		if abs(c.dy) > 0.5 {
			via.X = clamp(c.x+c.dx*(r.y-c.y)/c.dy, r.left()+r.hh, r.right()-r.hh)
		}
		if b.p.lay.style == lanes && via.X < b.p.lay.traffic { // the path must not cross the logs
			b.line(via.X, via.Y, c.x, via.Y, 1.8, ink)
			via.X = c.x
		}

		if b.p.lay.style == lanes { // connect both ends to their lanes
			edge := min(b.p.places[p.from].box.right(), c.x)
			b.line(edge, c.y, c.x, c.y, 1.2, b.t.Link.Mix(ink, 0.5))
			if p.cut != stoppedByCut {
				b.line(edge, y, x, y, 1.2, b.t.Link.Mix(ink, 0.5))
			}
		}

		entry := via
		if b.p.lay.style == cards && far(via.X, via.Y, c.x, c.y, x, y) > 24 {
			// The pill did not fit on its link, so its path leaves the link too.
			from, to := b.p.places[p.from].box, b.p.places[p.to].box
			entry.X = clamp(from.x, r.left()+4, r.right()-4)
			via.X = clamp(to.x, r.left()+4, r.right()-4)
			c.x, c.y = from.edgeTowards(entry)
			if p.cut != stoppedByCut {
				x, y = to.edgeTowards(via)
			}
		}

		dx, dy, distance := direction(via.X, via.Y, x, y)
		tip := distance
		if p.fate != trace.Arrived {
			for tip = r.hh; tip < distance && r.distance(via.X+dx*tip, via.Y+dy*tip) < 10; {
				tip += 1
			}
			b.line(via.X, via.Y, x, y, 1.2, b.t.Link)
		}
		x, y = via.X+dx*tip, via.Y+dy*tip
		b.reserve(rect{x - 4*dx, y - 4*dy, 5, 5})

		b.disc(c.x, c.y, 3, ink)
		b.line(c.x, c.y, entry.X, entry.Y, 1.8, ink)
		if p.fate == trace.Died {
			b.drawMark(markDropped, x, y, 8, b.t.Ink2)
		} else {
			b.arrow(via.X, via.Y, x, y, ink)
		}
		b.fade(first, p.alpha*p.shown)
	}
}

func (b *pen) drawPills() {
	for i := range b.p.pills {
		p, first := &b.p.pills[i], len(b.p.drafts)
		r, x := p.area, p.area.x
		if p.target.Kind != Nothing {
			b.showsArea(p.target, r)
		}
		if p.fate != trace.Flying {
			b.done() // it can still be selected, but its text no longer travels
		}

		_, solid := b.termColors(p.term)
		fill, ink := solid, b.t.OnSolid
		if p.class.Reply() {
			fill, ink = b.t.Card, b.t.Ink
		}
		b.fillRect(r, r.hh, fill)
		if p.class.Reply() {
			b.outlineRect(r, r.hh, 1.6, solid)
		}
		if p.target.Kind != Nothing && b.picked(p.target) {
			b.outlineRect(r.grown(4), r.hh+4, 2, b.t.Accent)
		}

		if p.class == trace.ClassHeartbeat {
			heart := rect{r.left() + 1.2*r.hh, r.y, 5.5, 5.5}
			b.mark(markHeartbeat, heart)
			b.heart(heart.x, heart.y, heart.hw, ink)
			x += 8
		}
		b.bold(x, r.y, p.size, Centred, ink, p.text)
		b.fade(first, p.alpha*min(2*p.shown, 1))
		b.done()
	}
}
