package sequencesvg

// This file chooses where the vertical part of each arrow runs.
//
// An arrow goes down from its source to the track of the row in which it ends, along that track,
// and down into its receiver. The first part runs beside the sender's lifeline if nothing is in the
// way, and otherwise in a lane of the gutter. If no lane is free, a stub replaces it.
//
// A track is the horizontal line of a row. A gutter is the space between two columns of boxes, and
// a lane is a position for a vertical line in it. A stub is a short line that starts just above the
// track, and is not connected to the sender's box.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
)

const (
	// The distances from a lifeline at which lines enter and leave its boxes.
	outerPort = 17
	innerPort = 10

	maxPassedRows = 14  // a longer line would be too difficult to follow
	minBannerGap  = 110 // the width that lines must leave free for the text of a banner or a fold
	clearance     = 5   // between a vertical line and a text
)

type routeKind uint8

const (
	direct routeKind = iota // straight down from its source
	bypass                  // sideways into the gutter, and then down
	stub                    // starts just above its track, below a text that says when it was sent
)

// route is the path of one arrow.
type route struct {
	*sequence.Arrow
	kind      routeKind
	direction int // 1 if it runs to the right, and otherwise -1
	x         int // of its vertical part
	stubTop   int // of a stub: the y coordinate at which it starts
	lane      int // of a bypass: how far x is beyond the middle of the gutter
	side      int // of a bypass: 1 if it is to the right of the sender, and otherwise -1
}

// interval is a horizontal range.
type interval struct{ left, right int }

func between(a, b int) interval { return interval{min(a, b), max(a, b)} }

func (i interval) width() int { return i.right - i.left }

func (i interval) intersect(o interval) interval {
	return interval{max(i.left, o.left), min(i.right, o.right)}
}

// split returns the parts of i that are at least distance away from all of xs.
func (i interval) split(xs []int, distance int) (parts []interval) {
	xs = slices.Clone(xs)
	slices.Sort(xs)
	for _, x := range append(xs, i.right+distance) {
		if part := (interval{i.left, min(x-distance, i.right)}); part.width() > 0 {
			parts = append(parts, part)
		}
		i.left = max(i.left, x+distance)
	}
	return parts
}

// routeArrows routes all arrows, in the order of the rows in which they end.
func (g *drawing) routeArrows() {
	for i := range g.d.Arrows {
		r := &route{Arrow: &g.d.Arrows[i], direction: 1}
		if g.columns[r.To].x < g.columns[r.From].x {
			r.direction = -1
		}
		g.rows[r.Head.Row].ending = append(g.rows[r.Head.Row].ending, r)
		g.rows[r.Tail.Row].starting = append(g.rows[r.Tail.Row].starting, r)
	}
	for i := range g.rows {
		for _, r := range g.rows[i].ending {
			g.chooseRoute(r)
			for row := r.Tail.Row + 1; row <= r.Head.Row && r.kind != stub; row++ {
				g.rows[row].passing = append(g.rows[row].passing, r)
			}
		}
	}
}

func (g *drawing) chooseRoute(r *route) {
	sender := g.columns[r.From]
	if r.Tail.Seen && r.Head.Row-r.Tail.Row <= maxPassedRows && !g.leavesJoinedReplies(r) {
		ports := []int{outerPort, innerPort}
		if isClient(r.To) { // the track may be short, and its label needs the space
			slices.Reverse(ports)
		}
		for _, port := range ports {
			r.kind, r.x = direct, sender.x+r.direction*port
			if g.isClear(r) {
				return
			}
		}
		r.side = g.bypassSide(r)
		for _, lane := range g.lanes {
			r.kind, r.lane = bypass, lane
			r.x = sender.x + r.side*(sender.width/2+lane)
			if g.isClear(r) {
				return
			}
		}
	}
	r.kind, r.x = stub, sender.x+r.direction*outerPort
}

// bypassSide returns the side that faces the receiver, unless the track would then be too short for
// a label, as it is beside a client's narrow column.
func (g *drawing) bypassSide(r *route) int {
	sender := g.columns[r.From]
	track := abs(g.columns[r.To].x-sender.x) - sender.width/2
	opposite := sender.x - r.direction*(sender.width/2+g.gutter)
	if isClient(r.To) && track <= clientColumn/2 && g.margin < opposite && opposite < g.Width {
		return -r.direction
	}
	return r.direction
}

// leavesJoinedReplies reports whether a message is the late copy of a reply, and would branch off a
// track that other servers' replies share.
func (g *drawing) leavesJoinedReplies(r *route) bool {
	return r.Tail.Row < r.Head.Row && g.d.Rows[r.Tail.Row].Note(r.From) == nil &&
		g.rows[r.Tail.Row].joinsReplies()
}

// isClear reports whether the vertical part of a route avoids all boxes and earlier routes.
func (g *drawing) isClear(r *route) bool {
	// In a narrow column, a cross or a ring reaches into the gutter.
	touchesMark := func(other *route) bool {
		return other.Fate != "" && abs(g.columns[other.To].x-r.x) <= outerPort+markSize
	}
	for row := r.Tail.Row + 1; row <= r.Head.Row; row++ {
		if slices.ContainsFunc(g.rows[row].ending, touchesMark) {
			return false
		}
		if r.kind == direct && row < r.Head.Row && g.isOccupied(row, r.From) {
			return false
		}
		for _, other := range g.rows[row].passing {
			if g.overlap(r, other) {
				return false
			}
		}
		isWide := func(i interval) bool { return i.width() >= minBannerGap }
		if g.d.Rows[row].Kind != sequence.EventRow &&
			!slices.ContainsFunc(g.freeIntervals(row, r.x), isWide) {
			return false
		}
	}
	return true
}

// overlap reports whether two routes through one row would cover each other. The messages of one
// broadcast may.
func (g *drawing) overlap(r, other *route) bool {
	if r.Tail.Row != other.Tail.Row {
		return r.x == other.x
	}
	if r.From == other.From {
		return r.x == other.x && (r.Label != other.Label || r.IsReply())
	}
	own, others := between(g.columns[r.From].x, r.x), between(g.columns[other.From].x, other.x)
	return own.intersect(others).width() >= 0
}

// isOccupied reports whether a lifeline has a box, the end of an arrow or a stub in a row.
func (g *drawing) isOccupied(row int, id raft.NodeID) bool {
	l := &g.rows[row]
	return g.d.Rows[row].Note(id) != nil ||
		slices.ContainsFunc(l.starting, func(r *route) bool { return r.From == id }) ||
		slices.ContainsFunc(l.ending, func(r *route) bool {
			return r.To == id || (r.From == id && r.kind != direct)
		})
}

// freeIntervals returns the ranges at the top of a row that no vertical line crosses, including
// further lines at xs.
func (g *drawing) freeIntervals(row int, xs ...int) []interval {
	for _, r := range g.rows[row].passing {
		xs = append(xs, r.x)
	}
	return interval{g.margin + 2, g.Width - 2}.split(xs, clearance)
}
