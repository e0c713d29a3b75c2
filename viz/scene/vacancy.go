package scene

import (
	"slices"

	"github.com/raftarium/raftarium/viz/theme"
)

// This file finds space for texts that have no fixed position. Everything that must stay visible
// reserves its area when it is drawn.

// reserve keeps later texts out of an area.
func (b *pen) reserve(r rect) { b.p.taken = append(b.p.taken, r) }

// vacant reports whether an area overlaps nothing that is reserved.
func (b *pen) vacant(r rect) bool {
	if slices.ContainsFunc(b.p.taken, r.touches) {
		return false
	}
	return !r.touches(b.p.lay.legend.grown(legendGap)) || b.p.lay.legend.hw == 0
}

// nearestVacant moves r by at most maxShift to a vacant position on the canvas. It returns false if
// it finds none.
func (b *pen) nearestVacant(r rect, maxShift float32) (rect, bool) {
	return b.nearestAllowed(r, maxShift, func(rect) bool { return true })
}

// nearestAllowed is like nearestVacant, but uses only positions that are allowed.
func (b *pen) nearestAllowed(r rect, maxShift float32, allowed func(rect) bool) (rect, bool) {
	const step = 5
	s := search{from: r, best: r, least: maxShift + 1}
	// Try rows at growing distances above and below.
	for row := 0; row < 160 && abs(alternate(row))*step < s.least; row++ {
		b.searchRow(&s, step*alternate(row), allowed)
	}
	return s.best, s.least <= maxShift
}

// search is the state of a search for the vacant area that is nearest to a preferred one.
type search struct {
	from, best rect
	least      float32 // the distance of best; only nearer areas are tried
}

// searchRow tries the areas at the distance dy below the preferred one, with shifts to both sides.
func (b *pen) searchRow(s *search, dy float32, allowed func(rect) bool) {
	r, bounds := s.from, b.p.lay.bounds()
	for col := 0; col < 60 && r.hw <= bounds.hw; col++ {
		dx := 10 * alternate(col)
		if hypot(dx, dy) >= s.least {
			return
		}
		at := rect{r.x + dx, r.y + dy, r.hw, r.hh}.inside(bounds)
		if b.vacant(at) && allowed(at) {
			s.best, s.least = at, hypot(dx, dy)
		}
	}
}

// alternate returns element i of the sequence 0, 1, -1, 2, -2, and so on.
func alternate(i int) float32 { return float32((i + 1) / 2 * (i%2*2 - 1)) }

// tag is like caption, but writes bold text on a filled box. If that does not fit, it tries a
// smaller one.
func (b *pen) tag(x, y, maxShift float32, fill, ink theme.Color, text string) bool {
	r, size, ok := b.placeTag(x, y, maxShift, text)
	if ok {
		b.reserve(r)
		b.fillRect(r, 5, fill)
		b.bold(r.x, r.y, size, Centred, ink, text)
	}
	return ok
}

// placeTag returns the area and the font size for a tag, or false if there is no space.
func (b *pen) placeTag(x, y, maxShift float32, text string) (rect, float32, bool) {
	for _, size := range [...]float32{14, theme.TextSmall} {
		r := rect{x, y, b.width(text, size, true)/2 + size/2, 2*size - 16}
		if r, ok := b.nearestVacant(r, maxShift); ok {
			return r, size, true
		}
	}
	return rect{}, 0, false
}

// fit returns the first non-empty text that fits into a width, and the largest
// font size up to size at which it does. It returns "" if none fits.
func (b *pen) fit(width, size float32, bold bool, texts ...string) (string, float32) {
	for _, text := range texts {
		if text == "" {
			continue
		}
		if largest := width / b.width(text, 1, bold); largest >= theme.TextSmall {
			return text, float32(int(clamp(largest, theme.TextSmall, max(size, theme.TextSmall))))
		}
	}
	return "", theme.TextSmall
}

// writeIn writes the first of the texts that fits into the middle of r.
func (b *pen) writeIn(r rect, size float32, c theme.Color, texts ...string) {
	if text, size := b.fit(2*r.hw-4, size, false, texts...); 2*r.hh >= minTextCell {
		b.text(r.x, r.y, size, Centred, c, text)
	}
}
