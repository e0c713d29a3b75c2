package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// A request that has no receipt on the visitor's card is drawn as a diamond at its server.

// clientRequests summarizes the other clients' requests at one server.
type clientRequests struct {
	newest  *trace.Request
	waiting int // the number of other requests that have no response yet
}

// findRequests chooses the request to draw at each server. While playback is paused, it keeps texts
// off their diamonds. During playback, that would make the texts jump.
func (b *pen) findRequests() {
	p := b.p
	p.requests = resize(p.requests, len(p.places))
	for i := len(b.s.Requests) - 1; i >= 0 && !b.hides(HideClients); i-- {
		q := &b.s.Requests[i]
		switch at := p.lay.find(q.Node); {
		case at < 0 || b.fresh(q) <= 0 || b.outdated(q, at) || b.isYours(q):
		case p.requests[at].newest == nil:
			if p.requests[at].newest = q; !b.v.Playing {
				b.reserve(b.requestArea(&p.places[at]))
			}
		case !b.returned(q):
			p.requests[at].waiting++
		}
	}
}

// requestArea returns the area of the diamond at a server.
func (b *pen) requestArea(pl *Place) rect {
	r := rect{pl.box.right() - 8, pl.box.top(), 8, 8}
	if b.p.lay.round() {
		r.x, r.y = pl.X+0.9*pl.R, pl.Y-0.9*pl.R
	} else if l := &b.p.lay; l.style == lanes {
		r.x = min(l.traffic+12, l.trafficEnd-8)
	}
	return r
}

func (b *pen) drawRequests() {
	p := b.p
	for i, r := range p.requests {
		if first := len(p.drafts); r.newest != nil {
			b.drawRequest(&p.places[i], r)
			b.fade(first, max(b.fresh(r.newest), p.traffic.rest))
		}
	}
}

// outdated reports whether a request was refused for lack of a leader by a server that now leads.
func (b *pen) outdated(q *trace.Request, place int) bool {
	n := b.p.node(b.s, place)
	return q.Outcome == raft.OutcomeRefused && n.Alive && n.Role == raft.Leader &&
		(q.Why == raft.WhyNotLeader || q.Why == raft.WhyNoLeader || q.Why == raft.WhyLostLeadership)
}

// returned reports whether a client has its answer, or none will come.
func (b *pen) returned(q *trace.Request) bool {
	return q.Outcome != 0 && b.v.Now >= max(q.EndAt, q.Back)
}

// fresh is how much is seen of a request: all while it is open, and less and less when it is
// answered.
func (b *pen) fresh(q *trace.Request) float32 {
	if b.v.Now < q.At {
		return 0
	}
	if !b.returned(q) {
		return 1
	}
	hold := min(b.v.span(theme.AnswerTime), float64(raft.Second))
	age := float32(float64(b.v.since(max(q.EndAt, q.Back))) / hold)
	return clamp((1-age)*2.5, 0, 1)
}

// drawRequest draws a server's newest request on its upper edge. The diamond slides in while the
// request travels to the server.
func (b *pen) drawRequest(pl *Place, all clientRequests) {
	q, w := all.newest, b.say
	r := b.requestArea(pl)
	x, t := r.x, Target{Kind: TargetRequest, Node: q.Node, Event: q.ID}
	if !q.Taken && b.v.Now < q.Due {
		x += 6 * b.v.stepped(narration.FractionLeft(q.At, q.Due, b.v.Now))
	}
	b.shows(t, x, r.y, r.hw+2)
	defer b.done()
	if b.picked(t) {
		b.ring(x, r.y, 15, 2, b.t.Accent)
	}
	if b.returned(q) && q.Outcome == raft.OutcomeOK {
		b.drawMark(markClient, x, r.y, r.hw, b.t.Committed)
		b.tick(x, r.y, 4, 1.5, b.t.Card)
	} else {
		b.drawMark(markClient, x, r.y, r.hw, b.t.Ink2)
	}
	b.reserve(rect{r.x + 3, r.y, r.hw + 3, r.hh})
	text := w.Join(w.Request(q), b.say.Outcome(q, b.returned(q)))
	if all.waiting > 0 && !b.v.Sampled {
		text = w.Join(text, w.Around("", uint64(all.waiting), " more"))
	}
	named := text
	if q.Client != 0 && q.Op != "change" && q.Op != "transfer" {
		named = w.Join(w.Around("client ", uint64(q.Client), ""), text)
	}
	if b.mark(markClient, r) {
		b.p.tip.title = named
	}
	if b.hides(HideCaptions) || len(b.p.places) > maxDetailed {
		return
	}
	// Without its client, the request could be taken for one of the visitor's.
	if len(b.v.Receipts) == 0 || !b.labelRequest(r, named) {
		b.labelRequest(r, text)
	}
}

// labelRequest writes a text beside a request's diamond, and reports whether it has found space.
// The text stays off the visitor's routes, so that it does not look like their destination.
func (b *pen) labelRequest(r rect, text string) bool {
	half := b.width(text, theme.TextSmall, false)/2 + 5
	allowed := func(r rect) bool {
		return b.p.clearFor(r) && !slices.ContainsFunc(b.p.traffic.routeEnds, r.touches)
	}
	return b.captionIf(r.left()-half, r.y-9, 12, b.t.Ink2, text, allowed) ||
		b.captionIf(r.right()+6+half, r.y, 12, b.t.Ink2, text, allowed)
}
