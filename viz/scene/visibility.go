package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
	"github.com/raftarium/raftarium/viz/theme"
)

// drawNotVisible draws a server that the observer cannot reach. The server may be healthy, so it is
// not drawn as failed, but as a dotted outline with a crossed-out eye. It is filled with the colour
// of its term while the leader reports its state, and gets the crown if other servers report it as
// their leader.
func (b *pen) drawNotVisible(n *trace.NodeState, pl *Place) {
	k := b.k * b.rel(pl)
	if n.Known && !n.Silent {
		fill, _ := b.fill(n.Term)
		b.body(n, pl, fill.Mix(b.t.Centre, 0.45))
		b.words(n, pl)
	} else {
		b.disc(pl.X, pl.Y, pl.R, b.t.Centre)
		b.bold(pl.X, pl.Y, b.nameSize(pl), Centred, b.t.Ink2, b.p.words.name(n.ID))
	}
	b.dashes(pl.X, pl.Y, pl.R, 2.2*k, b.around(pl, 6), 0.06, b.t.Ink2)
	if b.reportedAsLeader(n) {
		b.dashes(pl.X, pl.Y, pl.R+leaderGap*k, 2.7*k, b.around(pl, 6), 0.06, b.t.Ink)
		b.crown(pl, k)
	}
	b.crossedEye(pl.X+0.8*pl.R, pl.Y+0.9*pl.R, max(k, 0.7*b.k))
}

func (b *pen) reportedAsLeader(n *trace.NodeState) bool {
	leader, _ := world.ReportedLeader(b.s)
	return leader == n.ID && !b.hides(HideRoles)
}

// crossedEye draws the icon for a server that the observer cannot reach.
func (b *pen) crossedEye(x, y, k float32) {
	b.disc(x, y, 12*k, b.t.Card)
	b.ring(x, y, 12*k, k, b.t.Ink3)
	f := b.begin()
	b.turned(x, y, k, 0, Point{-8.5, 0}, Point{-4.5, -3.8}, Point{0, -5}, Point{4.5, -3.8},
		Point{8.5, 0}, Point{4.5, 3.8}, Point{0, 5}, Point{-4.5, 3.8})
	b.end(f, Shape{Kind: Poly, X: x, Y: y, Color: b.t.Ink2})
	b.disc(x, y, 2.6*k, b.t.Card)
	b.line(x-6*k, y+6*k, x+6*k, y-6*k, 3.6*k, b.t.Card)
	b.line(x-6*k, y+6*k, x+6*k, y-6*k, 1.6*k, b.t.Ink2)
}

// notVisibleCaption returns the caption and its colour for a server that the observer cannot reach.
// The fault colour is used only if the leader reports a problem with the server.
func (b *pen) notVisibleCaption(n *trace.NodeState) (string, theme.Color) {
	switch report := world.Reported(b.s, n); {
	case report == trace.ReportedInactive:
		return "not responding to the leader", b.t.Fault
	case report == trace.ReportedBehind:
		return "behind the leader", b.t.Fault
	case report != "" && n.Role != raft.Leader:
		return "not visible from here · reported by the leader", b.t.Ink2
	}
	return "not visible from here", b.t.Ink2
}
