package draw

import "image"

// Labels makes the coverage of short strings: w*h bytes, row by row, 0 for nothing and 255 for all.
// size is the font's size in device pixels. The box is Height(size) high, its baseline is at
// Baseline(size), and a pixel of air is on the left and on the right. Figures should all have the
// same width. A label that cannot be made has w or h 0.
type Labels interface {
	Label(text string, size int, bold bool) (w, h int, alpha []byte)
}

// Measurer is implemented by Labels that can measure a text without drawing it.
type Measurer interface {
	// Measure returns the width of the label for a text at font size 1.
	Measure(text string, bold bool) float32
}

// Height is how high the box of a label of a font size is.
func Height(size int) int { return (size*7 + 4) / 5 }

// Baseline is how far below the top of its box the baseline of a label is.
func Baseline(size int) int { return (size*21 + 10) / 20 }

// The side of the atlas, and how wide a label may be.
const (
	AtlasSize = 2048
	maxWidth  = AtlasSize - 1
)

// Atlas holds the coverage of whole short strings on one page, packed in shelves.
type Atlas struct {
	Dirty []image.Rectangle // the texels of the labels added since the caller last emptied it
	Full  bool              // something found no room

	alpha   []byte // AtlasSize bytes for each row that is in use
	labels  Labels
	places  map[label]place
	widths  map[label]float32
	shelves []shelf
	bottom  int
}

type label struct {
	text string
	size int
	bold bool
}

type place struct{ x, y, w, h int }

type shelf struct{ y, h, x int }

// NewAtlas makes an empty atlas.
func NewAtlas(labels Labels) *Atlas {
	return &Atlas{labels: labels, places: map[label]place{}, widths: map[label]float32{}}
}

// Clear throws all labels away; they are made anew when they are needed. It is due when the font
// or the scale of the screen has changed.
func (a *Atlas) Clear() {
	clear(a.places)
	clear(a.widths)
	a.shelves, a.bottom, a.Full = a.shelves[:0], 0, false
	a.alpha, a.Dirty = a.alpha[:0], a.Dirty[:0]
}

// Texel returns the coverage of a pixel and its left, upper and upper left neighbours. With these
// in the four channels of a texture, the shader needs one read to interpolate between pixels.
func (a *Atlas) Texel(x, y int) [4]byte {
	i := y*AtlasSize + x // the last column is empty, so it serves as the neighbour of the first
	return [4]byte{a.at(i), a.at(i - 1), a.at(i - AtlasSize), a.at(i - AtlasSize - 1)}
}

func (a *Atlas) at(i int) byte {
	if i < 0 || i >= len(a.alpha) {
		return 0
	}
	return a.alpha[i]
}

// maxWidths limits the number of cached text widths.
const maxWidths = 8192

// Measure returns a function for scene.View.Measure that caches its results until Clear. It returns
// nil if the atlas's Labels is not a Measurer.
func (a *Atlas) Measure() func(text string, bold bool) float32 {
	m, ok := a.labels.(Measurer)
	if !ok {
		return nil
	}
	return func(text string, bold bool) float32 {
		key := label{text: text, bold: bold}
		w, ok := a.widths[key]
		if !ok {
			if len(a.widths) >= maxWidths {
				clear(a.widths)
			}
			w = m.Measure(text, bold)
			a.widths[key] = w
		}
		return w
	}
}

func (a *Atlas) find(text string, size int, bold bool) (place, bool) {
	key := label{text, size, bold}
	e, ok := a.places[key]
	if ok {
		return e, true
	}
	if text == "" || size <= 0 || size > 200 {
		return place{}, false
	}
	w, h, alpha := a.labels.Label(text, size, bold)
	if w <= 0 || h <= 0 || w > maxWidth || h > AtlasSize/2 || len(alpha) < w*h {
		a.places[key] = place{}
		return place{}, true
	}
	if e, ok = a.room(w, h); !ok {
		a.Full = true
		return place{}, false
	}
	for row := range h {
		copy(a.alpha[(e.y+row)*AtlasSize+e.x:][:w], alpha[row*w:][:w])
	}
	a.places[key] = e
	a.Dirty = append(a.Dirty, image.Rect(e.x, e.y, e.x+w+1, e.y+h+1))
	return e, true
}

// room finds a place with a pixel of air around it, on the first shelf that is high enough and not
// much too high.
func (a *Atlas) room(w, h int) (place, bool) {
	for i := range a.shelves {
		s := &a.shelves[i]
		if h <= s.h && s.h <= h+h/4+2 && s.x+w+1 <= AtlasSize {
			e := place{s.x, s.y, w, h}
			s.x += w + 1
			return e, true
		}
	}
	if a.bottom+h+1 > AtlasSize {
		return place{}, false
	}
	a.shelves = append(a.shelves, shelf{y: a.bottom, h: h, x: w + 1})
	e := place{0, a.bottom, w, h}
	a.bottom += h + 1
	a.alpha = append(a.alpha, make([]byte, (h+1)*AtlasSize)...)
	return e, true
}
