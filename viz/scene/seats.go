package scene

// This file draws the seats of a candidate or a leader: a strip beside its card, with one seat for
// each voter. Votes are round, and copies of an entry are square. seats_layout.go places the strip.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// seatsView is the state of a server's seats.
type seatsView struct {
	narration.Seats
	area rect // of the strip; zero if the server has no seats in this frame

	// Eased values, from 0 to 1. landed is how far each token has moved towards its seat.
	landed        [maxDetailed]float32
	decided, halo float32
}

func (s *seatsView) shown() bool { return s.area.hw > 0 }

// update replaces the seats of the previous frame. A token that was not seated there starts on its
// link, unless the seats now count something else.
func (s *seatsView) update(next narration.Seats) {
	for i, id := range next.Names {
		if !s.shown() || s.Index != next.Index {
			s.landed[i] = 1
		} else if !slices.Contains(s.Names[:], id) {
			s.landed[i] = 0
		}
	}
	if !next.Decided {
		s.decided, s.halo = 0, 0
	}
	s.Seats = next
}

// corner returns the corner radius for a seat or for an area around seats.
func (s *seatsView) corner(r rect) float32 { return tokenCorner(r, s.Index == 0) }

func (b *pen) drawAllSeats() {
	for place := range b.p.servers {
		b.drawSeats(place)
	}
}

// drawSeats draws the seats of the server at a place, if it has any.
func (b *pen) drawSeats(place int) {
	s := &b.p.servers[place].seats
	if !s.shown() {
		return
	}
	pale, solid := b.termColors(b.p.node(b.s, place).Term)
	decided := b.toggle(&s.decided, s.Decided)
	b.drawHalo(place, solid.Alpha(0.3*b.toggle(&s.halo, s.JustDecided)))
	b.fillRect(s.area, s.corner(s.area), b.t.Card.Mix(pale, decided))
	b.outlineRect(s.area, s.corner(s.area), 1, b.t.Link.Mix(solid, decided))
	b.writeSeatsCaption(s)

	first, last := b.seat(s, 0), b.seat(s, s.Needs-1)
	majority := rectAt(first.left(), first.top(), last.right()-first.left(), 2*first.hh)
	majority = majority.grown(min(3, s.area.hh-first.hh))
	b.mark(markTally, majority)
	b.fillRect(majority, s.corner(majority), pale.Mix(b.t.Card, decided))
	b.outlineRect(majority, s.corner(majority), 1.4, pale.Mix(solid, decided))
	for i := range s.Of {
		if i < s.Yes && s.landed[i] == 1 {
			continue // the token hides this seat
		}
		r, edge := b.seat(s, i), b.t.Link
		if i < s.Needs {
			edge = solid
		}
		b.fillRect(r, s.corner(r), b.t.Card)
		b.outlineRect(r, s.corner(r), 1.3, edge)
		if i >= s.Of-s.No {
			b.mark(markRefusal, r)
			b.cross(r.x, r.y, 0.55*r.hh, 1.7, b.t.Ink2)
		}
	}
	for i, id := range s.Names[:s.Yes] {
		b.drawSeated(place, i, id, pale, solid)
	}
}

// drawSeated draws the token of a server in seat i, or on its way there from the end of its link.
// Tokens in the spare seats stay pale, because the majority did not need them.
func (b *pen) drawSeated(place, i int, id raft.NodeID, pale, solid theme.Color) {
	s := &b.p.servers[place].seats
	r, landed := b.seat(s, i), b.toggle(&s.landed[i], true)
	if from := b.p.lay.find(id); landed < 1 && from >= 0 && from != place {
		link, start := b.course(from, place), r
		start.x, start.y = link.at(link.length * b.tokenEnd(&link, place))
		r = start.mix(r, landed)
	}
	fill, ink := b.t.Card.Mix(pale, landed), b.t.Ink
	if i < s.Needs && landed > 0.8 {
		fill, ink = solid, b.t.OnSolid
	}
	b.fillRect(r, s.corner(r), fill)
	if fill != solid {
		b.outlineRect(r, s.corner(r), 1, solid)
	}
	if id == 0 {
		b.tick(r.x, r.y, 5, 1.6, ink)
	} else {
		b.writeName(r, id, ink)
	}
}

// drawHalo surrounds the card of a server that has just won, or the entry that it has just
// committed.
func (b *pen) drawHalo(place int, c theme.Color) {
	r := b.p.places[place].box
	corner := b.cardCorner(place)
	width := float32(5)
	if index := b.p.servers[place].seats.Index; index > 0 {
		r = b.slot(place, index)
		corner, width = b.corner(r), 3
	}
	if c.A > 0 {
		b.outlineRect(r.grown(width), corner+width, width, c)
	}
}

// writeSeatsCaption writes two lines after the seats of a card, or one line before those of a lane.
func (b *pen) writeSeatsCaption(s *seatsView) {
	c, y := s.Caption, s.area.y
	width := b.seatsTextWidth(s.area, s.Of)
	if b.p.lay.style == cards {
		x := s.area.left() + b.seatsWidth(s.Of)
		title, size := b.fit(width, theme.TextPanel, true, c.Text, c.Brief)
		b.bold(x, y-7, size, FromLeft, b.t.Ink, title)
		b.text(x, y+7.5, theme.TextSmall, FromLeft, b.t.Ink, c.Detail)
		return
	}
	x := s.area.left() + seatsPadding
	detail, _ := b.fit(width, theme.TextSmall, false, c.Detail)
	if s.Index > 0 && c.Brief == "" { // the title names the entry, and matters more than the count
		rest := width - b.width(c.Text, theme.TextSmall, true) - 6
		detail, _ = b.fit(rest, theme.TextSmall, false, c.Detail)
	}
	b.text(x+width, y, theme.TextSmall, ToRight, b.t.Ink, detail)
	if detail != "" {
		width -= b.width(detail, theme.TextSmall, false) + 6
	}
	title, size := b.fit(width, theme.TextSmall, true, c.Text, c.Brief)
	b.bold(x, y, size, FromLeft, b.t.Ink, title)
}
