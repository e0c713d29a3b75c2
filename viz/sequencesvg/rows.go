package sequencesvg

// This file lays out the rows from top to bottom.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
)

const (
	rowPadding    = 3  // above and below the content of a row
	waitIndent    = 8  // leaves space for the dots before a wait
	foldIndent    = 12 // leaves space for the triangle before a fold
	trackDistance = 8  // from the top of a row to its track
	dropLength    = 13 // from a track down to the boxes of its row
	// bareDistance keeps a line that leaves the bare lifeline away from the box above it.
	bareDistance = 22
	hookHeight   = 9 // from the track of joined replies up to their starts on bare lifelines
)

// rowLayout is the place of a row and of its parts. From top to bottom, these are the texts of its
// stubs, its label, its track, and its boxes.
type rowLayout struct {
	top, bottom int
	track       int // the y coordinate of its horizontal line
	boxTop      int
	y           int // where its events are on the lifelines

	// passing has the routes whose vertical parts enter the row from above.
	starting, passing, ending []*route

	boxes   []box
	margin  []textLine
	label   []textLine
	remarks []textLine // the texts of stubs, of crosses and of measurements
}

// joinsReplies reports whether the row's track has more than one sender.
func (l *rowLayout) joinsReplies() bool {
	return slices.ContainsFunc(l.ending, func(r *route) bool { return r.From != l.ending[0].From })
}

// isStraight reports whether the row's track needs no drops, because it runs into one bare lifeline
// in each direction.
func (g *drawing) isStraight(row int) bool {
	receivers := map[int]raft.NodeID{}
	for _, r := range g.rows[row].ending {
		if other, ok := receivers[r.direction]; r.Fate != "" || (ok && other != r.To) {
			return false
		}
		receivers[r.direction] = r.To
	}
	return len(g.d.Rows[row].Notes) == 0
}

// layOutRows places all rows, and returns their total height.
func (g *drawing) layOutRows() (height int) {
	g.rows = make([]rowLayout, len(g.d.Rows))
	g.routeArrows()
	height, shownTime := rowPadding, ""
	for i := range g.d.Rows {
		row, l := &g.d.Rows[i], &g.rows[i]
		l.top = height
		if top := g.layOutMeasurements(i); row.Kind == sequence.EventRow {
			g.layOutEvents(i, top)
		} else {
			g.layOutBanner(i, top)
		}
		if !g.d.IsExcerpt() {
			shownTime = g.layOutMargin(row, l, shownTime)
		}
		height = l.bottom
	}
	return height + 2*padding // enough to show the last status of each lifeline
}

// layOutMargin adds a row's wait, or its time unless that is already shown above it. It returns the
// newest time that is shown.
func (g *drawing) layOutMargin(row *sequence.Row, l *rowLayout, shownTime string) string {
	text, x := sequence.Moment(row.At), g.marginLeft()
	switch {
	case row.Wait > 0:
		text, x = sequence.Duration(row.Wait), x+waitIndent
	case row.Kind == sequence.GapRow || text == shownTime:
		return shownTime
	default:
		shownTime = text
	}
	lines := g.wrap([]run{{text: g.Translate(text), color: g.theme.Ink3}}, g.margin-x)
	l.margin = position(lines, x, l.y-lineHeight/2, anchorStart)
	return shownTime
}

func (g *drawing) layOutEvents(row, top int) {
	l := &g.rows[row]
	l.boxTop = top + rowPadding
	l.y = l.boxTop + oneLineBox/2
	switch {
	case len(l.ending) > 0:
		g.layOutTrack(row, top)
	case len(g.d.Rows[row].Notes) == 0:
		l.y = top + lineHeight/2
	}
	l.bottom = l.y + lineHeight/2
	for i := range g.d.Rows[row].Notes {
		b := g.layOutBox(&g.d.Rows[row].Notes[i], l.boxTop)
		l.boxes, l.bottom = append(l.boxes, b), max(l.bottom, b.bottom+rowPadding)
	}
	for i, r := range l.ending {
		if r.Fate != "" && (i == 0 || r.To != l.ending[0].To) { // joined replies share one text
			l.bottom = max(l.bottom, g.addRemark(r, r.To, r.Fate, l.boxTop+3)+rowPadding)
		}
	}
}

