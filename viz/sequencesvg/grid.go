package sequencesvg

// This file divides the width into a margin and one column for each lifeline. Boxes stay inside
// their columns, which leaves a gutter between two columns for the lines that pass around boxes.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/theme"
)

// Widths, in CSS pixels.
const (
	minWidth    = 280
	narrowWidth = 600 // a narrower picture has smaller text and gutters
	padding     = 6

	minColumn     = 52  // of a client
	minBoxColumn  = 88  // of a server
	clientColumn  = 110 // of a client, if there is enough space
	narrowColumn  = 140 // narrower columns also get smaller text and gutters
	defaultColumn = 190
	maxPreferred  = 160 // see newColumn
	maxColumn     = 340
	maxWord       = 124 // a longer word in a box is split, and does not widen the column

	laneSpacing = 6 // between two lines in a gutter
)

// grid is the horizontal layout.
type grid struct {
	narrow   bool
	fontSize int
	visible  int // the width that was asked for; a wider picture scrolls
	margin   int // the width of the column of times
	gutter   int
	lanes    []int // the offsets of lines from the middle of a gutter, in order of preference
	columns  map[raft.NodeID]*column
}

// column is the horizontal range of a lifeline, from the middle of one gutter to the next.
type column struct {
	x, width int // x is its middle
	// All columns grow to their needed widths, then to their preferred ones, and then to their
	// limits. Only those of an excerpt have a needed width, at which a phrase has about two
	// lines.
	needed, preferred, limit int
}

func isClient(id raft.NodeID) bool { return id == sequence.You || id == sequence.Clients }

// boxWidth returns the width of the widest box that fits on a lifeline.
func (g *grid) boxWidth(id raft.NodeID) int { return g.columns[id].width - g.gutter }

func (g *drawing) placeLifelines() {
	isAutomatic := g.Width == 0
	g.fontSize, g.gutter = theme.TextPanel, 4*laneSpacing
	g.lanes = []int{0, -laneSpacing, laneSpacing}
	if !isAutomatic && g.Width < max(narrowWidth, len(g.d.Lifelines)*narrowColumn) {
		g.narrow, g.fontSize, g.gutter = true, theme.TextSmall, 2*laneSpacing+2
		g.lanes = []int{-laneSpacing / 2, laneSpacing / 2}
	}
	if g.d.IsExcerpt() {
		g.useExcerptGutters()
	}

	g.margin, g.columns = g.marginWidth(), map[raft.NodeID]*column{}
	var columns []*column
	used, automatic := g.margin, g.margin
	for _, l := range g.d.Lifelines {
		c := g.newColumn(l.ID)
		g.columns[l.ID], columns = c, append(columns, c)
		used += c.width
		automatic += max(c.width, min(c.limit, defaultColumn))
	}

	if isAutomatic {
		g.Width = max(automatic, narrowWidth)
	}
	g.visible = max(g.Width, minWidth)
	g.Width = max(g.visible, used)

	spare := widen(columns, g.Width-used, func(c *column) int { return c.needed })
	spare = widen(columns, spare, func(c *column) int { return min(c.preferred, c.limit) })
	widen(columns, spare, func(c *column) int { return c.limit })

	left := g.margin
	for _, c := range columns {
		c.x = left + c.width/2
		left += c.width
	}
}

// newColumn returns the narrowest column in which the boxes of a lifeline are legible. It prefers
// a width at which no phrase wraps. That width has a limit, so that the columns of a wide picture
// are equal and stay in place while a run plays.
func (g *drawing) newColumn(id raft.NodeID) *column {
	c := &column{width: minBoxColumn, preferred: minBoxColumn, limit: maxColumn}
	preferredLimit := maxPreferred
	if g.d.IsExcerpt() {
		c, preferredLimit = g.excerptColumn(id), max(maxPreferred, g.Width*3/8)
	} else if isClient(id) {
		c = &column{width: minColumn, limit: clientColumn}
	}

	frame := g.gutter + 2*g.boxPadding()
	for i := range g.d.Rows {
		note := g.d.Rows[i].Note(id)
		if note == nil {
			continue
		}
		c.width = max(c.width, minBox+g.gutter)
		for k := range note.Phrases {
			runs := g.phraseRuns(&note.Phrases[k], 0)
			c.width = max(c.width, min(g.longestWord(runs), maxWord)+frame)
			c.preferred = max(c.preferred, g.runsWidth(runs)+frame)
			if g.d.IsExcerpt() && !isClient(id) {
				c.needed = max(c.needed, g.runsWidth(runs)/2+frame)
			}
		}
	}
	c.preferred = min(c.preferred, preferredLimit)

	for i := range g.d.Arrows {
		if a := &g.d.Arrows[i]; a.To == id && a.Fate != "" {
			c.width = max(c.width, minBox+g.gutter, g.longestWord(g.quiet(a.Fate))+g.gutter)
		}
	}

	c.width += c.width % 2 // so that two neighbours agree on the middle of their gutter
	return c
}

// longestWord returns the width of the widest word or chip in runs.
func (g *drawing) longestWord(runs []run) (width int) {
	for _, r := range runs {
		words := strings.FieldsFunc(r.text, func(c rune) bool { return c == ' ' || isIdeograph(c) })
		for _, r.text = range words {
			width = max(width, g.runWidth(&r))
		}
	}
	return width
}

// widen distributes spare pixels to the narrowest columns, up to a limit for each. It returns the
// number of pixels that are left.
func widen(columns []*column, spare int, limit func(*column) int) int {
	columns = slices.Clone(columns)
	for ; spare >= 2; spare -= 2 {
		columns = slices.DeleteFunc(columns, func(c *column) bool { return c.width >= limit(c) })
		if len(columns) == 0 {
			break
		}
		slices.MinFunc(columns, func(a, b *column) int { return a.width - b.width }).width += 2
	}
	return spare
}

// marginWidth returns a width that fits every time and wait. It has a minimum that is enough for
// most diagrams, so that the lifelines stay in place while a run plays.
func (g *drawing) marginWidth() int {
	if g.d.IsExcerpt() {
		return g.excerptMargin()
	}
	measure := func(text string) int { return g.textWidth(g.Translate(text), false) }
	width := max(measure(sequence.Moment(0)),
		measure(sequence.Duration(999*raft.Millisecond))+waitIndent)
	for i := range g.d.Rows {
		if r := &g.d.Rows[i]; r.Wait > 0 {
			width = max(width, measure(sequence.Duration(r.Wait))+waitIndent)
		} else {
			width = max(width, measure(sequence.Moment(r.At)))
		}
	}
	return g.marginLeft() + width + 2
}

func (g *drawing) marginLeft() int {
	if g.narrow {
		return 2
	}
	return 2 * padding
}
