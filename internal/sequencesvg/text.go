package sequencesvg

// This file measures, wraps and draws text.

import (
	"strings"
	"unicode/utf8"

	"github.com/raftarium/raftarium/viz/theme"
)

const lineHeight = 15

// run is a piece of translated text in one style.
type run struct {
	text         string
	bold, italic bool
	color        theme.Color
	events       []uint64 // what a click on it selects, or nil
}

type anchor uint8

const (
	anchorStart anchor = iota
	anchorMiddle
	anchorEnd
)

// textLine is one line of text. Its runs are separated by spaces.
type textLine struct {
	runs   []run
	width  int
	x, top int // x is the start, the middle or the end of the line, as anchor says
	anchor anchor
}

func (l *textLine) left() int { return l.x - l.width*int(l.anchor)/2 }

func (l *textLine) box() Box {
	texts := make([]string, len(l.runs))
	for i, r := range l.runs {
		texts[i] = r.text
	}
	return Box{l.left(), l.top, l.width, lineHeight, strings.Join(texts, " ")}
}

func (g *drawing) textWidth(text string, bold bool) int {
	return int(g.Measure(text, bold)*float32(g.fontSize)) + 1
}

// runsWidth returns the width of runs on a single line.
func (g *drawing) runsWidth(runs []run) (width int) {
	for i, r := range runs {
		if width += g.textWidth(r.text, r.bold); i > 0 {
			width += g.textWidth(" ", false)
		}
	}
	return width
}

// wrap breaks runs into lines of at most the given width. It prefers to break between two runs.
func (g *drawing) wrap(runs []run, width int) (lines []textLine) {
	space := g.textWidth(" ", false)
	for _, r := range runs {
		for rest := r.text; rest != ""; {
			r.text, rest = g.fit(rest, r.bold, width)
			needed := g.textWidth(r.text, r.bold)
			if n := len(lines); n > 0 && lines[n-1].width+space+needed <= width {
				lines[n-1].runs = append(lines[n-1].runs, r)
				lines[n-1].width += space + needed
			} else {
				lines = append(lines, textLine{runs: []run{r}, width: needed})
			}
		}
	}
	return lines
}

// fit splits a text after the last word that fits into the width. If the first word is too long, it
// splits that word. The first part has at least one character.
func (g *drawing) fit(text string, bold bool, width int) (first, rest string) {
	if g.textWidth(text, bold) <= width {
		return text, ""
	}
	for end := strings.LastIndex(text, " "); end > 0; end = strings.LastIndex(text[:end], " ") {
		if g.textWidth(text[:end], bold) <= width {
			return text[:end], text[end+1:]
		}
	}
	_, end := utf8.DecodeRuneInString(text)
	for next := range text {
		if next > end && g.textWidth(text[:next], bold) > width {
			break
		}
		end = max(end, next)
	}
	return text[:end], text[end:]
}

// position stacks lines from top downwards, and returns them.
func position(lines []textLine, x, top int, a anchor) []textLine {
	for i := range lines {
		lines[i].x, lines[i].top, lines[i].anchor = x, top+i*lineHeight, a
	}
	return lines
}

func widest(lines []textLine) (width int) {
	for i := range lines {
		width = max(width, lines[i].width)
	}
	return width
}

// drawText draws a line that belongs to a row. An outline in the colour of the background keeps it
// legible where it crosses a lifeline or an arrow.
func (g *drawing) drawText(w *writer, l *textLine, row int) {
	w.open("text").number("x", l.x).number("y", l.top+lineHeight-4).set("xml:space", "preserve")
	if l.anchor != anchorStart {
		w.set("text-anchor", [...]string{anchorMiddle: "middle", anchorEnd: "end"}[l.anchor])
	}
	if row >= 0 {
		w.set("stroke", g.theme.Stage.CSS()).number("stroke-width", 5).
			set("stroke-linejoin", "round").set("paint-order", "stroke")
	}
	w.begin()
	for i, r := range l.runs {
		if i > 0 {
			w.text(" ")
		}
		w.open("tspan").set("color", r.color.CSS()).set("fill", "currentColor")
		if r.events != nil {
			w.item(row, r.events)
		}
		if r.bold {
			w.number("font-weight", 600)
		}
		if r.italic {
			w.set("font-style", "italic")
		}
		w.begin().text(r.text).close("tspan")
	}
	w.close("text")
}
