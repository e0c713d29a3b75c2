package sequencesvg

// This file adapts the horizontal layout to excerpts. They have few lines that pass around boxes,
// but their boxes have sentences, and they should fit a phone without scrolling.

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/theme"
)

// Widths, in CSS pixels.
const (
	bareColumn    = 38  // the minimum for a lifeline without boxes
	roleColumn    = 62  // fits "Follower" on a card
	minNormalText = 460 // a narrower excerpt has smaller text
)

// maxServersWithRoles is the largest cluster for whose roles a phone has space beside the boxes.
const maxServersWithRoles = 4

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
	name := g.longestWord([]run{g.nameOf(g.d.Lifeline(id))}) + padding
	share := g.Width / len(g.d.Lifelines) * 3 / 4
	if isClient(id) {
		return &column{width: max(bareColumn, name), preferred: share, limit: clientColumn}
	}
	if g.d.Lifeline(maxServersWithRoles+1) == nil {
		share = max(share, roleColumn)
	}
	return &column{width: bareColumn, preferred: share, limit: maxColumn}
}
