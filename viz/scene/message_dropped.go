package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft/trace"
)

// dropped is a message that is drawn in this frame and did not arrive.
type dropped struct {
	from, to int
	why      trace.DropWhy
	at       Point
	alpha    float32 // of its cross; 0 while it is still on its way there
}

// drawDropped draws a message that travels to where it is dropped, and there turns into a cross. Of
// the messages that were dropped on one link, it draws only the first that it is given.
func (b *pen) drawDropped(f *trace.Flight, c *course, from, to int, g stage) {
	if len(b.p.dropped) >= busyAt || slices.ContainsFunc(b.p.dropped,
		func(d dropped) bool { return d.from == from && d.to == to }) {
		return
	}

	const travel = 0.35 // the part of the animation in which the message still moves
	stop, age := b.limitIcon(c, b.dropPoint(f, c, to, g)), g.age
	t := stop
	if b.say.Slow && !b.v.ReducedMotion && ease(g.t) < stop {
		t, age = mix(ease(g.t), stop, ease(min(age/travel, 1))), (age-travel)/(1-travel)
	}
	x, y, alpha := b.iconAt(f, c, t)
	if alpha == 0 {
		return
	}

	b.shows(targetOf(f), x, y, 10)
	d, first := dropped{from: from, to: to, why: f.Why, at: Point{x, y}}, len(b.p.drafts)
	if age < 0 {
		b.drawIcon(f, x, y, b.messageColor(f))
	} else {
		// It drops off its link, unless it could fall through a cut.
		if b.say.Slow && b.v.Playing && !b.v.ReducedMotion && age < 0.5 && c.cut.effect == notCut {
			b.drawIcon(f, x, y+12+60*age*age, b.t.Ink3)
			b.fade(first, 0.7-1.4*age)
		}
		d.alpha = mix(1-age*age, 1, b.p.traffic.rest) // a paused picture has no half-faded text
		b.drawTrail(c, t, Point{x, y}, b.messageColor(f).Alpha(0.5*d.alpha))
		b.mark(markDropped, rect{x, y, 7, 7})
		b.drawMark(markDropped, x, y, 8, b.t.Ink2.Alpha(d.alpha))
		if b.restOf(f) == 0 { // otherwise iconAt has reserved it
			b.reserve(rect{x, y, 10, 10})
		}
	}

	b.fade(first, alpha*mix(1, fadedOpacity, b.fadeOf(f)))
	d.alpha *= 1 - b.fadeOf(f)
	b.p.dropped = append(b.p.dropped, d)
	b.done()
}

// dropPoint returns the fraction of its path at which a message is dropped, before limitIcon.
func (b *pen) dropPoint(f *trace.Flight, c *course, to int, g stage) float32 {
	switch {
	case f.Why == trace.DropDown || (f.Why != trace.DropCut && b.say.IsDown(b.p.node(b.s, to))):
		return max(1-12/c.length, 0.5)
	case f.Why == trace.DropCut && c.cut.effect == stoppedByCut:
		return 1
	}
	return clamp(ease(g.t), 0.25, 0.92)
}

// labelDropped names each reason for which messages were dropped, once. A cut has its own label.
func (b *pen) labelDropped() {
	if !b.say.Unhurried || b.say.Harmed || b.hides(HideLabels) || b.flights > busyAt {
		return
	}
	var named uint64
	for _, d := range b.p.dropped {
		text := b.say.DropText(b.p.node(b.s, d.to), d.why)
		if text == "" || d.alpha == 0 || named&(1<<d.why) != 0 {
			continue
		}
		if b.caption(d.at.X, d.at.Y, 56, b.t.Ink2.Alpha(d.alpha), text) {
			named |= 1 << d.why
		}
	}
}
