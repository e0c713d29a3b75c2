package scene

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// network holds the cut links, which are drawn as lines between groups of servers. It does not
// decide who reaches whom, because a link can also be clogged or lossy; see package facts.
type network struct {
	n      int
	cut    []bool   // from*n + to
	cuts   int      // directed
	single [][2]int // the links within a side that are cut, one way or both
	leaks  [][2]int // the directed links that work across a partition, unless it is one-way
	lost   []bool   // of each node, whether it has a single cut link
	marked []bool   // of each node, whether it has one that is not drawn in this frame
	group  []int    // of each node, from 0
	groups int
	oneWay int // 0, or -1: only from group 0 to 1 is cut; or 1: only from 1 to 0
	sides  facts.Sides
	key    []bool // what the sides were placed for

	bridge  []bool        // of each node, whether it is a bridge; see bridge.go
	bridges []raft.NodeID // the IDs of those nodes
	host    int           // the node in whose group the bridges are drawn
}

// wire reads the links; it reports whether any changed since the last time.
func (p *Picture) wire(s *trace.State) bool {
	w := &p.net
	n := len(p.places)
	if len(s.Links) == 0 && w.cuts == 0 && w.n == n {
		return false
	}
	w.n, w.cuts = n, 0
	w.cut = resize(w.cut, n*n)
	for i := range s.Links {
		if !s.Links[i].Link.Cut {
			continue
		}
		a, b := p.lay.find(s.Links[i].From), p.lay.find(s.Links[i].To)
		if a >= 0 && b >= 0 && a != b {
			w.cut[a*n+b] = true
			w.cuts++
		}
	}
	if n > 0 && slices.Equal(w.key, w.cut) {
		return false
	}
	w.key = append(w.key[:0], w.cut...)
	p.findSides()
	w.single, w.leaks = w.single[:0], w.leaks[:0]
	w.lost, w.marked = resize(w.lost, n), resize(w.marked, n)
	for a := range n {
		for b := range n {
			if a < b && w.singleCut(a, b) {
				w.single = append(w.single, [2]int{a, b})
				w.lost[a], w.lost[b] = true, true
			} else if w.leaking(a, b) {
				w.leaks = append(w.leaks, [2]int{a, b})
			}
		}
	}
	return true
}

func resize[T any](s []T, n int) []T {
	if cap(s) < n {
		return make([]T, n)
	}
	s = s[:n]
	clear(s)
	return s
}

// split finds the sides of a partition. Nothing passes between them, or there are two that are cut
// in one direction throughout. A small cluster also has sides between which no link works in both
// directions, if at least half of those links work in neither.
func (w *network) split() {
	bothWays := func(a, b int) bool { return w.cut[a*w.n+b] && w.cut[b*w.n+a] }
	w.oneWay = 0
	w.flood(bothWays)
	before, _ := w.linksAcross()
	w.flood(func(a, b int) bool { return w.cut[a*w.n+b] || w.cut[b*w.n+a] })
	if w.groups == 2 {
		w.oneWay = w.direction()
	}
	severed, others := w.linksAcross()
	if w.oneWay == 0 && (others > severed-before || w.n > maxDetailed) {
		w.flood(bothWays)
	}
}

// linksAcross counts the links between the sides that are cut in both directions, and the others.
func (w *network) linksAcross() (severed, others int) {
	for a := range w.n {
		for b := range a {
			if w.severed(a, b) {
				severed++
			} else if w.apart(a, b) {
				others++
			}
		}
	}
	return severed, others
}

// flood groups the servers that are connected by links that are not broken.
func (w *network) flood(broken func(a, b int) bool) {
	w.sides.SplitBy(w.n, func(a, b int) bool {
		if w.bridge[a] || w.bridge[b] {
			return a == w.host || b == w.host
		}
		return !broken(a, b)
	})
	w.group, w.groups = w.sides.Of, w.sides.Count
}

// direction tells which way two groups are cut: -1 from 0 to 1, 1 from 1 to 0, 0 neither alone.
func (w *network) direction() int {
	var forth, back bool
	for a := range w.n {
		for b := range w.n {
			if w.group[a] != 0 || !w.apart(a, b) {
				continue
			}
			there, here := w.cut[a*w.n+b], w.cut[b*w.n+a]
			if !there && !here {
				return 0
			}
			forth, back = forth || there, back || here
		}
	}
	switch {
	case forth && !back:
		return -1
	case back && !forth:
		return 1
	}
	return 0
}

// divided reports whether the line of a partition runs between two nodes.
func (w *network) divided(a, b int) bool { return w.groups > 1 && w.group[a] != w.group[b] }

// apart reports whether a partition applies to the link between two nodes.
func (w *network) apart(a, b int) bool { return w.divided(a, b) && !w.bridge[a] && !w.bridge[b] }

// Healed appends the directed links that the handle of a cut or a scar heals.
func (p *Picture) Healed(t Target, dst []Pair) []Pair {
	w := &p.net
	id := func(i int) raft.NodeID { return p.places[i].ID }
	switch t.Kind {
	case TargetCut, TargetLink:
		a, b := p.lay.find(t.Node), p.lay.find(t.To)
		for _, q := range [...][2]int{{a, b}, {b, a}} {
			if a >= 0 && b >= 0 && w.cut[q[0]*w.n+q[1]] {
				dst = append(dst, Pair{id(q[0]), id(q[1])})
			}
		}
	case TargetScar:
		for i := range w.cut {
			if w.cut[i] && w.apart(i/w.n, i%w.n) {
				dst = append(dst, Pair{id(i / w.n), id(i % w.n)})
			}
		}
	}
	return dst
}
