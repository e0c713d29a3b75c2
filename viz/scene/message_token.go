package scene

// A token is a vote or an acknowledgement in flight, with the name of its sender. It stops in front
// of its receiver's seats, and takes a seat only once it has been delivered.

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/theme"
)

// tokenRadius is half the size of a token, in units.
const tokenRadius = 12

// token is a token that is drawn in this frame.
type token struct {
	flight *trace.Flight
	area   rect
	length float32 // of its link
}

// isToken reports whether a message is drawn as a token. In a small or busy picture, votes and
// acknowledgements are icons without a name.
func (b *pen) isToken(f *trace.Flight) bool {
	if !b.say.Slow || b.flights > maxMovingCells || !b.p.allowsSeats() || b.waits(f) {
		return false
	}
	kind := b.markOf(f)
	return kind == markVote || kind == markAcknowledgement
}

// tokenEnd returns the fraction of a link at which a token meets its receiver's card or seats.
func (b *pen) tokenEnd(link *course, to int) float32 {
	card, seats := b.p.places[to].box, b.p.servers[to].seats.area
	end := link.length
	if b.p.lay.narrowTracks() { // tokens share one track, so those from farther away stop sooner
		lanesPassed := link.length/b.p.lay.dy - 1
		end -= (2*lanesPassed + 1) * tokenRadius
	}
	for b.p.lay.style == cards && end > 0 {
		x, y := link.at(end)
		if r := (rect{x: x, y: y}).grown(tokenRadius); !r.touches(card) && !r.touches(seats) {
			break
		}
		end -= 3
	}
	return max(end, 0) / link.length
}

// tokenCorner returns the corner radius of a round vote or a square acknowledgement.
func tokenCorner(r rect, isVote bool) float32 {
	if isVote {
		return r.hh
	}
	return 0.4 * r.hh
}

// drawToken draws a vote or an acknowledgement. If sender is 0, a dot takes the place of the name,
// because an empty square would look like an entry that is not saved.
func (b *pen) drawToken(kind mark, r rect, sender raft.NodeID, ink theme.Color) {
	corner := tokenCorner(r, kind == markVote)
	b.fillRect(r, corner, b.t.Card)
	b.outlineRect(r, corner, 2, ink)
	if sender == 0 {
		b.disc(r.x, r.y, 0.35*r.hh, b.t.Ink)
	} else {
		b.writeName(r, sender, b.t.Ink)
	}
}

// writeName writes a server's name into a token.
func (b *pen) writeName(r rect, id raft.NodeID, ink theme.Color) {
	name, size := b.fitName(id, 2*r.hw-2, theme.TextSmall)
	b.bold(r.x, r.y, size, Centred, ink, name)
}

// labelToken writes what a token says beside it. Only the token with the longest link has words.
func (b *pen) labelToken() {
	t := b.p.traffic.labelled
	if t.flight == nil || b.hides(HideLabels) || b.say.Harmed {
		return
	}
	m := &t.flight.Message
	text, _ := b.say.MessageText(m, false)
	half := b.width(text, theme.TextSmall, true)/2 + 3
	allowed := func(r rect) bool { return b.p.clearFor(r) && !r.touches(t.area) }
	// During playback, a search for space would make the label jump.
	maxShift := 30 * b.p.traffic.rest
	for _, side := range [...]float32{1, -1} {
		r := rect{t.area.x + side*(t.area.hw+half+2), t.area.y, half, 8}
		if r, ok := b.placeLabel(r, maxShift, allowed); ok {
			b.reserve(r)
			b.fillRect(r, 5, b.t.Stage)
			b.bold(r.x, r.y, theme.TextSmall, Centred, b.t.Ink, text)
			return
		}
	}
}
