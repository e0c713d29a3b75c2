package scene

import (
	"math"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The gauge of a lease leaves room for the crown: it begins and ends beside it.
const (
	leaseGap  = 10.8 // how far beyond a node's fill it is, in CSS pixels
	leaseFrom = 0.62 // radians clockwise from the top
	leaseSpan = 2 * (math.Pi - leaseFrom)
)

// leased reports whether a node has had a lease as the leader that it is.
func leased(n *trace.NodeState) bool {
	return n.Known && n.Alive && !n.Paused && !n.Silent && n.Role == raft.Leader && n.Lease > 0
}

// drawLease draws how much is left of a leader's lease: each round of heartbeats that a majority
// answers fills it, and where none does it runs out.
func (b *pen) drawLease(n *trace.NodeState, pl *Place) {
	if !leased(n) || b.hides(HideTimers) {
		return
	}
	k := b.k * b.rel(pl)
	r, w := pl.R+leaseGap*k, 2.4*k
	b.arc(pl.X, pl.Y, r, w, leaseFrom, leaseFrom+leaseSpan, b.t.Read.Alpha(0.2))
	part := clamp(float32(n.Lease-b.v.Now)/float32(max(n.Lease-n.LeaseFrom, 1)), 0, 1)
	if b.v.ReducedMotion {
		part = float32(math.Ceil(float64(part*8))) / 8
	}
	if part <= 0 {
		return
	}
	end := leaseFrom + leaseSpan*part
	b.arc(pl.X, pl.Y, r, w, leaseFrom, end, b.t.Read)
	sin, cos := sincos(end)
	b.disc(pl.X+sin*(r-w/2), pl.Y-cos*(r-w/2), 3*k, b.t.Read)
}

// lease says in words what the gauge shows; cut is whether the leader reaches no quorum.
func (b *pen) lease(n *trace.NodeState, cut bool) string {
	switch {
	case !leased(n) || b.hides(HideTimers):
		return ""
	case n.Lease <= b.v.Now:
		return "lease expired"
	case cut:
		return "lease expiring"
	}
	return "lease"
}
