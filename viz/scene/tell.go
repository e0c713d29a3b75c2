package scene

import (
	"strings"

	"github.com/raftarium/raftarium/viz/theme"
)

// Sizes of the caption that Tell adds, in CSS pixels.
const (
	captionMargin = 20
	captionLine   = 21 // line spacing
)

// Tell extends the picture with a caption at the bottom, which consists of a title and word-wrapped
// text. The next call of Build removes the caption.
func (p *Picture) Tell(t *theme.Theme, title, text string) {
	k, y := p.Scale, p.Height
	lines := wrapped(text, theme.TextBody, p.Width/k-2*captionMargin)
	height := (float32(len(lines)+1)*captionLine + 1.4*captionMargin) * k
	p.Height += height
	p.Shapes = append(p.Shapes, Shape{Kind: Box, X: p.Width / 2, Y: y + height/2, X2: p.Width / 2,
		Y2: height / 2, Color: t.Card, Spot: -1},
		Shape{Kind: Line, Y: y, X2: p.Width, Y2: y, W: k, Color: t.Hairline, Spot: -1})
	y += 0.7*captionMargin*k + captionLine*k/2
	say := func(x float32, s string, align Align, bold bool, c theme.Color) {
		p.Shapes = append(p.Shapes, Shape{Kind: Text, X: x, Y: y, Text: s, Align: align, Bold: bold,
			Size: int32(theme.TextBody * k), Color: c, Spot: -1})
	}
	say(captionMargin*k, title, FromLeft, true, t.Ink)
	say(p.Width-captionMargin*k, "raftarium", ToRight, false, t.Ink2)
	for _, line := range lines {
		y += captionLine * k
		say(captionMargin*k, line, FromLeft, false, t.Ink)
	}
}

// wrapped breaks text into lines of at most maxWidth at the given font size.
func wrapped(text string, size, maxWidth float32) (lines []string) {
	line := ""
	for word := range strings.FieldsSeq(text) {
		longer := strings.TrimSpace(line + " " + word)
		if line != "" && EstimateWidth(longer, size, false) > maxWidth {
			lines, longer = append(lines, line), word
		}
		line = longer
	}
	if line != "" {
		lines = append(lines, line)
	}
	return lines
}
