package scene

import (
	"math"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/theme"
)

// This file draws the visitor's requests and the responses to them, on their way between the
// visitor's card and a server.

// maxAttempts is the number of recent requests whose messages are drawn.
const maxAttempts = 4

// route is a quadratic Bézier curve from the visitor's card to a server.
type route struct{ from, via, to Point }

func (r *route) at(t float32) (x, y float32) {
	return mix(mix(r.from.X, r.via.X, t), mix(r.via.X, r.to.X, t), t),
		mix(mix(r.from.Y, r.via.Y, t), mix(r.via.Y, r.to.Y, t), t)
}

// routeSteps is the number of line segments that approximate a route.
const routeSteps = 20

// routeTo returns the route from the visitor's card to the edge of a server. It passes to the left
// of lanes, and on a ring it bends around the other servers.
func (b *pen) routeTo(pl *Place) route {
	l, card := &b.p.lay, b.p.visitor
	if l.gutter > narrowGutter*l.spread { // pass between the brackets and the lanes
		x := pl.box.left()
		return route{Point{min(x-6*l.spread, card.right()), card.bottom()},
			Point{x - 12*l.spread, card.bottom()},
			Point{x - 2*l.spread, pl.Y}}
	} else if l.style == lanes {
		edge := l.given.Left + 3*l.spread
		return route{Point{card.left(), card.y}, Point{2*edge - card.left(), pl.Y},
			Point{pl.box.left(), pl.Y}}
	}
	side := Point{card.right(), card.top() + 18}
	best, hidden := b.routeFrom(side, pl)
	if pl.X < side.X+pl.box.hw {
		if below, n := b.routeFrom(Point{card.x, card.bottom()}, pl); n <= hidden {
			return below
		}
	}
	return best
}

// routeFrom returns the route across a ring that other servers hide least, and the number of its
// hidden segments.
func (b *pen) routeFrom(from Point, pl *Place) (best route, fewest int) {
	l := &b.p.lay
	fewest = math.MaxInt
	for _, via := range [...]Point{{(from.X + pl.X) / 2, (from.Y + pl.Y) / 2},
		{mix(from.X, l.cx, 0.5), l.cy}, {l.cx, l.cy}, {l.cx, mix(from.Y, l.cy, 0.6)}} {
		x, y := pl.box.edgeTowards(via)
		r, hidden := route{from, via, Point{x, y}}, 0
		for s := 1; s < routeSteps && l.style == cards; s++ {
			for i := range b.p.places {
				if o := &b.p.places[i]; o != pl &&
					o.box.distance(r.at(float32(s)/routeSteps)) < 2*l.spread {
					hidden++
				}
			}
			if b.p.nearScissors(r.at(float32(s) / routeSteps)) {
				hidden += 2 // on this route, the visitor would look cut off
			}
		}
		if hidden < fewest {
			best, fewest = r, hidden
		}
	}
	return best, fewest
}

// nearScissors reports whether a point is at the handle of a partition.
func (p *Picture) nearScissors(x, y float32) bool {
	return slices.ContainsFunc(p.scars, func(s scar) bool {
		return s.held && hypot(s.handle.X-x, s.handle.Y-y) < 2*theme.HandleSize*p.lay.spread
	})
}

// attempt is the part of an exchange between the visitor and a server that is visible now.
type attempt struct {
	part     float32 // the position of the message, from 0 at the card to 1 at the server
	flying   bool    // a message is in flight
	response bool    // that message is the response
	resting  bool    // the response is a redirect, which stays on its route until the next attempt
}

// attemptOf returns the progress of a request's last attempt, and whether the attempt is visible.
// On a live cluster, its messages are visible only in slow motion.
func (v *View) attemptOf(r *receipts.Receipt) (e attempt, visible bool) {
	a := r.Last
	if v.SlowMotion != nil {
		if part, ok := v.SlowMotion.Progress(a.Request, false); ok {
			return attempt{part: ease(v.stepped(part)), flying: true}, true
		}
		if part, ok := v.SlowMotion.Progress(a.Request, true); ok {
			return attempt{part: 1 - ease(v.stepped(part)), flying: true, response: true}, true
		}
	}

	part := func(from, to raft.Time) float32 {
		return ease(v.stepped(clamp(float32(v.Now-from)/float32(max(to-from, 1)), 0, 1)))
	}
	// A response normally travels all the way back to the visitor's card. A redirect to the leader
	// stops halfway instead, if the request still has the status Waiting.
	stop := float32(0)
	if a.Leader != 0 && r.Status == receipts.Waiting {
		stop = 0.5
	}

	switch {
	case v.Now < a.Due:
		return attempt{part: part(a.SentAt, a.Due), flying: true}, true
	case a.Outcome != 0 && v.Now >= a.AnsweredAt && v.Now < a.Back:
		return attempt{part: mix(1, stop, part(a.AnsweredAt, a.Back)), flying: true,
			response: true}, true
	case stop > 0 && v.Now >= a.Back:
		return attempt{part: stop, response: true, resting: true}, true
	}
	return attempt{}, r.Open()
}

