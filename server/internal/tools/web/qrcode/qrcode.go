// Package qrcode renders URLs as QR codes, so that they can be opened on a phone without typing.
package qrcode

import (
	"fmt"
	"strings"

	"rsc.io/qr"
)

// MaxText is the maximum length of the encoded text, in bytes. A longer text would produce a code
// too dense to scan from the back of a classroom.
const MaxText = 400

// quietZone is the width of the blank border that scanners need, in modules (QR code pixels).
const quietZone = 4

// SVG returns the QR code for text as an SVG image.
func SVG(text string) (string, error) {
	c, err := encode(text)
	if err != nil {
		return "", err
	}
	var b strings.Builder
	size := c.Size + 2*quietZone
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
				fmt.Fprintf(&b, "M%d %dh%dv1h-%[3]dz", from+quietZone, y+quietZone, x-from)
			}
		}
	}
	return b.String() + `"/></svg>`, nil
}

// Text returns the QR code for text as block characters for a terminal, with two rows of the code
// per line. It sets the colours explicitly, so that the code is dark on light in any colour scheme.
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
