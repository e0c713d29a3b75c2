package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// The most important messages between servers are drawn as words (message_pill.go), entries as
// cells (message_entry.go), and the rest as icons.

// drawPaths draws the lines along which labelled messages and entries travel.
func (b *pen) drawPaths() {
	if b.p.lay.style == cards { // like the links, these lines pass behind other cards
		b.layer = networkLayer
	}
	for i := range b.p.traffic.cells {
		b.drawCellPath(&b.p.traffic.cells[i])
	}
	b.drawPillPaths()
}

// drawIcons draws the messages that are not pills, cells or parts of a queue.
func (b *pen) drawIcons() {
	for i := len(b.s.Flights) - 1; i >= 0; i-- { // newest first; see drawDropped
		f := &b.s.Flights[i]
		g, from, to, ok := b.visibleFlight(i)
		if !ok || b.hasPill(f) || b.hasCell(f) || b.p.traffic.queued > 0 && b.waits(f) {
			continue
		}
		if g.fate == trace.Arrived {
			b.drawAfterimage(f, from, to, g.age)
			continue
		}
		c := b.course(from, to)
		if b.addCut(&c, b.cutEffectOn(f, from, to), from, to); b.cramped(&c) {
			continue
		}
		if g.fate == trace.Died {
			b.drawDropped(f, &c, from, to, g)
			continue
		}
		first := len(b.p.drafts)
		b.drawFlight(f, &c, ease(g.t))
		b.fade(first, mix(1, fadedOpacity, b.fadeOf(f)))
		if f.Held {
			b.drawHoldSign()
		}
		b.done()
	}
}

// visibleFlight returns the progress of the i-th flight, and the places of its sender and receiver.
// ok is false if the flight is not drawn.
func (b *pen) visibleFlight(i int) (g stage, from, to int, ok bool) {
	f := &b.s.Flights[i]
	if g, ok = progress(f, b.v); !ok || b.v.Hidden.Has(narration.ClassOf(&f.Message)) ||
		b.alike(i) ||
		b.obsolete(f) {
		return g, 0, 0, false
	}
	from, to = b.p.lay.find(f.Message.From), b.p.lay.find(f.Message.To)
	return g, from, to, from >= 0 && to >= 0 && from != to
}

func targetOf(f *trace.Flight) Target {
	return Target{Kind: TargetFlight, Event: f.Msg, Copy: f.Copy}
}

// picked reports whether the user points at a target, or has selected or focused it.
func (b *pen) picked(t Target) bool { return b.v.Hover == t || b.v.Selected == t || b.v.Focus == t }

// drawFlight draws a message as an icon, at the fraction t of its path.
func (b *pen) drawFlight(f *trace.Flight, c *course, t float32) {
	isToken := b.isToken(f)
	if isToken {
		t *= b.tokenEnd(c, b.p.lay.find(f.Message.To))
	}
	t = b.limitIcon(c, t)
	x, y, alpha := b.iconAt(f, c, t)
	b.shows(targetOf(f), x, y, iconRadius)
	if b.flights <= busyAt && alpha > 0 && !b.p.lay.round() && b.markOf(f) != markReply {
		b.drawTrail(c, t, Point{x, y}, b.messageColor(f).Alpha(0.8*alpha))
	}
	labelled := &b.p.traffic.labelled
	if isToken && alpha > 0.5 && c.length > labelled.length+1 && !b.wordless(f, false) {
		*labelled = token{f, rect{x: x, y: y}.grown(tokenRadius), c.length}
	}
	b.drawFlightAt(f, x, y, alpha)
}

// drawTrail draws the trail of a message that has covered the fraction t of its course, and is
// drawn at head. The trail shows its direction.
func (b *pen) drawTrail(c *course, t float32, head Point, ink theme.Color) {
	covered := c.length * t
	if len(b.p.places) <= maxRestingServers && !c.bent() { // it may rest elsewhere
		covered = c.nearest(head.X, head.Y)
	}
	length := float32(54)
	if b.p.lay.narrowTracks() { // a longer trail would pass through the next message
		length = 20
	}
	x, y := c.at(max(covered-length, 0))
	b.trail(x, y, head.X, head.Y, 3, ink)
}

