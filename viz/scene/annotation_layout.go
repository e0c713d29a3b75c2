package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/theme"
)

// Annotated lanes must show every entry. If they are too narrow for that, they give up the details
// of the notes, then the names of the roles, and then the notes.

// Sizes in units. The width of a column includes the gap after it.
const (
	roomyTermColumn = 26
	minTermColumn   = 17 // two digits still fit
	narrowColumnGap = 1.5
	bracketsHeight  = 25 // above the ruler
	notePadding     = 12
	noteHeading     = 14 // the font size
	roundName       = 22 // the widest name that a round badge holds
)

// annotationNeeds holds the inputs of the layout that come from View.Annotation.
type annotationNeeds struct {
	terms, analyzes, brackets bool
	cuts                      bool // some link has a fault, whose sign is at the end of the lanes
	columns                   raft.Index
	// The width of the widest heading in the smallest font, and of the widest complete note.
	headingWidth, noteWidth float32
	labelColumn             float32 // the width that the widest typed index or term needs
	nameExcess              float32 // by how much the widest typed name exceeds a round badge
}

func (a *annotationNeeds) any() bool { return a.terms || a.analyzes }

func (p *Picture) needsOf(a *Annotation, s *trace.State) annotationNeeds {
	needs := annotationNeeds{terms: a.terms, analyzes: a.analyzes(), brackets: a.hasSafe}
	for i := 0; p.view.Labels != nil && i < len(s.Nodes); i++ {
		name, term := p.say.Relabel(p.say.Name(s.Nodes[i].ID)), p.say.Term(s.Nodes[i].Term)
		if width := p.textWidth(name, theme.TextSmall, true); width > roundName {
			needs.nameExcess = max(needs.nameExcess, width-roundName/2)
		}
		needs.labelColumn = max(needs.labelColumn, p.textWidth(term, theme.TextSmall, true)+6)
	}
	if !needs.any() {
		return needs
	}

	needs.cuts = needs.analyzes && len(s.Links) > 0
	for i := range s.Nodes {
		needs.columns = max(needs.columns, s.Nodes[i].Log.Last().Index)
	}
	for _, m := range a.marks {
		needs.columns = max(needs.columns, m.Index)
	}
	if !needs.analyzes { // the logs are growing, and the cells should not shrink with each entry
		needs.columns = max((needs.columns+3)/4*4, 8)
	}
	needs.columns = min(needs.columns, maxColumns)

	for _, n := range a.notes {
		heading := p.say.Relabel(n.heading)
		needs.headingWidth = max(needs.headingWidth, p.textWidth(heading, theme.TextSmall, true))
		needs.noteWidth = max(needs.noteWidth, p.textWidth(heading, noteHeading, true),
			p.textWidth(n.detail, theme.TextSmall, false))
	}

	for i := raft.Index(1); p.view.Labels != nil && i <= needs.columns; i++ {
		needs.labelColumn = max(needs.labelColumn,
			p.textWidth(p.say.Span(i, i), theme.TextSmall, false)+6)
	}
	return needs
}

// divide returns the widths of the header, the notes and the area for messages in a lane of width
// w. badge is the width of a header without text; header and traffic are the usual widths.
func (a *annotationNeeds) divide(w, badge, header, traffic float32) (_, notes, _ float32) {
	columns := float32(a.columns)
	if !a.analyzes {
		column := max(roomyTermColumn, a.labelColumn)
		if w-header-14 < columns*column*0.85 {
			header = badge
		}
		return header, 0, clamp(w-header-columns*1.3*column, 14, traffic)
	}

	edge := float32(4) // messages are not expected in an analyzed position
	if a.cuts {
		edge = 22
	}
	header = clamp(0.18*w, 120, 176)
	for _, option := range [...]struct{ header, note, column float32 }{
		{header, a.noteWidth, roomyTermColumn},
		{header, a.headingWidth, 0.85 * roomyTermColumn},
		{badge, a.headingWidth, minTermColumn + 1},
		{header, 0, 0.85 * roomyTermColumn},
	} {
		notes = option.note
		if notes > 0 {
			notes += 1.5*notePadding + 1
		}
		if w-option.header-notes-edge >= columns*max(option.column, a.labelColumn) {
			return option.header, notes, edge
		}
	}
	return badge, 0, edge
}

// termColumn returns the width of a column that shows a term, in a log that is drawn in an area. It
// returns 0 if the logs are too long to be shown without folds, or are not shown as terms.
func (l *layout) termColumn(area rect, last raft.Index) float32 {
	needs := &l.shows.annotation
	if !needs.terms || l.style != lanes || last >= maxColumns {
		return 0
	}
	width := 2 * area.hw / float32(max(needs.columns, last, 1))
	if width < minTermColumn*l.spread {
		width = 2 * area.hw / float32(max(last, 1))
		if width < (minTermColumn-1)*l.spread {
			return 0
		}
	}
	return min(width, max(2*area.hh+columnGap*l.spread,
		max(roomyTermColumn, needs.labelColumn)*l.spread))
}
