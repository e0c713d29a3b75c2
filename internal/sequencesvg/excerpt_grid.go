package sequencesvg

// This file adapts the horizontal layout to excerpts. They have few lines that pass around boxes,
// but their boxes have sentences, and they should fit a phone without scrolling.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/theme"
)

// Widths, in CSS pixels.
const (
	bareColumn     = 38  // the minimum for a lifeline without boxes
	roleColumn     = 62  // fits "Follower" on a card
	nameRoleColumn = 94  // fits "S1 Follower" in the normal font
	minNormalText  = 460 // a narrower excerpt has smaller text
)

// useExcerptGutters leaves a single lane in each gutter, and keeps the normal font where it fits.
func (g *drawing) useExcerptGutters() {
	g.fontSize, g.gutter, g.lanes = theme.TextPanel, 2*laneSpacing, []int{0}
	if g.narrow && g.Width < minNormalText {
		g.fontSize, g.gutter = theme.TextSmall, laneSpacing
	}
}

// excerptColumn returns the column of a lifeline before its boxes are considered. It prefers three
// quarters of an equal share, which leaves the rest to the lifelines with boxes.
func (g *drawing) excerptColumn(id raft.NodeID) *column {
	l, share := g.d.Lifeline(id), g.Width/len(g.d.Lifelines)*3/4
	if isClient(id) {
		name := g.longestWord([]run{g.nameOf(l)}) + padding
		return &column{width: max(bareColumn, name), preferred: share, limit: clientColumn}
	}
	c := &column{width: bareColumn, preferred: max(share, roleColumn), limit: maxColumn}
	hasEnd := func(a sequence.Arrow) bool { return a.From == id || a.To == id }
	if g.fontSize == theme.TextPanel {
		c.preferred = max(share, nameRoleColumn)
	} else if !slices.ContainsFunc(g.d.Arrows, hasEnd) {
		c.preferred = roleColumn
	}
	if l.StatusAt(-1).Role == raft.Learner { // only its card distinguishes it from a follower
		c.needed = roleColumn
	}
	return c
}
