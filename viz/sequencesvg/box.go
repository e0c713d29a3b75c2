package sequencesvg

// This file lays out and paints the boxes on lifelines.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/theme"
)

const (
	minBox       = 2*outerPort + 14
	boxInset     = 3 // above and below the lines of a box
	phraseGap    = 4
	oneLineBox   = lineHeight + 2*boxInset
	maxLineChips = 4 // beside a verb; a log may have more
)

// box is the layout of a note.
type box struct {
	*sequence.Note
	rectangle
	lines []textLine
}

type rectangle struct {
	interval
	top, bottom int
}

func (g *drawing) boxPadding() int {
	if g.narrow {
		return 4
	}
	return padding
}

// layOutBox places the box of a note, with its upper edge at top.
func (g *drawing) layOutBox(n *sequence.Note, top int) box {
	x, limit := g.columns[n.Lifeline].x, g.boxWidth(n.Lifeline)-2*g.boxPadding()
	var lines []textLine
	var logs []int // the indexes of the lines that show a log
	logWidth, y, previousWraps := 0, top+boxInset, false
	for i := range n.Phrases {
		p := &n.Phrases[i]
		own := g.wrap(g.phraseRuns(p, limit), limit)
		if i > 0 && (previousWraps || len(own) > 1) { // shows where one fact ends
			y += phraseGap
		}
		previousWraps = len(own) > 1
		for _, line := range g.wrap(g.chips(p.Log, len(p.Log), limit, p.Ordinals), limit) {
			logs, logWidth = append(logs, len(lines)+len(own)), max(logWidth, line.width)
			own = append(own, line)
		}
		lines = append(lines, position(own, x, y, anchorMiddle)...)
		y += heightOf(own)
	}
	for _, i := range logs { // align equal indexes vertically
		lines[i].x, lines[i].anchor = x-logWidth/2, anchorStart
	}
	width := min(max(widest(lines)+3*g.boxPadding(), minBox), g.boxWidth(n.Lifeline))
	frame := rectangle{interval{x - width/2, x + width/2}, top, y + boxInset}
	return box{n, frame, lines}
}

// keepTogether prevents a line break between an operator and its right operand.
var keepTogether = strings.NewReplacer(" → ", "\u00a0→\u00a0", " = ", " =\u00a0")

// phraseRuns returns a phrase, with chips in place of the indexes of its entries. It leaves out
// some chips if that makes the phrase fit into the width.
func (g *drawing) phraseRuns(p *sequence.Phrase, width int) []run {
	r := run{text: keepTogether.Replace(g.Translate(p.Text)), color: g.theme.Ink,
		bold: p.Tone == sequence.Strong, italic: p.Inferred, events: p.Ordinals}
	if p.Tone == sequence.Quiet {
		r.color = g.theme.Ink2
	}
	if p.Inferred {
		r.text = sequence.InferredMark + "\u00a0" + r.text
	}
	if len(p.Entries) == 0 || len(p.Log) > 0 {
		return []run{r}
	}
	indexes := g.Labels.Span(p.Entries[0].Index, p.Entries[len(p.Entries)-1].Index)
	head, tail, found := strings.Cut(r.text, indexes)
	if !found {
		return []run{r}
	}
	before, after := r, r
	before.text, after.text = strings.TrimSpace(head), strings.TrimSpace(tail)
	chips := g.chips(p.Entries, maxLineChips, width-g.runsWidth([]run{before, after}), p.Ordinals)
	return slices.DeleteFunc(slices.Concat([]run{before}, chips, []run{after}),
		func(r run) bool { return r.text == "" })
}

// boxOf returns the box of a lifeline in the row, or nil.
func (l *rowLayout) boxOf(id raft.NodeID) *box {
	i := slices.IndexFunc(l.boxes, func(b box) bool { return b.Lifeline == id })
	if i < 0 {
		return nil
	}
	return &l.boxes[i]
}

func (g *drawing) drawBox(w *writer, b *box, row int) {
	fill, stroke, strokeWidth := g.theme.Card, g.theme.Link.Mix(g.theme.Ink3, 0.25), 1
	if b.Emphasis != 0 {
		fill, stroke = g.theme.Fills(g.d.Lifeline(b.Lifeline).StatusAt(row).Term)
		strokeWidth = 2
	}
	var events []uint64
	for _, p := range b.Phrases {
		events = append(events, p.Ordinals...)
	}
	w.rect(b.left, b.top, b.width(), b.bottom-b.top, theme.RadiusSmall).
		number("data-box", int(b.Lifeline)).item(row, slices.Compact(events)).
		set("fill", fill.CSS()).set("color", stroke.CSS()).set("stroke", "currentColor").
		number("stroke-width", strokeWidth).end().line()
	g.drawTexts(w, b.lines, row)
}
