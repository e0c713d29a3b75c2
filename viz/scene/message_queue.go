package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft/trace"
)

// Messages wait at the end of a clogged link, and in front of a paused server. The oldest ones
// stand in a row on their link, with the number of all if there are more.

// maxQueueIcons is the number of messages that are drawn for one queue.
const maxQueueIcons = 3

// queue holds the messages that wait on one link.
type queue struct {
	from, to int // places
	length   int
	oldest   [maxQueueIcons]*trace.Flight
	drawn    int   // the number of its messages that have an icon
	end      Point // the position of the last of them
}

// waits reports whether a message has reached the end of its link and cannot be delivered yet.
// A message of a live cluster has no due time, and waits as soon as it is sent.
func (b *pen) waits(f *trace.Flight) bool {
	return f.Fate == trace.Flying && b.v.Now > max(f.Due, f.SentAt) && !f.Held && b.blocked(f)
}

// blocked reports whether a message's link is clogged or its receiver is paused.
func (b *pen) blocked(f *trace.Flight) bool {
	n := b.s.Node(f.Message.To)
	return (n != nil && n.Paused) || b.s.Link(f.Message.From, f.Message.To).Clog
}

// drawQueues draws the messages that wait.
func (b *pen) drawQueues() {
	b.findQueues()
	for i := range b.p.traffic.queues {
		b.drawQueue(&b.p.traffic.queues[i])
	}
	b.labelQueues()
}

// findQueues groups the waiting messages by link. It finds none in a large, busy cluster, whose
// messages are dots.
func (b *pen) findQueues() {
	all := &b.p.traffic
	all.queues, all.queued = all.queues[:0], 0
	if len(b.p.places) > maxDetailed && b.flights > denseAt {
		return
	}

	for i := range b.s.Flights {
		f := &b.s.Flights[i]
		if !b.waits(f) {
			continue
		}
		_, from, to, ok := b.visibleFlight(i)
		if !ok {
			continue
		}

		shared := b.p.lay.narrowTracks() && b.p.node(b.s, to).Paused // there is room for only one
		at := slices.IndexFunc(all.queues,
			func(q queue) bool { return q.to == to && (shared || q.from == from) })
		if at < 0 {
			at, all.queues = len(all.queues), append(all.queues, queue{from: from, to: to})
		}

		q := &all.queues[at]
		if q.length < maxQueueIcons {
			q.oldest[q.length] = f
		} else if b.v.Selected == targetOf(f) {
			q.oldest[0] = f // so that it is visible
		}
		q.length++
		all.queued++
	}
}

func (b *pen) drawQueue(q *queue) {
	const pitch = 26
	c, detailed := b.course(q.from, q.to), len(b.p.places) <= maxRestingServers
	room := int(clamp(c.length/pitch/2, 1, maxQueueIcons))
	if b.p.lay.narrowTracks() {
		room = 1
	}

	var last rect
	drawn := 0
	for _, f := range q.oldest[:min(q.length, room)] {
		t, alpha := clamp(1-(float32(drawn)+0.5)*pitch/c.length, 0, 1), float32(1)
		if !detailed {
			last.x, last.y = c.at(c.length * t)
		} else if r, ok := b.placeIcon(&c, t, iconRadius, b.p.lay.style == lanes); ok {
			last = r
		} else if drawn > 0 {
			break
		} else {
			last.x, last.y = c.at(c.length * t)
			// There is no free space for an icon of the first queued message. Opacity 0 makes
			// drawFlightAt draw that message as a small dot instead, or not draw it at all if even
			// the dot would cover something else.
			alpha = 0
		}

		b.shows(targetOf(f), last.x, last.y, iconRadius)
		b.drawFlightAt(f, last.x, last.y, alpha)
		drawn++
		if drawn == 1 && !b.p.node(b.s, q.to).Paused { // a paused server has its own label
			b.drawHoldSign()
		}
		b.done()
	}

	q.drawn, q.end = drawn, Point{last.x, last.y}
}

// labelQueues writes how many messages wait, if not all of them are drawn. The queues in front of a
// paused server share one label.
func (b *pen) labelQueues() {
	all := b.p.traffic.queues
	for i := 0; i < len(all) && len(b.p.places) <= maxRestingServers && !b.v.Sampled; i++ {
		q, length, drawn := &all[i], 0, 0
		shares := func(o queue) bool {
			return o.to == q.to && (o.from == q.from || b.p.node(b.s, q.to).Paused)
		}
		for _, o := range all[i:] {
			if shares(o) {
				length, drawn = length+o.length, drawn+o.drawn
			}
		}
		counted := q.oldest[0].Due > q.oldest[0].SentAt // old live messages are not kept
		if counted && drawn < length && !slices.ContainsFunc(all[:i], shares) {
			text := b.say.Pair(b.say.Around("", uint64(length), " messages"), " wait for ",
				b.say.Name(b.p.node(b.s, q.to).ID))
			b.caption(q.end.X, q.end.Y, 80, b.t.Ink2, text)
		}
	}
}

// drawHoldSign draws a pause sign beside the message that is being drawn, if there is space.
func (b *pen) drawHoldSign() {
	at := &b.p.Spots[b.spot]
	r, ok := rect{at.X + at.HW + 13, at.Y - 13, 8, 8}, true
	if len(b.p.places) <= maxRestingServers {
		r, ok = b.nearestVacant(r, 40)
	}
	if ok {
		b.reserve(r)
		b.pauseSign(r.x, r.y)
	}
}