// layOutTrack places the stubs, the label and the track of a row.
func (g *drawing) layOutTrack(row, top int) {
	l := &g.rows[row]
	minTrack, ceiling := top+trackDistance, top
	var obstacles []rectangle
	followsEvents := row > 0 && g.d.Rows[row-1].Kind == sequence.EventRow
	if followsEvents && top == l.top && !g.startsSection(row) {
		ceiling, obstacles = min(top, g.rows[row-1].boxTop+padding), g.obstacles(row-1)
	}

	startsHere := func(r *route) bool { return r.Tail.Row == row }
	if g.isStraight(row) || (l.joinsReplies() && slices.ContainsFunc(l.ending, startsHere)) {
		minTrack = top + hookHeight + rowPadding
	}
	if row > 0 && len(g.d.Rows[row-1].Notes) == 0 {
		ceiling += rowPadding // the label must be nearer to its own track than to the previous one
	}
	for _, r := range l.ending {
		if r.Tail.Row == row && row > 0 && g.rows[row-1].boxOf(r.From) != nil {
			minTrack = max(minTrack, g.rows[row-1].boxOf(r.From).bottom+bareDistance)
		}
	}

	ceiling = max(ceiling, g.layOutStubs(row, top))
	l.track = g.layOutLabel(row, minTrack, ceiling, obstacles)
	l.boxTop = l.track + dropLength

	switch {
	case g.isStraight(row):
		l.y = l.track
	case len(g.d.Rows[row].Notes) == 0:
		l.y = l.boxTop
	default:
		l.y = l.boxTop + oneLineBox/2
	}
}

// layOutStubs places the texts above a row's stubs, and returns their bottom, or 0 if there are
// none. A sender gets one text for each time at which it has sent a message of the row.
func (g *drawing) layOutStubs(row, top int) (bottom int) {
	ending, bottoms := g.rows[row].ending, map[raft.NodeID]int{}
	for i, r := range ending {
		hasSameText := func(other *route) bool {
			return other.kind == stub && other.From == r.From && other.Departure() == r.Departure()
		}
		if r.kind == stub && !slices.ContainsFunc(ending[:i], hasSameText) {
			y := max(bottoms[r.From], top+rowPadding)
			bottoms[r.From] = g.addRemark(r, r.From, r.Departure(), y)
		}
	}
	for _, r := range ending {
		r.stubTop, bottom = bottoms[r.From]+markSize+1, max(bottom, bottoms[r.From])
	}
	return bottom
}

// addRemark adds a text about an arrow in the column of a lifeline, and returns the text's bottom.
func (g *drawing) addRemark(r *route, id raft.NodeID, text string, top int) int {
	l, runs := &g.rows[r.Head.Row], g.quiet(text)
	runs[0].events = []uint64{r.Ordinal()}
	lines := position(g.wrap(runs, g.boxWidth(id)), g.columns[id].x, top, anchorMiddle)
	l.remarks = append(l.remarks, lines...)
	return top + heightOf(lines)
}

// obstacles returns what the label of the next row must avoid in a row.
func (g *drawing) obstacles(row int) (obstacles []rectangle) {
	l := &g.rows[row]
	add := func(i interval, bottom int) {
		obstacles = append(obstacles, rectangle{interval: i, bottom: bottom})
	}
	for _, b := range l.boxes {
		add(b.interval, b.bottom)
	}
	for _, line := range l.remarks {
		add(interval{line.left(), line.left() + line.width}, line.top+lineHeight)
	}
	for _, r := range l.ending {
		add(between(g.endX(r.To, row), g.columns[r.To].x-r.direction*hookWidth), l.y+headWidth)
	}
	for _, r := range l.starting {
		if r.kind != stub {
			start := g.startOf(r)
			add(between(start.x, r.x), start.y+markSize)
		}
	}
	return obstacles
}
