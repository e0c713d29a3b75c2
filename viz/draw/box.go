package draw

import (
	"math"

	"github.com/raftarium/raftarium/viz/scene"
)

// minHollowArea is the smallest interior, in square CSS pixels, that is cut out of an outline.
// Without a GPU each pixel of a triangle costs time, even if it stays transparent.
const minHollowArea = 600

// box draws a rounded box or its outline. The corner radius is at least one pixel, and more than
// the width of the outline.
func (b *Batch) box(s *scene.Shape) {
	if s.Dash > 0 && s.W > 0 {
		b.dashedBox(s)
		return
	}
	outer, inner := min(max(s.R, 1, s.W+0.5), s.X2, s.Y2), float32(0)
	if s.W > 0 {
		inner = max(outer-s.W, 0.01)
	}
	r := straight{s.X2 - outer, s.Y2 - outer, s.DX, s.DY}
	if r.ux == 0 && r.uy == 0 {
		r.ux = 1
	}
	b.near(s.X, s.Y, r, outer, inner)

	// The interior's corners stay clear of the antialiased edge.
	reach := (inner - 0.5) * math.Sqrt2 / 2
	w, h := r.x+reach, r.y+reach
	if r.ux == 1 && reach >= 0 && 4*w*h >= minHollowArea*b.pic.Scale*b.pic.Scale {
		b.cutOut(s.X, s.Y, w, h)
	}
}

// cutOut removes a rectangle from the last quad, which must be upright and centred on x, y. w and h
// are half of the rectangle's sides.
func (b *Batch) cutOut(x, y, w, h float32) {
	first := uint32(len(b.Vertices)) - 4
	b.Indices = b.Indices[:len(b.Indices)-6]
	v := b.Vertices[first]
	for i, c := range [...][2]float32{{-w, -h}, {w, -h}, {w, h}, {-w, h}} {
		v.DstX, v.DstY = x+c[0], y+c[1]
		v.OffX, v.OffY = c[0], c[1]
		b.Vertices = append(b.Vertices, v)
		from, to := first+uint32(i), first+uint32(i+1)%4
		b.Indices = append(b.Indices, from, to, to+4, from, to+4, from+4)
	}
}
