package scene

import "github.com/raftarium/raftarium/internal/text/verbatim"

// textWidth returns the drawn width of a text, in the same unit as the font size. The text may be
// drawn in another language; see View.Measure.
func (p *Picture) textWidth(s string, size float32, bold bool) float32 {
	if p.measure == nil {
		return EstimateWidth(s, size, bold)
	}
	return p.measure(s, bold) * size
}

func (b *pen) width(s string, size float32, bold bool) float32 {
	return b.p.textWidth(b.say.Relabel(s), size, bold)
}

// EstimateWidth estimates the width of s, in the same unit as the font size. It tends to
// overestimate.
func EstimateWidth(s string, size float32, bold bool) float32 {
	var w float32
	for _, r := range verbatim.Strip(s) {
		switch {
		case r == ' ' || r == 'i' || r == 'l' || r == '.' || r == ',' || r == '·' || r == ':':
			w += 0.31
		case r == 'm' || r == 'w' || r == 'M' || r == 'W':
			w += 0.88
		case r == 'f' || r == 't' || r == 'r' || r == 'j' || r == 'I':
			w += 0.40
		case r >= 'A' && r <= 'Z':
			w += 0.68
		case r > 0x2e80 || r == '…':
			w++
		default:
			w += 0.585
		}
	}
	if bold {
		w *= 1.13
	}
	return w * size
}