// drawFlightAt draws a message as an icon with an opacity. In a crowded picture it draws a dot
// instead, and also if the opacity is 0 and the dot covers nothing.
func (b *pen) drawFlightAt(f *trace.Flight, x, y, alpha float32) {
	dense := b.flights-b.p.traffic.queued > denseAt || b.p.lay.style == grid
	if !dense && b.picked(targetOf(f)) {
		b.ring(x, y, 16, 2, b.t.Accent)
	}
	switch first := len(b.p.drafts); {
	case !dense && alpha > 0:
		b.drawIcon(f, x, y, b.messageColor(f))
		b.fade(first, alpha)
	case alpha == 0 && !b.vacant(rect{x, y, 3, 3}):
	case narration.ClassOf(&f.Message).Reply():
		b.ring(x, y, 2.6, 1, b.messageColor(f))
	default:
		b.disc(x, y, 2.6, b.messageColor(f))
	}
}

// messageColor returns the colour of a message's term.
func (b *pen) messageColor(f *trace.Flight) theme.Color {
	_, solid := b.termColors(f.Message.Term)
	return solid
}

// markOf returns the mark of a message that is drawn as an icon.
func (b *pen) markOf(f *trace.Flight) mark {
	if refuses(&f.Message) {
		return markRefusal
	}
	switch narration.ClassOf(&f.Message) {
	case trace.ClassHeartbeat:
		return markHeartbeat
	case trace.ClassAppend:
		return markInMemory
	case trace.ClassVote:
		return markVoteRequest
	case trace.ClassVoteReply:
		return markVote
	case trace.ClassPreVote, trace.ClassPreVoteReply:
		return markPreVote
	case trace.ClassSnapshot:
		return markSnapshot
	case trace.ClassTransfer:
		return markTransfer
	case trace.ClassRead:
		return markRead
	case trace.ClassAppendReply:
		_, known := f.Message.Body.(*raft.AppendEntriesReply)
		if known && b.flights <= busyAt && !b.say.Routine(f) && !b.hides(HideLogs) {
			return markAcknowledgement
		}
		return markReply
	case trace.ClassSnapshotReply, trace.ClassReadReply:
		return markReply
	}
	return markOther
}

// drawIcon draws the symbol of a message at (x, y). A token also shows its sender's name.
func (b *pen) drawIcon(f *trace.Flight, x, y float32, ink theme.Color) {
	kind, isToken, r := b.markOf(f), b.isToken(f), float32(iconRadius)
	switch {
	case isToken:
		r = tokenRadius
	case b.p.lay.round() || !b.say.Slow:
		r = 6.5
	}
	r *= mix(1, 0.7, b.fadeOf(f))
	area := rect{x, y, r, r}
	if b.mark(kind, area) {
		b.p.tip.title, _ = b.say.MessageText(&f.Message, b.say.Routine(f) && !b.say.RaisesCommit(f))
	}
	switch {
	case isToken:
		b.drawToken(kind, area, f.Message.From, ink)
	case kind == markInMemory:
		var c cell
		if m, ok := f.Message.Body.(*raft.AppendEntries); ok && len(m.Entries) > 0 {
			c.term = m.Entries[len(m.Entries)-1].Term
		}
		b.fillEntry(rect{x, y, 1.15 * r, 0.8 * r}, c)
	case kind == markPreVote:
		link := b.course(b.p.lay.find(f.Message.From), b.p.lay.find(f.Message.To))
		link = link.near(0.5)
		b.triangle(x, y, 0.85*r, Point{link.dx, link.dy}, ink)
	default:
		b.drawMark(kind, x, y, r, ink)
	}
}

// refuses reports whether a message is a negative reply.
func refuses(m *raft.Message) bool {
	switch r := m.Body.(type) {
	case *raft.RequestVoteReply:
		return !r.Granted
	case *raft.AppendEntriesReply:
		return !r.Success
	case *raft.ReadIndexReply:
		return !r.Granted
	}
	return false
}
