package sequencesvg

// This file measures, wraps and draws text.

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/viz/theme"
)

const (
	lineHeight = 16
	digits     = "0123456789"
)

// run is a piece of translated text in one style.
type run struct {
	text         string
	bold, italic bool
	color        theme.Color
	events       []uint64        // what a click on it selects, or nil
	entry        *sequence.Entry // if it is set, the text stands in a chip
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

func (l *textLine) hasChips() bool {
	return slices.ContainsFunc(l.runs, func(r run) bool { return r.entry != nil })
}

func (l *textLine) height() int {
	if l.hasChips() {
		return chipHeight + chipGap
	}
	return lineHeight
}

func (l *textLine) baseline() int { return l.top + (l.height()+1)/2 + 4 }

// quiet returns a text, translated, in the colour of explanations.
func (g *drawing) quiet(text string) []run {
	return []run{{text: g.Translate(text), color: g.theme.Ink2}}
}

func (g *drawing) textWidth(text string, bold bool) int {
	return int(g.Measure(text, bold)*float32(g.fontSize)) + 1
}

func (g *drawing) runWidth(r *run) int {
	if r.entry != nil {
		return max(g.textWidth(r.text, false)+padding, chipHeight+1)
	}
	return g.textWidth(r.text, r.bold)
}

// spaceAfter returns the distance between runs, which may be empty, and the next run on their line.
func (g *drawing) spaceAfter(runs []run, next *run) int {
	if len(runs) == 0 {
		return 0
	}
	isChip := func(r *run) bool { return r.entry != nil || r.text == "…" }
	if isChip(&runs[len(runs)-1]) && isChip(next) {
		return chipGap
	}
	return g.textWidth(" ", false)
}

// runsWidth returns the width of runs on a single line.
func (g *drawing) runsWidth(runs []run) (width int) {
	for i := range runs {
		width += g.spaceAfter(runs[:i], &runs[i]) + g.runWidth(&runs[i])
	}
	return width
}

// wrap breaks runs into lines of at most the given width. It prefers to break between two runs.
func (g *drawing) wrap(runs []run, width int) (lines []textLine) {
	var line textLine
	for _, r := range runs {
		for rest := r.text; rest != ""; {
			r.text, rest = g.fit(rest, r.bold, width)
			needed := g.runWidth(&r)
			if len(line.runs) > 0 && line.width+g.spaceAfter(line.runs, &r)+needed > width {
				lines, line = append(lines, line), textLine{}
			}
			line.width += g.spaceAfter(line.runs, &r) + needed
			line.runs = append(line.runs, r)
		}
	}
	if len(line.runs) > 0 {
		lines = append(lines, line)
	}
	return lines
}

// isIdeograph reports whether a character belongs to a script without spaces between its words.
func isIdeograph(c rune) bool { return c >= 0x2e80 }

// breakRank rates a line break between two parts of a text. It is 0 inside a word, and highest
// after a comma or a colon. It is low where it would separate a number or a server from its word.
func breakRank(before, after string) int {
	previous, _ := utf8.DecodeLastRuneInString(before)
	next, _ := utf8.DecodeRuneInString(after)
	word, _, _ := strings.Cut(strings.TrimPrefix(after, " "), " ")
	switch {
	case next != ' ' && (!isIdeograph(previous) || strings.ContainsRune("，：。）", next)):
		return 0
	case previous == ',' && strings.ContainsAny(word, digits): // inside a list
		return 1
	case strings.HasPrefix(word, "{"):
		return 4
	case strings.ContainsRune(",;:，；：", previous) && len(before) > len("no:"):
		return 6
	case strings.ContainsAny(word, digits), word == "to" && strings.HasSuffix(before, " up"):
		return 1
	case strings.ContainsRune(digits, previous):
		return 2
	}
	return 4
}

// fit splits a text at the best break before which it fits into the width. If the first word is too
// long, it splits that word. The first part has at least one character.
func (g *drawing) fit(text string, bold bool, width int) (first, rest string) {
	if g.textWidth(text, bold) <= width {
		return text, ""
	}

	const finalBonus = 3 // for a break after which the rest fits on one line
	best, bestRank := 0, 0
	for i := range text {
		rank := breakRank(text[:i], text[i:])
		if i == 0 || rank == 0 {
			continue
		}
		if g.textWidth(text[:i], bold) > width {
			break
		}
		if rank > 1 && g.textWidth(strings.TrimPrefix(text[i:], " "), bold) <= width {
			rank += finalBonus
		}
		if rank >= bestRank {
			best, bestRank = i, rank
		}
	}
	if best > 0 {
		return text[:best], strings.TrimPrefix(text[best:], " ")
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
		lines[i].x, lines[i].top, lines[i].anchor = x, top, a
		top += lines[i].height()
	}
	return lines
}

func widest(lines []textLine) (width int) {
	for i := range lines {
		width = max(width, lines[i].width)
	}
	return width
}

func heightOf(lines []textLine) (height int) {
	for i := range lines {
		height += lines[i].height()
	}
	return height
}

func (g *drawing) drawTexts(w *writer, lines []textLine, row int) {
	for i := range lines {
		g.drawText(w, &lines[i], row)
		w.line()
	}
}

// drawText draws a line that belongs to a row, as one element.
func (g *drawing) drawText(w *writer, l *textLine, row int) {
	if !l.hasChips() {
		x, a := l.x, l.anchor
		if len(l.runs) > 1 { // CairoSVG would align each tspan by itself
			x, a = l.left(), anchorStart
		}
		g.drawRuns(w, l.runs, point{x, l.baseline()}, a, row)
		return
	}
	w.open("g").begin()
	x := l.left()
	for i, r := range l.runs {
		x += g.spaceAfter(l.runs[:i], &r)
		switch {
		case r.entry != nil:
			g.drawChip(w, r, x, l, row)
		case i == 0: // it stays next to its chips even if its width was overestimated
			g.drawRuns(w, []run{r}, point{x + g.runWidth(&r), l.baseline()}, anchorEnd, row)
		default:
			g.drawRuns(w, []run{r}, point{x, l.baseline()}, anchorStart, row)
		}
		x += g.runWidth(&r)
		w.text(" ") // separates the words when the text is copied or searched
	}
	w.close("g")
}

// drawRuns draws runs as one text element.
func (g *drawing) drawRuns(w *writer, runs []run, at point, a anchor, row int) {
	w.open("text").number("x", at.x).number("y", at.y)
	if a != anchorStart {
		w.set("text-anchor", [...]string{anchorMiddle: "middle", anchorEnd: "end"}[a])
	}
	if len(runs) == 1 {
		w.style(&runs[0], row).begin().text(runs[0].text).close("text")
		return
	}
	w.set("xml:space", "preserve").begin()
	for i, r := range runs {
		if i > 0 {
			r.text = " " + r.text
		}
		w.open("tspan").style(&r, row).begin().text(r.text).close("tspan")
	}
	w.close("text")
}

// style writes the attributes of a run.
func (w *writer) style(r *run, row int) *writer {
	if w.isStatic || r.events == nil {
		w.set("fill", r.color.CSS())
	} else {
		w.item(row, r.events).set("color", r.color.CSS()).set("fill", "currentColor")
	}
	if r.bold {
		w.number("font-weight", 600)
	}
	if r.italic {
		w.set("font-style", "italic")
	}
	return w
}
