// Package face makes labels from the Go fonts, which come as packages: for tests, for pictures in
// files and for the desktop window. The page makes its labels itself, in its own font, and does not
// link this package.
package face

import (
	"image"
	"image/draw"

	"golang.org/x/image/font/gofont/gobold"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/vector"

	batch "github.com/raftarium/raftarium/viz/draw"
)

// Labels makes labels from Go Regular and Go Bold. What the fonts lack is left out.
type Labels struct{ regular, bold *font }

// New reads the two fonts.
func New() (*Labels, error) {
	regular, err := parse("Go Regular", goregular.TTF)
	if err != nil {
		return nil, err
	}
	bold, err := parse("Go Bold", gobold.TTF)
	if err != nil {
		return nil, err
	}
	return &Labels{regular, bold}, nil
}

// Label implements draw.Labels.
func (l *Labels) Label(text string, size int, bold bool) (w, h int, alpha []byte) {
	f := l.regular
	if bold {
		f = l.bold
	}
	scale := float32(size) / float32(f.unitsPerEm)
	width := float32(2)
	for _, r := range text {
		width += float32(f.advance(f.glyph(r))) * scale
	}
	w, h = int(width+0.999), batch.Height(size)
	pen, base := float32(1), float32(batch.Baseline(size))
	ras := vector.NewRasterizer(w, h)
	for _, r := range text {
		g := f.glyph(r)
		f.outline(ras, g, pen, base, scale)
		pen += float32(f.advance(g)) * scale
	}
	mask := image.NewAlpha(image.Rect(0, 0, w, h))
	ras.DrawOp = draw.Src
	ras.Draw(mask, mask.Rect, image.Opaque, image.Point{})
	return w, h, mask.Pix
}

// Measure implements draw.Measurer.
func (l *Labels) Measure(text string, bold bool) (width float32) {
	f := l.regular
	if bold {
		f = l.bold
	}
	for _, r := range text {
		width += float32(f.advance(f.glyph(r)))
	}
	return width / float32(f.unitsPerEm)
}
