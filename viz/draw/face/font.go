package face

import (
	"fmt"

	xfont "golang.org/x/image/font"
	"golang.org/x/image/font/sfnt"
	"golang.org/x/image/math/fixed"
	"golang.org/x/image/vector"
)

// font reads glyphs in font units, so that nothing is rounded to a pixel size. A glyph that cannot
// be read is empty and has no width.
type font struct {
	file       *sfnt.Font
	unitsPerEm fixed.Int26_6 // at this size, sfnt returns font units
}

func parse(name string, ttf []byte) (*font, error) {
	file, err := sfnt.Parse(ttf)
	if err != nil {
		return nil, fmt.Errorf("read the font %s: %w", name, err)
	}
	return &font{file, fixed.Int26_6(file.UnitsPerEm())}, nil
}

// glyph returns a character's glyph, or 0, the placeholder, if the font has none.
func (f *font) glyph(r rune) sfnt.GlyphIndex {
	g, _ := f.file.GlyphIndex(nil, r)
	return g
}

// advance returns a glyph's width in font units.
func (f *font) advance(g sfnt.GlyphIndex) int {
	width, _ := f.file.GlyphAdvance(nil, g, f.unitsPerEm, xfont.HintingNone)
	return int(width)
}

// outline adds a glyph's contours to ras, with the glyph's origin at (x, y).
func (f *font) outline(ras *vector.Rasterizer, g sfnt.GlyphIndex, x, y, scale float32) {
	at := func(p fixed.Point26_6) (float32, float32) {
		return x + float32(p.X)*scale, y + float32(p.Y)*scale
	}
	segments, _ := f.file.LoadGlyph(nil, g, f.unitsPerEm, nil)
	for _, s := range segments {
		switch s.Op { // TrueType has no cubic curves
		case sfnt.SegmentOpMoveTo:
			ras.MoveTo(at(s.Args[0]))
		case sfnt.SegmentOpLineTo:
			ras.LineTo(at(s.Args[0]))
		case sfnt.SegmentOpQuadTo:
			cx, cy := at(s.Args[0])
			ex, ey := at(s.Args[1])
			ras.QuadTo(cx, cy, ex, ey)
		}
	}
}
