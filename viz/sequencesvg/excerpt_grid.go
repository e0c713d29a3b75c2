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
// quarters of an equal share, which leaves the rest to the lifelines with boxes. On a phone, a
// server without boxes gets only what the others leave.
func (g *drawing) excerptColumn(id raft.NodeID) *column {
	l, share := g.d.Lifeline(id), g.Width/len(g.d.Lifelines)*3/4
	if isClient(id) {
		name := g.longestWord([]run{g.nameOf(l)}) + padding
		return &column{width: max(bareColumn, name), preferred: share, limit: clientColumn}
	}
	c := &column{width: bareColumn, limit: maxColumn}
	if g.fontSize == theme.TextPanel {
		c.preferred = max(share, nameRoleColumn)
	}
	// Only the card of a running follower may be too narrow for its status.
	if first := l.StatusAt(-1); first.Health != sequence.Up || first.Role != raft.Follower {
		c.needed = g.longestWord([]run{g.plain(first.RoleName())}) + cardPadding + 2
	}
	isRequest := func(a sequence.Arrow) bool { return a.To == id && a.Kind == sequence.Request }
	if id == g.d.Lifelines[len(g.d.Lifelines)-1].ID && slices.ContainsFunc(g.d.Arrows, isRequest) {
		c.needed = max(c.needed, minColumn+padding) // a label cannot extend beyond the picture
	}
	if l.StatusAt(-1).Role == raft.Leader { // most labels start beside it
		c.preferred = max(c.preferred, share)
	}
	return c
}
