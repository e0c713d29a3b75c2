package scene

import (
	"math"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// pipsMost is up to how many votes each has a mark of its own.
const pipsMost = 11

// gauge draws an arc around a candidate, as long as the part of so many votes that it has, and
// where on it a majority is.
func (b *pen) gauge(n *trace.NodeState, pl *Place, of int) {
	votes := 0
	for i := range n.Tally {
		if n.Tally[i].Granted {
			votes++
		}
	}
	k := b.k * b.rel(pl)
	r, w, count := pl.R+arcGap*k, 3.8*k, float32(of)
	b.ring(pl.X, pl.Y, r, w, b.t.Vote.Alpha(0.2))
	if votes > 0 {
		b.arc(pl.X, pl.Y, r, w, 0, float32(votes)/count*2*math.Pi, b.t.Vote)
	}
	sin, cos := sincos(float32(of/2+1)/count*2*math.Pi - math.Pi/2)
	b.line(pl.X+(r-w-2*k)*cos, pl.Y+(r-w-2*k)*sin, pl.X+(r+2*k)*cos, pl.Y+(r+2*k)*sin, 2*k, b.t.Ink)
}

// pips draws one mark per vote over a candidate: filled when granted, a cross when refused. The
// marks of a pre-vote are hollow and get a point when granted.
func (b *pen) pips(n *trace.NodeState, pl *Place) {
	conf := b.p.configs.of(n)
	members := conf.Voters
	if conf.Joint() {
		members = conf.Members()
	}
	count := len(members)
	if count == 0 || b.hides(HideVotes) {
		return
	}
	if count > pipsMost {
		b.gauge(n, pl, count)
		return
	}
	k := b.k * b.rel(pl)
	r := pl.R + pipGap*k
	step := min(float32(0.40), 2.2/float32(count)) * clamp(46*b.k/pl.R, 0.8, 1.3)
	for i, id := range members {
		sin, cos := sincos(-math.Pi/2 + step*(float32(i)-float32(count-1)/2))
		x, y := pl.X+r*cos, pl.Y+r*sin
		granted, refused := ballot(n, id)
		switch {
		case refused:
			b.cross(x, y, 4.6*k, 2*k, b.t.Ink2)
		case granted && !n.Pre:
			b.disc(x, y, 5.2*k, b.t.Vote)
		default:
			b.disc(x, y, 5*k, b.t.Centre)
			b.ring(x, y, 5*k, 1.8*k, b.t.Vote)
			if granted {
				b.disc(x, y, 1.9*k, b.t.Vote)
			}
		}
	}
}

// ballot says what a server said to a candidate. Its own vote counts as well only once it is saved.
func ballot(n *trace.NodeState, id raft.NodeID) (granted, refused bool) {
	for i := range n.Tally {
		if n.Tally[i].Peer == id {
			return n.Tally[i].Granted, !n.Tally[i].Granted
		}
	}
	return false, false
}
