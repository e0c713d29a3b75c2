package sequencesvg

// This file paints the cards at the top of the lifelines.

import (
	"cmp"
	"fmt"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/theme"
)

const (
	maxCardWidth = 184
	// minWideCard is the width from which a card has the name, the role and the term in one line.
	minWideCard = 150
	// minLogCard is the width from which it has them in two lines, and room for a log.
	minLogCard  = 116
	cardPadding = 4
	maxLogChips = 5
)

func (g *drawing) cardWidth(id raft.NodeID) int {
	return min(g.columns[id].width-cardPadding, maxCardWidth)
}

func (g *drawing) drawHeads(w *writer) (height int) {
	narrowest, lineCount := maxCardWidth, 3
	for _, l := range g.d.Lifelines {
		if !isClient(l.ID) {
			narrowest = min(narrowest, g.cardWidth(l.ID))
		}
	}
	if narrowest >= minWideCard || g.Now == nil {
		lineCount = 1
	} else if g.Compact || narrowest >= minLogCard {
		lineCount = 2
	}

	texts := make([][]textLine, len(g.d.Lifelines))
	for i := range texts {
		if l := &g.d.Lifelines[i]; g.Now != nil {
			texts[i] = g.presentLines(l, lineCount)
		} else {
			texts[i] = g.historyLines(l)
			lineCount = max(lineCount, len(texts[i]))
		}
	}

	logTop := 2*cardPadding + lineCount*lineHeight
	showsLogs := g.Now != nil && !g.Compact && narrowest >= minLogCard
	height = logTop + cardPadding
	if showsLogs {
		height += chipHeight + cardPadding
	}

	for i, l := range g.d.Lifelines {
		x, width := g.columns[l.ID].x, g.cardWidth(l.ID)
		w.open("g")
		if !isClient(l.ID) {
			w.number("data-server", int(l.ID))
		}
		w.begin().rect(x-width/2, cardPadding, width, height-cardPadding-1, theme.RadiusSmall).
			set("fill", g.theme.Stage.CSS()).set("stroke", g.theme.Hairline.CSS()).end()
		g.drawTexts(w, position(texts[i], x, 2*cardPadding, anchorMiddle), 0)
		if n := facts.Node(g.Now, l.ID); showsLogs && n != nil && n.Known {
			g.drawTexts(w, position(g.logLine(n, width-2*cardPadding), x, logTop, anchorMiddle), 0)
		}
		w.close("g").line()
	}
	return height
}

func (g *drawing) nameOf(l *sequence.Lifeline) run {
	if isClient(l.ID) {
		return run{text: g.Translate(l.Name), bold: !g.narrow, color: g.theme.Ink}
	}
	return run{text: verbatim.Strip(g.Labels.Relabel(l.Name)), bold: true, color: g.theme.Ink}
}

func (g *drawing) plain(text string) run { return run{text: g.Translate(text), color: g.theme.Ink} }

// presentLines returns the name of a lifeline and its status after the last row, in at most the
// given number of lines.
func (g *drawing) presentLines(l *sequence.Lifeline, maxLines int) []textLine {
	name, width := g.nameOf(l), g.cardWidth(l.ID)
	if isClient(l.ID) {
		return []textLine{g.clip(name, width)}
	}
	status := l.Spans[len(l.Spans)-1].Status
	if maxLines == 1 {
		for _, text := range []string{status.String(), status.RoleName()} {
			if lines := g.wrap([]run{name, g.plain(text)}, width); len(lines) == 1 {
				return lines
			}
		}
	}
	role := g.plain(status.RoleName())
	lines := []textLine{g.clip(name, width), g.clip(role, width)}
	if both := g.wrap([]run{name, role}, width); maxLines == 2 && len(both) == 1 {
		lines = both // which leaves a line for the term
	}
	if status.Term > 0 {
		lines = append(lines, g.clip(g.plain(fmt.Sprintf("term %d", status.Term)), width))
	}
	return lines[:min(len(lines), maxLines)]
}

// historyLines returns the name of a lifeline, with a role and a term that are true of the whole
// diagram. It leaves out what does not fit.
func (g *drawing) historyLines(l *sequence.Lifeline) []textLine {
	runs, width := []run{g.nameOf(l)}, g.cardWidth(l.ID)-2
	first := l.StatusAt(-1)
	if first.Health == sequence.Unknown { // a client, or the run has not started
		return g.wrap(runs, width)
	}

	role, lastTerm := []run{g.plain(first.RoleName())}, first.Term
	changesRole := false
	for _, span := range l.Spans {
		changesRole = changesRole || span.RoleName() != first.RoleName()
		lastTerm = cmp.Or(span.Term, lastTerm)
	}
	switch {
	case !changesRole:
	case first.Health != sequence.Up || first.Role == raft.Leader || first.Role == raft.Learner:
		role = append(role, g.plain("at first"))
	default: // its boxes say what it becomes
		role = nil
	}
	if g.longestWord(role) <= width {
		runs = append(runs, role...)
	}

	term := g.quiet(fmt.Sprintf("term %d", first.Term))
	if lastTerm != first.Term {
		term = g.quiet(fmt.Sprintf("term %d → %d", first.Term, lastTerm))
	}
	if first.Term == 0 || g.runsWidth(term) > width {
		term = nil
	}
	return append(g.wrap(runs, width), g.wrap(term, width)...)
}

// clip returns a run as one line, and ends it with an ellipsis if it is too wide.
func (g *drawing) clip(r run, width int) textLine {
	if g.textWidth(r.text, r.bold) > width {
		r.text, _ = g.fit(r.text, r.bold, width-g.textWidth("…", r.bold))
		r.text += "…"
	}
	return textLine{runs: []run{r}, width: g.textWidth(r.text, r.bold)}
}

// logLine returns as much of the end of a log as fits. One chip stands for the entries that a
// snapshot has replaced.
func (g *drawing) logLine(n *trace.NodeState, width int) []textLine {
	base, last := n.Log.Base, n.Log.Last().Index
	first := max(base.Index, last-min(last, maxLogChips)) + 1
	var runs []run
	if base.Index > 0 && first == base.Index+1 {
		snapshot := g.chip(sequence.Entry{Term: base.Term, State: sequence.Committed}, nil)
		snapshot.text = fmt.Sprintf("1–%d", base.Index)
		runs = append(runs, snapshot)
	}
	for _, e := range sequence.EntriesOf(n, first, last) {
		runs = append(runs, g.chip(e, nil))
	}
	for g.runsWidth(runs) > width {
		runs = runs[1:]
	}
	return g.wrap(runs, width)
}
