package scene

import (
	"math"

	"github.com/raftarium/raftarium/viz/internal/narration"
)

// cardSize is one of the sizes of a server's card.
type cardSize struct {
	width, header, cell float32
	gap                 float32 // the minimum distance between two cards, in which messages travel
}

var cardSizes = [...]cardSize{{272, 44, 36, 56}, {272, 39, 32, 36}, {248, 42, 34, 44},
	{228, 39, 32, 40}, {204, 36, 30, 34}, {180, 34, 28, 26}, {156, 33, 28, 20}, {138, 32, 20, 14},
	{124, 30, 18, 3}}

const (
	comfortableCard = 180 // the automatic layout prefers lanes to narrower cards
	narrowCanvas    = 480 // the automatic layout prefers lanes on a narrower canvas
	footerLine      = 18  // the height of a line of values or facts in a card
	causeLine       = 16  // the height of a line of a cause
)

// padding returns the distance between a card's outline and its log.
func (c cardSize) padding() float32 { return float32(int(c.width / 28)) }

// headerHeight returns the height of the header. If logs are hidden, the header takes most of the
// space of the index line.
func (c cardSize) headerHeight(shows *contents) float32 {
	if shows.logs {
		return c.header
	}
	return c.header + 10
}

// height returns the height of a card with the given contents.
func (c cardSize) height(shows *contents) float32 {
	h := c.headerHeight(shows)
	if shows.logs || shows.values {
		h = c.header + indexLine + c.cell + c.padding() - 1
	}
	if shows.logs && shows.values {
		h += footerLine
	}
	if shows.facts {
		h += footerLine
	}
	return h
}

// asCards arranges the largest cards that fit on a ring. It returns false if they would be narrower
// than minWidth.
func (p *Picture) asCards(minWidth float32) bool {
	p.orderServers(true)
	for _, size := range cardSizes {
		if len(p.places) > maxDetailed || size.width < minWidth {
			break
		}
		// A squarer ring uses the corners of the canvas, and so has room for larger cards.
		for _, squareness := range [...]float32{0, 0.5, 1} {
			if p.placeCards(size, squareness) {
				return true
			}
		}
	}
	return false
}

// ringPoint returns the position of server i of n on a ring, clockwise from the top. The ring is
// stretched so that both coordinates range from -1 to 1.
func ringPoint(i, n int, squareness float32) (x, y float32) {
	if n <= 2 {
		return float32(2*i - n + 1), 0
	}
	step := 2 * math.Pi / float32(n)
	sin, cos := sincos(step * float32(i))
	widest, _ := sincos(step * float32((n+2)/4))
	_, lowest := sincos(step * float32(n/2))
	x, y = sin/widest, 2*(1-cos)/(1-lowest)-1
	evenY := 2*float32(min(i, n-i))/float32(n/2) - 1
	return mix(x, x*(2-abs(x)), squareness), mix(y, evenY, squareness)
}

// placeCards arranges cards of one size, and reports whether they are far enough apart.
func (p *Picture) placeCards(size cardSize, squareness float32) bool {
	l, n := &p.lay, len(p.places)
	x, y, w, h := l.room()
	height := size.height(&l.shows)
	margin := clamp(w/45, 6, 24)
	cause := float32(causeLine + 4)
	if (h > 4.6*height && n <= 5) || (h > 3.4*height && n <= narration.FewServers) {
		cause += causeLine
	}

	top := clamp(h/36, 10, 20)
	rx, ry := (w-size.width)/2-margin, (h-height-cause-top-3)/2
	crowded := n > narration.FewServers && size.width > max(w/3.4, 228) // links would be too short
	if rx < 0 || ry < 0 || crowded {
		return false
	}

	rx = min(rx, size.width*(0.4+0.24*float32(max(n, 3))))
	ry = min(ry, max(1.05*rx, 2*height))
	l.style, l.causeHeight = cards, cause*l.spread
	cx, cy := x+w/2, y+(h+top-cause-3)/2
	l.cx, l.cy = cx*l.spread, cy*l.spread

	header := size.headerHeight(&l.shows)
	pad, radius := size.padding(), min(0.44*header, 21)
	for i := range p.places {
		pl := &p.places[i]
		px, py := ringPoint(l.row[i], n, squareness)
		left := float32(int(cx + px*rx - size.width/2))
		top := float32(int(cy + py*ry - height/2))
		pl.box = rectAt(left, top, size.width, height).scaled(l.spread)
		pl.header = rectAt(left, top, size.width, header).scaled(l.spread)
		pl.badge = rect{left + pad + radius, top + header/2 + 0.5, radius, radius}.scaled(l.spread)
		pl.log = rectAt(left+pad, top+size.header+indexLine, size.width-2*pad,
			size.cell).scaled(l.spread)
		pl.X, pl.Y, pl.R = pl.box.x, pl.box.y, pl.box.hh

		for _, other := range p.places[:i] {
			if pl.box.grown(size.gap * l.spread).touches(other.box) {
				return false
			}
		}
	}
	return true
}
