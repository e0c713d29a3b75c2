package scene

// This file decides which servers have seats, and where. A server whose seats do not fit shows its
// count as dots in its header instead; see tally.go.

import (
	"slices"

	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// Sizes in units.
const (
	minSeatsCard = 204 // narrower cards have no seats
	seatsHeight  = 34  // of the strip beside a card
	seatsGap     = 3   // between the strip and its card
	seatsPadding = 7
	seatsText    = 124 // wide enough for all usual texts, so that the strip keeps its size
	spareGap     = 5   // between the seats of the majority and the spare ones
)

// allowsSeats reports whether the layout is large enough for seats and for tokens with names.
func (p *Picture) allowsSeats() bool {
	l := &p.lay
	if l.round() || l.shows.annotation.any() || len(p.places) > maxDetailed {
		return false
	}
	return l.style == lanes || 2*p.places[0].box.hw > (minSeatsCard-1)*l.spread
}

// placeSeats chooses the seats of this frame, and reserves their areas.
func (b *pen) placeSeats() {
	for i := range b.p.servers {
		view := &b.p.servers[i]
		var next narration.Seats
		if b.p.allowsSeats() && b.p.lay.gutter == 0 && view.focus != ignored &&
			!b.say.Harmed && b.say.Harms[i].Caption.Text == "" && !b.hides(HideLabels) {
			next = b.say.SeatsOf(b.p.node(b.s, i))
		}
		view.seats.update(next)
		switch {
		case next.Of == 0:
			view.seats.area = rect{}
		case b.p.lay.style == cards:
			view.seats.area = b.seatsAtCard(i)
		default:
			view.seats.area = b.seatsAtLane(i)
		}
		if view.seats.shown() {
			b.reserve(view.seats.area)
		}
	}
}

// reasonOf returns the caption of a server if it takes precedence over the text of the seats.
func (b *pen) reasonOf(place int) narration.Caption {
	c := b.say.CaptionOf(place, false)
	if !c.IsCount && c.Tone != narration.Quiet {
		return c
	}
	return narration.Caption{}
}

// seatsArea returns the preferred area for the seats of a card. It is below the card, except at the
// bottom of the ring.
func (l *layout) seatsArea(card rect) rect {
	offset := card.hh + (seatsGap+seatsHeight/2)*l.spread
	if card.top() > l.cy {
		offset = -offset
	}
	return rect{card.x, card.y + offset, card.hw, seatsHeight / 2 * l.spread}
}

// seatsAtCard returns a free area below or above a card, or the zero rect if there is none.
func (b *pen) seatsAtCard(place int) rect {
	p, s := b.p, &b.p.servers[place].seats
	text := max(seatsText, b.width(s.Caption.Detail, theme.TextSmall, false))
	card := p.places[place].box
	preferred, hasReason := p.lay.seatsArea(card), b.reasonOf(place).Text != ""
	halfWidth := max(card.hw, (b.seatsWidth(s.Of)+text+seatsPadding+0.1)/2)
	for _, y := range [...]float32{preferred.y, 2*card.y - preferred.y} {
		for try := range 5 {
			r := rect{card.x + alternate(try)*0.25*card.hw, y, halfWidth, preferred.hh}
			r.x = r.inside(p.lay.bounds()).x
			needed := r
			if y > card.y && hasReason { // the reason hangs below the seats
				needed = rectAt(r.left(), r.top(), 2*r.hw, 2*r.hh+causeLine+4)
			}
			if b.freeForSeats(needed) {
				return r
			}
		}
	}
	return rect{}
}

// freeForSeats reports whether an area is on the stage and covers nothing. The cards and the notice
// about a rule are drawn later, so they have not reserved their areas yet.
func (b *pen) freeForSeats(r rect) bool {
	p := b.p
	return r.inside(p.lay.bounds()) == r && b.vacant(r) && !r.touches(p.lay.rule) &&
		!slices.ContainsFunc(p.places, func(pl Place) bool { return pl.box.touches(r) }) &&
		!p.onPartition(r)
}

// seatsAtLane returns the line of a lane's caption, or the zero rect if the seats do not fit there.
// If the server has a reason (see reasonOf) that does not fit beside the seats, that reason
// replaces their text.
func (b *pen) seatsAtLane(place int) rect {
	pl, s := &b.p.places[place], &b.p.servers[place].seats
	height := min(b.tabHeight(place)-1, 28)
	if height < causeLine-0.1 || b.v.Spotlight.HasValues(pl.ID) {
		return rect{}
	}
	width := min(2*pl.box.hw, b.seatsWidth(s.Of)+270)
	if len(b.p.scars) > 0 { // leave room for the handle of the partition
		width = min(width, 2*pl.box.hw-14)
	}
	r := rectAt(pl.box.right()-width, pl.box.bottom()+1, width, height)
	reason := b.reasonOf(place)
	if reason.Text == "" || b.hasRoomBesideSeats(pl.box, r) {
		return r
	}
	text, _ := b.fit(b.seatsTextWidth(r, s.Of), theme.TextSmall, true, reason.Text, reason.Brief)
	if text == "" {
		return rect{}
	}
	s.Caption = narration.Caption{Text: text}
	return r
}

// hasRoomBesideSeats reports whether a caption fits into the same line as the seats of a lane.
func (b *pen) hasRoomBesideSeats(lane, seats rect) bool {
	return seats.left()-lane.left() >= 280
}

// seatPitch returns the distance between the centres of two seats.
func (b *pen) seatPitch() float32 {
	if b.p.lay.narrowTracks() {
		return 22
	}
	return 24.5
}

// seatsWidth returns the width of a row of seats, including the padding on both sides.
func (b *pen) seatsWidth(count int) float32 {
	return float32(count)*b.seatPitch() + spareGap + 10
}

// seatsTextWidth returns the width that a row of seats leaves for text in its strip.
func (b *pen) seatsTextWidth(strip rect, count int) float32 {
	return 2*strip.hw - b.seatsWidth(count) - seatsPadding
}

// seat returns the area of seat i. Under a lane, the seats are at the end where messages arrive.
func (b *pen) seat(s *seatsView, i int) rect {
	pitch, left := b.seatPitch(), s.area.left()
	if b.p.lay.style == lanes {
		left = s.area.right() - b.seatsWidth(s.Of)
	}
	x := left + 5 + pitch*(float32(i)+0.5)
	if i >= s.Needs {
		x += spareGap
	}
	half := pitch/2 - 0.6
	return rect{x, s.area.y, half, min(half, s.area.hh-1.5)}
}
