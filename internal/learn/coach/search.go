package coach

import (
	"slices"

	"github.com/raftarium/raftarium/internal/learn/goal"
	"github.com/raftarium/raftarium/raft"
)

// maxSimulated bounds the moves that are simulated to find a route. It is a count and not a
// duration, so that every machine finds the same hint.
const maxSimulated = 300

// maxImproving bounds the moves that are spent on unknown routes once a known one has worked.
const maxImproving = 60

// search looks for a short route from one position.
type search struct {
	root   *node
	moves  []Move // all that the visitor can make
	budget int
	best   []Move
	// attempt is the verb with which an attempt at an impossible goal ends, and otherwise empty.
	attempt string
}

// node caches the positions after each move, so that routes share their common start.
type node struct {
	*position
	route    []Move
	children map[Move]*node // the value is nil if the move is not possible
}

func (t *Task) newSearch(p *position) *search {
	s := &search{root: &node{position: p, children: map[Move]*node{}},
		moves: t.Moves(p.cluster.Servers()), budget: maxSimulated}
	if routes := t.routes(); t.Impossible && len(routes) > 0 {
		s.attempt, _ = routes[0][len(routes[0])-1].parts()
	}
	return s
}

// search returns the shortest route that it finds, or nil. It tries the known routes, then the same
// with other servers or after repairs, and then all moves in breadth-first order.
func (t *Task) search(p *position, previous []Move) []Move {
	s, known := t.newSearch(p), t.routes()
	s.trySuffixes(nil, append([][]Move{previous}, known...))

	repairs := []Move{"heal"}
	for id := raft.NodeID(1); int(id) <= p.cluster.Servers(); id++ {
		repairs = append(repairs, on("restart", id))
	}
	if s.best == nil && t.Impossible {
		s.trySuffixes(repairs, known)
		s.shorten()
	}

	if s.best != nil && (t.Impossible || p.cluster.Now() == t.At) {
		return s.best // a known route teaches more than a shortcut
	}

	for _, m := range s.moves {
		s.try([]Move{m})
	}
	var variants [][]Move
	for _, route := range known {
		variants = append(variants, renamings(route, nil, p.cluster.Servers())...)
	}
	s.trySuffixes(nil, variants)

	if s.best == nil && p.judge.Assess().Leader == nil {
		for id := raft.NodeID(1); int(id) <= p.cluster.Servers(); id++ {
			s.trySuffixes(append(slices.Clip(repairs), on("timeout", id)), known)
		}
	}
	if s.best == nil {
		s.trySuffixes(repairs, variants)
	}

	s.shorten()
	if s.best != nil {
		s.budget = min(s.budget, maxImproving)
	}
	for _, m := range s.moves {
		s.trySuffixes([]Move{m}, known)
	}

	s.breadthFirst()
	s.preferRunning()
	return s.best
}

// trySuffixes tries the prefix followed by each suffix of each route.
func (s *search) trySuffixes(prefix []Move, routes [][]Move) {
	for _, route := range routes {
		for i := range route {
			s.try(slices.Concat(prefix, route[i:]))
		}
	}
}

// try follows a route, and skips the moves that are not possible.
func (s *search) try(route []Move) {
	n := s.root
	for _, m := range route {
		if _, id := m.parts(); n.misdirected(m) {
			m = on("write", n.leaderReaching(id))
		}
		if next := s.child(n, m); next != nil {
			n = next
		}
	}
}

// shorten removes the moves that the best route does not need.
func (s *search) shorten() {
	for i := len(s.best) - 1; i >= 0; i = min(i, len(s.best)) - 1 {
		s.try(slices.Concat(s.best[:i], s.best[i+1:]))
	}
}

// preferRunning replaces a route that starts with the timeout of a server that is down, if the same
// route works with a running server in that role.
func (s *search) preferRunning() {
	route, state := s.best, s.root.judge.State()
	startsDown := func(route []Move) bool {
		verb, id := route[0].parts()
		return verb == "timeout" && !state.Node(id).Alive
	}
	if route == nil || !startsDown(route) {
		return
	}
	s.best, s.budget = nil, maxImproving
	for _, other := range renamings(route, nil, len(state.Nodes)) {
		if s.best == nil && !startsDown(other) {
			s.try(other)
		}
	}
	if s.best == nil {
		s.best = route
	}
}

func (s *search) breadthFirst() {
	for queue := []*node{s.root}; len(queue) > 0 && s.budget > 0; queue = queue[1:] {
		for _, m := range s.moves {
			if next := s.child(queue[0], m); next != nil {
				queue = append(queue, next)
			}
		}
	}
}

// child returns the node after a move, and records its route if it solves the task. It returns nil
// if the move is not possible, cannot improve on the best route, or exceeds the budget. Hints
// never write to a follower, because the course explains redirects only after most goals.
func (s *search) child(n *node, m Move) *node {
	if n.misdirected(m) || (s.best != nil && len(n.route)+1 >= len(s.best)) {
		return nil
	}
	if next, ok := n.children[m]; ok || s.budget == 0 || !slices.Contains(s.moves, m) {
		return next
	}

	p, _ := n.after(m)
	if p == nil {
		n.children[m] = nil
		return nil
	}

	s.budget--
	var report goal.Report
	if verb, _ := m.parts(); verb == s.attempt {
		report = p.judge.Report(n.cluster.Now())
	}
	if report.Unanswered { // such an election teaches nothing
		n.children[m] = nil
		return nil
	}

	next := &node{position: p, route: append(slices.Clip(n.route), m), children: map[Move]*node{}}
	n.children[m] = next
	if p.judge.Reached() || report.ByRule {
		s.best = next.route
	}
	return next
}

// renamings returns one copy of the route for each one-to-one mapping of its servers.
// chosen has the replacements for the first servers that the route names.
func renamings(route []Move, chosen []raft.NodeID, servers int) (routes [][]Move) {
	var named []raft.NodeID
	renamed := slices.Clone(route)
	for i, m := range route {
		verb, id := m.parts()
		if id != 0 && !slices.Contains(named, id) {
			named = append(named, id)
		}
		if k := slices.Index(named, id); k >= 0 && k < len(chosen) {
			renamed[i] = on(verb, chosen[k])
		}
	}
	if len(chosen) == len(named) {
		return [][]Move{renamed}
	}
	for id := raft.NodeID(1); int(id) <= servers; id++ {
		if !slices.Contains(chosen, id) {
			routes = append(routes, renamings(route, append(slices.Clip(chosen), id), servers)...)
		}
	}
	return routes
}
