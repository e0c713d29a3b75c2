package scene

import "math"

// MostZoom is how much closer than the whole stage one can look.
const MostZoom = 8

// Lens is a closer look at a part of the stage. The zero Lens shows all of it.
type Lens struct {
	Zoom float32 // how much larger the stage is than what is seen of it; up to 1 is all of it
	X, Y float32 // what of it is at the top left, in device pixels of the larger stage
}

// At gives the lens that shows a stage of w by h at another zoom, with what is seen at x, y staying
// there as far as the stage's edges let it.
func (l Lens) At(zoom, x, y, w, h float32) Lens {
	from := max(l.Zoom, 1)
	zoom = min(max(zoom, 1), MostZoom)
	by := zoom / from
	return Lens{Zoom: zoom, X: (l.X+x)*by - x, Y: (l.Y+y)*by - y}.within(w, h)
}

// Pan gives the lens with everything moved by dx, dy on the screen.
func (l Lens) Pan(dx, dy, w, h float32) Lens {
	l.X, l.Y = l.X-dx, l.Y-dy
	return l.within(w, h)
}

func (l Lens) within(w, h float32) Lens {
	room := max(l.Zoom, 1) - 1
	l.X, l.Y = min(max(l.X, 0), room*w), min(max(l.Y, 0), room*h)
	return l
}

// spread returns by how much the lens stretches the layout, in units. The lens enlarges the stage
// by its zoom, but marks only by the square root of that, which makes room for more text.
func (l Lens) spread() float32 { return float32(math.Sqrt(max(float64(l.Zoom), 1))) }
