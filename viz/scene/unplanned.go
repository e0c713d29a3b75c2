package scene

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// The messages of a live cluster have no planned arrival time, and most arrive within one frame.
// Drawing them on their way for longer would show their effects before their arrival, so they leave
// a fading trail instead. Only routine heartbeats and their replies, which change no role and no
// log, are stretched to a visible duration. A slow-motion replay times all messages itself.

// maxStretch is the longest duration to which a message's animation is extended. The limit is
// needed because trace.State retains delivered messages for only a second.
const maxStretch = 330 * raft.Millisecond

// stretches reports whether a message without a planned arrival time is drawn in transit for longer
// than its delivery took.
func (v *View) stretches(f *trace.Flight) bool {
	if f.Due > f.SentAt || v.SlowMotion != nil {
		return false
	}
	if v.Past != nil {
		if m := v.Past.Find(f.Msg); m != nil && (!m.Routine || m.Checks != 0) {
			return false
		}
	}
	class := narration.ClassOf(&f.Message)
	return class == trace.ClassHeartbeat || class == trace.ClassAppendReply && !refuses(&f.Message)
}

// unplanned returns when the animation of a message without a planned arrival time starts, and when
// it is expected to end.
func (v *View) unplanned(f *trace.Flight) (from, to raft.Time) {
	way := min(raft.Time(v.span(theme.LiveFlight)), maxStretch)
	switch stretched := v.stretches(f); {
	case stretched && narration.ClassOf(&f.Message).Reply():
		return f.SentAt + way, f.SentAt + 2*way
	case !stretched && f.Fate == trace.Arrived:
		return f.SentAt, f.FateAt
	}
	return f.SentAt, f.SentAt + way
}

// obsolete reports whether a message with an extended animation should no longer be drawn: it was
// already delivered, and showing it in flight would contradict a later crash, partition or
// election.
func (b *pen) obsolete(f *trace.Flight) bool {
	if f.Fate != trace.Arrived || !b.v.stretches(f) {
		return false
	}
	m := &f.Message
	for _, id := range [...]raft.NodeID{m.From, m.To} {
		n := b.s.Node(id)
		if n != nil && n.Known && (!facts.Running(n) || facts.Campaigns(n) || m.Term != 0 &&
			n.Term > m.Term) {
			return true
		}
	}
	return b.s.Link(m.From, m.To).Cut
}

// drawAfterimage draws the fading trail of a message that arrived too quickly to be seen. A paused
// picture leaves it out, because there the message would seem to be still in flight.
func (b *pen) drawAfterimage(f *trace.Flight, from, to int, age float32) {
	if f.Due > f.SentAt || b.v.SlowMotion != nil || b.flights > busyAt || b.v.stretches(f) ||
		b.cutEffectOn(f, from, to) != notCut || !b.v.Playing && !b.picked(targetOf(f)) {
		return
	}
	c, first := b.course(from, to), len(b.p.drafts)
	x, y := c.at(c.length)
	b.trail(c.x, c.y, x, y, 3, b.messageColor(f))
	if !b.isToken(f) { // a token is already in its seat
		b.drawFlight(f, &c, 1)
	}
	b.done()
	b.fade(first, 2*(1-age))
}

// alike reports whether another flight stands for the one at i: of the same class on the same link,
// sent just before it.
func (b *pen) alike(i int) bool {
	f := &b.s.Flights[i]
	if f.Due > f.SentAt || f.Fate == trace.Died || b.v.SlowMotion != nil && f.Fate == trace.Flying {
		return false
	}
	apart := raft.Time(b.v.span(theme.LiveApart))
	if f.Fate == trace.Arrived && b.v.stretches(f) { // draw as few heartbeats as in a simulation
		apart = raft.Time(b.v.span(theme.RoundTime))
	}
	for j := i - 1; j >= 0 && b.s.Flights[j].SentAt/apart == f.SentAt/apart; j-- {
		o := &b.s.Flights[j]
		if o.Fate != trace.Died && o.Message.From == f.Message.From &&
			o.Message.To == f.Message.To &&
			narration.ClassOf(&o.Message) == narration.ClassOf(&f.Message) {
			return true
		}
	}
	return false
}

// count gives how many flights there are to show.
func (b *pen) count() int {
	n := len(b.s.Flights)
	for i := range b.s.Flights {
		fate := b.s.Flights[i].Fate
		if fate != trace.Flying && b.v.SlowMotion != nil || fate == trace.Arrived && b.alike(i) {
			n--
		}
	}
	return n
}
