package scene

import (
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// hasButton reports whether the page puts a Restart button on a server.
func (b *pen) hasButton(n *trace.NodeState) bool {
	return b.v.Hidden&narration.RestartButtons != 0 && b.say.MayRestart(n)
}

// reserveButton keeps texts out of a button's area, and records it as a spot of the kind Nothing.
func (b *pen) reserveButton(n *trace.NodeState, r rect) {
	b.reserve(r)
	b.p.Spots = append(b.p.Spots, Spot{Target: Target{Node: n.ID}, X: r.x, Y: r.y,
		HW: r.hw, HH: r.hh})
}

// placeButton reserves the end of a header that spans from left to right for the button, and
// returns the new right edge of the header's texts. In a narrow header, the button replaces the
// status line, and placeButton draws the role above it.
func (b *pen) placeButton(pl *Place, n *trace.NodeState, left, right float32) float32 {
	y := pl.badge.y
	role, brief := b.say.RoleText(n)
	width := min(b.width("Restart", theme.TextSmall, false)+20, right-left)
	hh, rest := min(13, pl.box.hh-1), right-width-4
	if rest-left >= b.width(role, theme.TextSmall, true) {
		b.reserveButton(n, rect{right - width/2, y, width / 2, hh})
		return rest
	}
	if pl.box.hh >= 17 {
		role, size := b.fit(right-left, theme.TextSmall, true, role, brief)
		b.bold(left, y-9.5, size, FromLeft, b.t.Ink2, role)
		y, hh = y+7, 9.5
	}
	b.reserveButton(n, rect{left + width/2, y, width / 2, hh})
	return left
}
