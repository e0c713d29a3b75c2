package draw

import (
	"image/color"
	"math"
	"slices"

	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/theme"
)

// Batch is a picture as triangles. It keeps its memory from frame to frame.
type Batch struct {
	Vertices []Vertex
	Indices  []uint32
	Atlas    *Atlas
	// Ground fills the whole image before the triangles are drawn. It is zero if there is no stage.
	Ground color.RGBA

	r, g, b, a float32 // the colour of what is being added, premultiplied
	pic        *scene.Picture
}

// NewBatch makes an empty batch whose texts are made by labels.
func NewBatch(labels Labels) *Batch { return &Batch{Atlas: NewAtlas(labels)} }

// Set makes the batch that of a picture. Texts that are new are drawn into the atlas; if it is full
// it is emptied once, and what then still has no room is left out.
func (b *Batch) Set(p *scene.Picture) {
	full := b.Atlas.Full
	b.fill(p)
	if b.Atlas.Full && !full {
		b.Atlas.Clear()
		b.fill(p)
	}
}

func (b *Batch) fill(p *scene.Picture) {
	b.Vertices, b.Indices, b.pic = b.Vertices[:0], b.Indices[:0], p
	b.Ground = color.RGBA{}
	for i := range p.Shapes {
		b.add(&p.Shapes[i])
	}
	b.pic = nil
}

func (b *Batch) add(s *scene.Shape) {
	b.color(s.Color)
	switch s.Kind {
	case scene.Stage:
		b.Ground = color.RGBA{R: s.Color.R, G: s.Color.G, B: s.Color.B, A: 255}
	case scene.Disc:
		b.disc(s.X, s.Y, s.R, s.W)
	case scene.Arc:
		b.arcs(s)
	case scene.Line:
		b.segment(s)
	case scene.Path:
		b.path(s)
	case scene.Box:
		b.box(s)
	case scene.Poly:
		b.poly(s)
	case scene.Text:
		b.text(s)
	}
}

func (b *Batch) color(c theme.Color) {
	b.a = float32(c.A) / 255
	b.r, b.g, b.b = float32(c.R)/255*b.a, float32(c.G)/255*b.a, float32(c.B)/255*b.a
}

// corner is a vertex without its colour.
type corner struct{ x, y, ox, oy float32 }

// room adds n vertices, at most 1024, that are to be written.
func (b *Batch) room(n int) []Vertex {
	first := len(b.Vertices)
	if first+n > cap(b.Vertices) {
		b.Vertices = slices.Grow(b.Vertices, 1024)
	}
	b.Vertices = b.Vertices[:first+n]
	return b.Vertices[first:]
}

// vertex adds one in place: it is what most of a frame's time goes to.
func (b *Batch) vertex(c corner, outer, inner, alpha float32) {
	v := &b.room(1)[0]
	v.DstX, v.DstY, v.SrcX, v.SrcY = c.x, c.y, 0, 0
	v.ColorR, v.ColorG, v.ColorB, v.ColorA = b.r*alpha, b.g*alpha, b.b*alpha, b.a*alpha
	v.OffX, v.OffY, v.Outer, v.Inner = c.ox, c.oy, outer, inner
}

// quad adds the four corners of a quadrilateral, in order around it.
func (b *Batch) quad(p, q, r, s corner, outer, inner float32) {
	b.fade(p, q, r, s, outer, inner, 1, 1)
}

// fade is a quad whose first and last corner have another alpha than the two between.
func (b *Batch) fade(p, q, r, s corner, outer, inner, from, to float32) {
	b.square4()
	b.vertex(p, outer, inner, from)
	b.vertex(q, outer, inner, to)
	b.vertex(r, outer, inner, to)
	b.vertex(s, outer, inner, from)
}

// square4 adds the indices of the four vertices that come next.
func (b *Batch) square4() {
	n := uint32(len(b.Vertices))
	b.Indices = append(b.Indices, n, n+1, n+2, n, n+2, n+3)
}

// straight is what round shapes are round about: a rectangle, half as wide as x and half as high
// as y, along the unit vector ux, uy. Of a disc it is a point, of a line with round ends the
// line.
type straight struct{ x, y, ux, uy float32 }

// near covers all that is no further than outer from a rectangle around x, y.
func (b *Batch) near(x, y float32, r straight, outer, inner float32) {
	w, h := r.x+outer+1, r.y+outer+1 // half of the edge's pixel lies outside
	v := Vertex{SrcX: r.x, SrcY: r.y, ColorR: b.r, ColorG: b.g, ColorB: b.b, ColorA: b.a,
		Outer: outer, Inner: inner}
	wx, wy, hx, hy := w*r.ux, w*r.uy, -h*r.uy, h*r.ux
	b.square4()
	vs := b.room(4)
	vs[0], vs[1], vs[2], vs[3] = v, v, v, v
	vs[0].DstX, vs[0].DstY, vs[0].OffX, vs[0].OffY = x-wx-hx, y-wy-hy, -w, -h
	vs[1].DstX, vs[1].DstY, vs[1].OffX, vs[1].OffY = x+wx-hx, y+wy-hy, w, -h
	vs[2].DstX, vs[2].DstY, vs[2].OffX, vs[2].OffY = x+wx+hx, y+wy+hy, w, h
	vs[3].DstX, vs[3].DstY, vs[3].OffX, vs[3].OffY = x-wx+hx, y-wy+hy, -w, h
}

func (b *Batch) disc(x, y, r, w float32) {
	inner := float32(0)
	if w > 0 {
		inner = max(r-w, 0.01)
	}
	b.near(x, y, straight{ux: 1}, r, inner)
}

// text puts a label from the atlas so that the middle of its figures is at Y.
func (b *Batch) text(s *scene.Shape) {
	e, ok := b.Atlas.find(s.Text, int(s.Size), s.Bold)
	if !ok || e.w == 0 {
		return
	}
	x := s.X
	switch s.Align {
	case scene.Centred:
		x -= float32(e.w) / 2
	case scene.ToRight:
		x -= float32(e.w)
	}
	x, shiftX := snapText(x, s.Moving)
	y, shiftY := snapText(s.Y+0.36*float32(s.Size)-float32(Baseline(int(s.Size))), s.Moving)
	w, h, u, v := float32(e.w+1), float32(e.h+1), float32(e.x), float32(e.y)
	b.square4()
	for _, c := range [...][2]float32{{0, 0}, {w, 0}, {w, h}, {0, h}} {
		b.Vertices = append(b.Vertices, Vertex{DstX: x + c[0], DstY: y + c[1], SrcX: u + c[0],
			SrcY: v + c[1], OffX: shiftX, OffY: shiftY, Inner: modeGlyph,
			ColorR: b.r, ColorG: b.g, ColorB: b.b, ColorA: b.a})
	}
}

// snapText splits a coordinate into whole pixels and a fraction. Text at rest has no fraction, so
// that it is crisp. Moving text keeps it, so that it does not jitter inside its box.
func snapText(at float32, moving bool) (whole, fraction float32) {
	if !moving {
		return float32(math.Round(float64(at))), 0
	}
	whole = float32(math.Floor(float64(at)))
	return whole, at - whole
}

func length(x, y float32) float32 { return float32(math.Sqrt(float64(x*x + y*y))) }

func clamp(a float32) float32 { return min(max(a, 0), 1) }
