// Package qrcode draws QR codes of addresses, so that a phone need not type them.
package qrcode

import (
	"fmt"
	"strings"

	"rsc.io/qr"
)

// MaxText is the most bytes that a code holds here. Codes of longer texts are hard to read from the
// last row.
const MaxText = 400

// quiet is the width of the empty border, which readers need, in modules.
const quiet = 4

// SVG returns the code of a text as a picture of any size.
func SVG(text string) (string, error) {
	c, err := encode(text)
	if err != nil {
		return "", err
	}
	var b strings.Builder
	size := c.Size + 2*quiet
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" `+
		`shape-rendering="crispEdges"><path fill="#fff" d="M0 0h%[1]dv%[2]dH0z"/><path d="`, size,
		size)
	for y := range c.Size {
		for x := 0; x < c.Size; x++ {
			from := x
			for c.Black(x, y) {
				x++
			}
			if x > from {
				fmt.Fprintf(&b, "M%d %dh%dv1h-%[3]dz", from+quiet, y+quiet, x-from)
			}
		}
	}
	return b.String() + `"/></svg>`, nil
}

// Text returns the code for a terminal, two rows of modules in a line. It is dark on light on every
// terminal, because the colours are set.
func Text(text string) (string, error) {
	c, err := encode(text)
	if err != nil {
		return "", err
	}
	var b strings.Builder
	for y := -2; y < c.Size+2; y += 2 {
		b.WriteString("\x1b[30;107m")
		for x := -2; x < c.Size+2; x++ {
			b.WriteString([]string{" ", "▀", "▄", "█"}[bit(c, x, y)+2*bit(c, x, y+1)])
		}
		b.WriteString("\x1b[0m\n")
	}
	return b.String(), nil
}

func bit(c *qr.Code, x, y int) int {
	if c.Black(x, y) {
		return 1
	}
	return 0
}

func encode(text string) (*qr.Code, error) {
	if text == "" || len(text) > MaxText {
		return nil, fmt.Errorf("a QR code holds 1 to %d bytes here, not %d", MaxText, len(text))
	}
	return qr.Encode(text, qr.M)
}
