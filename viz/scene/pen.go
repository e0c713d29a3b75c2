package scene

import (
	"math"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// pen draws the shapes of one frame. Lengths are in units; see the package comment.
//
// What draws one shape is called from hundreds of places. It is not copied into them: that would
// make the stage 20 kB heavier and no frame faster.
type pen struct {
	p   *Picture
	say *narration.Narrator
	s   *trace.State
	v   *View
	t   *theme.Theme

	spot  int32 // what the next shapes show
	layer layer // of the next shapes

	firstLabel int // the index in Picture.taken of the first area that a label has reserved

	flights   int  // to be shown
	continues bool // this frame follows the last one, so changes are animated

	elapsed raft.Time // wall time since the last frame
	// The fraction of the remaining distance that a transition covers in this frame.
	step float32

	marks, focusedMarks markSet // those drawn so far; those on the server that has the focus
	wordlessMarks       markSet // see markWithoutWords
	focused             bool    // the server that has the focus is being drawn
}

func (b *pen) put(s Shape) {
	s.Spot = b.spot
	b.p.drafts = append(b.p.drafts, draft{Shape: s, layer: b.layer})
}

// shows begins something that can be hit; what is drawn until done belongs to it.
//
//go:noinline
func (b *pen) shows(t Target, x, y, r float32) {
	b.p.Spots = append(b.p.Spots, Spot{Target: t, X: x, Y: y, X2: x, Y2: y, R: r})
	b.spot = int32(len(b.p.Spots) - 1)
}

// showsArea is like shows, for a rectangle.
func (b *pen) showsArea(t Target, r rect) {
	corner := min(r.hw, r.hh, theme.RadiusLarge)
	b.shows(t, r.x, r.y, corner)
	b.p.Spots[b.spot].HW, b.p.Spots[b.spot].HH = r.hw-corner, r.hh-corner
}

func (b *pen) done() { b.spot = -1 }

//go:noinline
func (b *pen) disc(x, y, r float32, c theme.Color) {
	b.put(Shape{Kind: Disc, X: x, Y: y, R: r, Color: c})
}

// ring draws a circle whose stroke's outer edge has radius r.
//
//go:noinline
func (b *pen) ring(x, y, r, w float32, c theme.Color) {
	b.put(Shape{Kind: Disc, X: x, Y: y, R: r, W: w, Color: c})
}

//go:noinline
func (b *pen) line(x, y, x2, y2, w float32, c theme.Color) {
	b.put(Shape{Kind: Line, X: x, Y: y, X2: x2, Y2: y2, W: w, Color: c})
}

//go:noinline
func (b *pen) stroke(x, y, x2, y2, w float32, c theme.Color) {
	b.put(Shape{Kind: Line, X: x, Y: y, X2: x2, Y2: y2, W: w, Color: c, Round: true})
}

// trail is a line that begins transparent.
//
//go:noinline
func (b *pen) trail(x, y, x2, y2, w float32, c theme.Color) {
	b.put(Shape{Kind: Line, X: x, Y: y, X2: x2, Y2: y2, W: w, Color: c, Fade: true})
}

// box fills, or with a width outlines, a box around x, y, half hw by hh.
//
//go:noinline
func (b *pen) box(x, y, hw, hh, r, w float32, c theme.Color) {
	b.put(Shape{Kind: Box, X: x, Y: y, X2: hw, Y2: hh, R: r, W: w, Color: c})
}

func (b *pen) fillRect(r rect, corner float32, c theme.Color) { b.outlineRect(r, corner, 0, c) }

//go:noinline
func (b *pen) outlineRect(r rect, corner, width float32, c theme.Color) {
	if r.hw > 0 && r.hh > 0 {
		b.box(r.x, r.y, r.hw, r.hh, corner, width, c)
	}
}

// text writes a string in a font size, with the names and numbers of View.Labels.
//
//go:noinline
func (b *pen) text(x, y, size float32, align Align, c theme.Color, s string) {
	b.literalText(x, y, size, align, c, b.say.Relabel(s))
}

// literalText is like text, for a string that already has those names and numbers.
func (b *pen) literalText(x, y, size float32, align Align, c theme.Color, s string) {
	if s != "" {
		b.put(Shape{Kind: Text, X: x, Y: y, Align: align, Color: c, Text: s})
		b.p.drafts[len(b.p.drafts)-1].fontSize = size
	}
}

func (b *pen) bold(x, y, size float32, align Align, c theme.Color, s string) {
	if b.text(x, y, size, align, c, s); s != "" {
		b.p.drafts[len(b.p.drafts)-1].Bold = true
	}
}

// begin and end make a polygon or a path of the points that at adds between them.
func (b *pen) begin() int32 { return int32(len(b.p.Points)) }

func (b *pen) at(x, y float32) { b.p.Points = append(b.p.Points, Point{x, y}) }

//go:noinline
func (b *pen) end(first int32, s Shape) {
	s.First, s.Count = first, int32(len(b.p.Points))-first
	b.put(s)
}

// turned adds points given around the origin, turned by the unit vector c, s and moved to x, y.
func (b *pen) turned(x, y, c, s float32, pts ...Point) {
	for _, q := range pts {
		b.at(x+q.X*c-q.Y*s, y+q.X*s+q.Y*c)
	}
}

// tick draws a check mark that fits a circle of radius r.
func (b *pen) tick(x, y, r, w float32, c theme.Color) {
	f := b.begin()
	b.at(x-r*0.62, y+r*0.05)
	b.at(x-r*0.15, y+r*0.52)
	b.at(x+r*0.66, y-r*0.48)
	b.end(f, Shape{Kind: Path, W: w, Color: c, Round: true})
}

// cross draws two strokes that fit a circle of radius r.
func (b *pen) cross(x, y, r, w float32, c theme.Color) {
	d := r * 0.7071
	b.stroke(x-d, y-d, x+d, y+d, w, c)
	b.stroke(x-d, y+d, x+d, y-d, w, c)
}

func hypot(x, y float32) float32 { return float32(math.Sqrt(float64(x*x + y*y))) }

func sincos(a float32) (s, c float32) {
	fs, fc := math.Sincos(float64(a))
	return float32(fs), float32(fc)
}

// clamp compares by hand, here where it is called for every message of every frame: min and max of
// floating-point numbers are calls into the runtime in WebAssembly.
func clamp(x, lo, hi float32) float32 {
	if x < lo {
		return lo
	}
	if x > hi {
		return hi
	}
	return x
}
