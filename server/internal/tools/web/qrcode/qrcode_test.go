package qrcode

import (
	"encoding/xml"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"rsc.io/qr"
)

const address = "http://192.168.1.20:8080/?follow=class"

// The SVG and the terminal rendering must both match the encoder's output exactly.
func TestDrawingsHaveTheModulesOfTheCode(t *testing.T) {
	c, err := qr.Encode(address, qr.M)
	if err != nil {
		t.Fatal(err)
	}
	svg, err := SVG(address)
	if err != nil || xml.Unmarshal([]byte(svg), new(struct{})) != nil {
		t.Fatalf("%v in %s", err, svg)
	}
	drawn := map[[2]int]bool{}
	for _, m := range regexp.MustCompile(`M(\d+) (\d+)h(\d+)v1h`).FindAllStringSubmatch(svg, -1) {
		x, _ := strconv.Atoi(m[1])
		y, _ := strconv.Atoi(m[2])
		n, _ := strconv.Atoi(m[3])
		for k := range n {
			drawn[[2]int{x + k - quietZone, y - quietZone}] = true
		}
	}
	text, err := Text(address)
	if err != nil {
		t.Fatal(err)
	}
	text = regexp.MustCompile("\x1b\\[[0-9;]*m").ReplaceAllString(text, "")
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	for y := range c.Size {
		row := []rune(lines[(y+2)/2])
		for x := range c.Size {
			black := c.Black(x, y)
			if drawn[[2]int{x, y}] != black {
				t.Fatalf("the picture has %v, %v wrong", x, y)
			}
			if sign := row[x+2]; strings.ContainsRune([]string{"▀█", "▄█"}[y%2], sign) != black {
				t.Fatalf("the text has %v, %v wrong: %c", x, y, sign)
			}
		}
	}
}

func TestLongTextsAreRefused(t *testing.T) {
	for _, text := range []string{"", strings.Repeat("x", MaxText+1)} {
		if _, err := SVG(text); err == nil {
			t.Errorf("%d bytes are taken", len(text))
		}
	}
}
