package draw

// Vertex is laid out field for field like ebiten.Vertex, so that a batch is handed over as it is.
type Vertex struct {
	DstX, DstY float32 // device pixels
	// SrcX and SrcY are pixels of the atlas; where there is no glyph, half the sides of a rectangle
	// in the middle of what is round.
	SrcX, SrcY float32
	// The colour is premultiplied with its alpha.
	ColorR, ColorG, ColorB, ColorA float32
	// OffX and OffY lead here from the centre, in device pixels; Outer is a radius. Inner is the
	// inner radius, or one of the modes. For a glyph, OffX and OffY shift it by part of a pixel.
	OffX, OffY, Outer, Inner float32
}

// The modes of a vertex, in place of an inner radius.
const (
	modePlain float32 = -1 // the colour
	modeGlyph float32 = -2 // the colour where the atlas has coverage
)

// coverage is the formula of the shader, for the software painter: how much of a pixel is covered.
func coverage(ox, oy, sx, sy, outer, inner, atlas float32) float32 {
	d := length(max(abs(ox)-sx, 0), max(abs(oy)-sy, 0))
	switch {
	case inner < -1.5:
		return atlas
	case inner < -0.5:
		return 1
	}
	a := clamp(outer - d + 0.5)
	if inner > 0 {
		a *= clamp(d - inner + 0.5)
	}
	return a
}

func abs(a float32) float32 { return max(a, -a) }
