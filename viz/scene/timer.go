package scene

import (
	"math"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

func (b *pen) timerWidth(badge rect) float32 { return clamp(0.3*badge.hw-1, 1, 5) }

// drawTimer draws a server's election timer, or a leader's lease, as a ring that runs down.
func (b *pen) drawTimer(i int, n *trace.NodeState, r rect) {
	var left float32
	kind := markTimer
	switch {
	case b.say.ShowsTimer(n):
		left = narration.FractionLeft(n.DeadlineFrom, n.Deadline, b.v.Now)
	case b.say.HasLease(n):
		left = narration.FractionLeft(n.LeaseFrom, n.Lease, b.v.Now)
		kind = markLease
	default:
		return
	}

	b.mark(kind, r)
	width := b.timerWidth(r)
	_, ink := b.termColors(n.Term)
	if b.hasSolidHeader(i) {
		ink = b.headerInk(i, ink)
	}

	from, age := b.refill(n)
	if b.v.ReducedMotion {
		left = float32(math.Ceil(float64(left*8))) / 8
	} else if age < 1 && from < left {
		left = mix(from, left, ease(clamp(2.5*age, 0, 1)))
	}

	b.drawCountdown(kind, r, width, left, ink)
	if age < 1 && b.say.Slow && !b.v.ReducedMotion && !b.v.Hidden.Has(trace.ClassHeartbeat) {
		// A pulse around the ring shows that a message from the leader has just refilled it.
		opacity := 0.5 * (1 - age) * mix(1, fadedOpacity, b.p.traffic.faded)
		b.ring(r.x, r.y, r.hw+3+2*age, 3, ink.Alpha(opacity))
	}
}

// drawCountdown draws a ring that runs down; left is the fraction that remains. The ring of a lease
// is dotted, so that a leader does not seem to have an election timer.
func (b *pen) drawCountdown(kind mark, r rect, width, left float32, ink theme.Color) {
	b.ring(r.x, r.y, r.hw, width, ink.Alpha(0.15))
	arc := Shape{Kind: Arc, X: r.x, Y: r.y, R: r.hw, W: width, A1: left * 2 * math.Pi, Color: ink,
		Round: true}
	if kind == markLease {
		arc.Dash, arc.Gap = 0.1, 1.5*width
	}
	if left > 0 {
		b.put(arc)
	}
}

// refill describes the animation of the leader's last reset of a timer. from is the fraction of the
// timeout that was left at the reset. age is the animation's progress; 1 or more means finished.
func (b *pen) refill(n *trace.NodeState) (from, age float32) {
	r := b.say.Past.Server(n.ID).Reset
	if r.At != n.DeadlineFrom || !r.ByLeader || r.Before == 0 {
		return 0, 1
	}
	// End well before the next heartbeat, so that the timer is seen to run down again.
	duration := min(b.v.span(theme.RefillTime), 0.45*float64(r.At-r.Before))
	return r.Left, float32(float64(max(b.v.since(r.At), 0)) / duration)
}