// recentReceipts returns the receipts whose messages are drawn.
func (b *pen) recentReceipts() []receipts.Receipt {
	if !b.p.lay.visitor.shown() {
		return nil
	}
	return b.v.Receipts[max(len(b.v.Receipts)-maxAttempts, 0):]
}

// drawRoutes draws a line to each server from which the visitor expects a response.
func (b *pen) drawRoutes() {
	all, ends := b.recentReceipts(), b.p.traffic.routeEnds[:0]
	for i := range all {
		at := b.p.lay.find(all[i].Last.Node)
		if _, visible := b.v.attemptOf(&all[i]); !visible || at < 0 {
			continue
		}
		r, first := b.routeTo(&b.p.places[at]), b.begin()
		for s := range routeSteps + 1 {
			b.at(r.at(float32(s) / routeSteps))
		}
		b.end(first, Shape{Kind: Path, W: 1.5, Color: b.t.Link.Mix(b.t.Ink2, 0.45)})
		ends = append(ends, rect{x: r.to.X, y: r.to.Y}.grown(16))
	}
	b.p.traffic.routeEnds = ends
}

// drawVisitorMessages draws the visitor's messages in flight. While playback is paused they move
// aside to cover nothing, and if clients are hidden too, only a redirect is drawn.
func (b *pen) drawVisitorMessages() {
	all := b.recentReceipts()
	for i := range all {
		r, at := &all[i], b.p.lay.find(all[i].Last.Node)
		e, _ := b.v.attemptOf(r)
		hidesFlights := b.hides(HideClients) && !b.v.Playing
		isShown := e.resting || (e.flying && !hidesFlights)
		if at < 0 || !isShown {
			continue
		}

		text, ink, fill := b.say.AttemptText(r), b.t.Card, b.t.Ink
		if e.response {
			answered := *r
			if answered.Last.Outcome == 0 { // only successful requests are replayed
				answered.Last.Outcome = raft.OutcomeOK
			}
			text, ink = b.say.ResponseText(&answered), b.t.Ink
			if answered.Last.Outcome == raft.OutcomeOK {
				ink = b.t.Committed
			}
			fill = b.t.Card
		}

		path := b.routeTo(&b.p.places[at])
		area := b.pillArea(text, theme.TextPanel)
		area.x, area.y = path.at(e.part)
		area = area.inside(b.p.lay.bounds())
		if !b.v.Playing {
			var ok bool
			area, ok = b.restOnRoute(area, &path, e.part, r.Last.Node)
			if !ok {
				continue
			}
			b.reserve(area)
		}

		first := len(b.p.drafts)
		b.showsArea(Target{Kind: TargetRequest, Node: r.Last.Node, Event: r.Last.Request}, area)
		b.fillRect(area, area.hh, fill)
		if e.response {
			b.outlineRect(area, area.hh, 1.6, ink)
		}
		b.bold(area.x, area.y, theme.TextPanel, Centred, ink, text)
		if e.response && b.v.Playing { // it must not cover the leader at the moment of the commit
			b.fade(first, 4*(1-e.part))
		}
		b.done()
	}
}

// restOnRoute finds a vacant area for a message near the fraction t of its route to a server. It
// prefers an area on the route; elsewhere, the message could look like one between two servers.
func (b *pen) restOnRoute(area rect, path *route, t float32, server raft.NodeID) (rect, bool) {
	fits := func(r rect) bool { return b.p.clearFor(r, server) }
	onRoute, ok := b.vacantAlong(t, func(u float32) (rect, bool) {
		r := area
		r.x, r.y = path.at(u)
		r = r.inside(b.p.lay.bounds())
		return r, abs(u-t) < 0.5 && fits(r)
	})
	if ok {
		return onRoute, true
	}
	return b.placeLabel(area, 70, fits)
}

// isYours reports whether a request is on the visitor's card, and so needs no icon at its server. A
// live server reports the same request again with client ID 0, which also matches.
func (b *pen) isYours(q *trace.Request) bool {
	return b.p.lay.visitor.shown() && slices.ContainsFunc(b.v.Receipts,
		func(r receipts.Receipt) bool {
			same := q.Op == r.Op && q.Key == r.Key && (r.IsRead() || q.Value == r.Value)
			return same && (q.Client == r.Client || q.Client == 0)
		})
}
