package sequencesvg

// This file draws a diagram as a standalone SVG file, with a title and a key (a legend).

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/viz/theme"
)

// sampleWidth is the width of the line that stands before a text in the key.
const sampleWidth = 26

// Document returns the picture as one SVG file, with a key and the notices. It has a title unless
// it is an excerpt, whose page provides one. Nothing in it can be selected or opened.
func (p *Picture) Document() string {
	g, content, top := p.drawing, &writer{isStatic: true}, 0
	for _, part := range []func(*writer) int{g.drawTitle, g.drawHeads, g.drawBody, g.drawKey} {
		content.open("g").set("transform", "translate("+numbers(0, top)+")").begin().line()
		top += part(content)
		content.close("g").line()
	}
	title := ""
	if !g.d.IsExcerpt() {
		title = g.Translate(g.title())
	}
	return g.element(content, top, title) + "\n"
}

func (g *drawing) drawTitle(w *writer) (height int) {
	if g.d.IsExcerpt() {
		return 0
	}
	title := run{bold: true, color: g.theme.Ink, text: g.Translate(g.title())}
	large := *g
	large.fontSize = theme.TextBody
	lines := large.wrap([]run{title}, g.Width-4*padding)
	position(lines, 2*padding, 2*padding, anchorStart)
	w.open("g").number("font-size", large.fontSize).begin()
	large.drawTexts(w, lines, 0)
	w.close("g")
	return heightOf(lines) + 3*padding
}

// title names the range of time, with a violation or the diagram's only highlighted event.
func (g *drawing) title() string {
	var subjects []string
	for row := range g.d.Rows {
		for _, n := range g.d.Rows[row].Notes {
			switch name := g.d.Lifeline(n.Lifeline).Name; n.Emphasis {
			case sequence.NewLeader:
				subjects = append(subjects, fmt.Sprintf("Raft: %s is elected", name))
			case sequence.SnapshotInstalled:
				subjects = append(subjects, fmt.Sprintf("Raft: %s installs a snapshot", name))
			case sequence.EntriesReplaced:
				subjects = append(subjects,
					fmt.Sprintf("Raft: %s deletes entries from its log", name))
			}
		}
	}
	isViolation := func(r sequence.Row) bool { return r.Kind == sequence.ViolationRow }
	if slices.ContainsFunc(g.d.Rows, isViolation) {
		subjects = []string{"Raft: a guarantee is violated"}
	} else if len(subjects) != 1 {
		subjects = []string{"Raft messages"}
	}
	return fmt.Sprintf("%s (%s to %s)", subjects[0], sequence.Moment(g.d.Start),
		sequence.Moment(g.d.End))
}

// keyItem explains one mark. Its sample is an arrow, or else a chip among its runs.
type keyItem struct {
	arrow *sequence.Arrow
	runs  []run
}

// keyItems returns the explanations of the marks that the diagram has.
func (g *drawing) keyItems() (items []keyItem) {
	seen := sequence.End{Seen: true}
	add := func(text string, sample sequence.Arrow, matches func(sequence.Arrow) bool) {
		if slices.ContainsFunc(g.d.Arrows, matches) {
			sample.Tail = seen
			items = append(items, keyItem{&sample, g.quiet(text)})
		}
	}
	add("request", sequence.Arrow{Head: seen}, func(a sequence.Arrow) bool { return !a.IsReply() })
	add("reply", sequence.Arrow{Kind: sequence.Reply, Head: seen},
		func(a sequence.Arrow) bool { return a.IsReply() })
	add("lost", sequence.Arrow{Head: seen, Fate: "lost"},
		func(a sequence.Arrow) bool { return a.IsLost() })
	add("not observed, or outside the diagram", sequence.Arrow{},
		func(a sequence.Arrow) bool { return !a.Tail.Seen || !a.Head.Seen })

	texts := [...]string{sequence.Appended: "appended entry", sequence.Saved: "saved entry",
		sequence.Committed: "committed entry", "deleted entry"}
	var samples [len(texts)]*sequence.Entry
	for _, row := range g.d.Rows {
		for _, note := range row.Notes {
			for _, phrase := range note.Phrases {
				for _, e := range slices.Concat(phrase.Entries, phrase.Log) {
					if e.Deleted {
						samples[len(samples)-1] = &e
					} else {
						samples[e.State] = &e
					}
				}
			}
		}
	}
	for i, e := range samples {
		if e != nil {
			runs := append([]run{g.chip(*e, nil)}, g.quiet(texts[i])...)
			items = append(items, keyItem{runs: runs})
		}
	}
	return items
}

// drawKey draws the key, the sentences that explain the picture, and the notices.
func (g *drawing) drawKey(w *writer) (height int) {
	const inset, itemHeight = 2 * padding, chipHeight + padding
	w.path(0, 0, g.Width, 0).set("stroke", g.theme.Hairline.CSS()).end().line()

	x, top, bottom := inset, padding, padding
	items := g.keyItems()
	for _, item := range items {
		indent := 0
		if item.arrow != nil {
			indent = sampleWidth + markSize + padding
		}
		lines := g.wrap(item.runs, g.visible-2*inset-indent)
		if x+indent+widest(lines) > g.visible-inset {
			x, top = inset, bottom
		}

		y := top + itemHeight/2
		if item.arrow != nil {
			g.drawArrow(w, item.arrow, []point{{x, y}, {x + sampleWidth, y}}, false)
		}
		g.drawTexts(w, position(lines, x+indent, y-heightOf(lines[:1])/2, anchorStart), 0)
		x += indent + widest(lines) + 3*padding
		bottom = max(bottom, top+itemHeight+heightOf(lines[1:]))
	}

	sentences := []string{"The rows are in order, not to scale.",
		"A colour is a term, and a thick lifeline is a leader."}
	if slices.ContainsFunc(items, func(item keyItem) bool { return item.arrow == nil }) {
		sentences = append(sentences, "The number on an entry is its log index.")
	}
	if slices.ContainsFunc(g.d.Rows, func(r sequence.Row) bool { return r.Fold.Messages() > 0 }) {
		sentences = append(sentences, "Grey rows count messages that are not drawn.")
	}

	var runs []run
	for _, sentence := range append(sentences, g.d.Notices...) {
		runs = append(runs, g.quiet(sentence)...)
	}
	lines := position(g.wrap(runs, g.visible-2*inset), inset, bottom, anchorStart)
	g.drawTexts(w, lines, 0)
	return bottom + heightOf(lines) + padding
}
