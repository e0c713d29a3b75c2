// Package coach plays a visitor's moves in a goal of the course, answers them, and finds hints.
//
// A position is a function of the goal and the list of moves. This package alone decides which
// commands a move issues, and how long the cluster runs afterwards. The page does not issue these
// commands itself: it plays the share link of the resulting run. A route that the search has
// confirmed therefore holds in the page, regardless of when the visitor clicks.
//
// The package is linked into the web UI's WebAssembly binary, so it must not import fmt.
package coach

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// Task is a goal, with its starting position and the moves that it offers.
type Task struct {
	URI        string    // the share link of a run
	At         raft.Time // the moment of that run at which the goal starts
	Condition  string    // in the syntax of package goal
	Impossible bool      // Raft prevents the goal, so hints lead to a failed attempt
	Offers     []Offer
	// Routes are known solutions or attempts. Each is a comma-separated list of moves or labels.
	Routes []string
}

// Offer is one button of a goal. Name is the verb of a Move, or a whole Move if there is a Label.
type Offer struct{ Name, Label string }

// Turn is the result of a move.
type Turn struct {
	// Move is the move that was made. It is empty if the move was not possible, and Text says why.
	Move Move
	// URI is a share link that opens at the time From, before the move. The move ends at Until.
	URI         string
	From, Until raft.Time
	Reached     bool
	Failed      bool     // the move was a failed attempt at an impossible goal
	Text        []string // the answer to the move; never empty
	Spotlight   string   // see scene.ParseSpotlight
}

// Advice is what the coach recommends in a position.
type Advice struct {
	// Route is a sequence of moves that the simulator has confirmed. It is empty if the bounded
	// search found none, which does not prove that there is none.
	Route []Move
	// Text is the hint for the route's first move. If there is no route, it lists what has changed
	// since the start, with the most important sentence first.
	Text []string
}

// Play makes a move in the position after the given history. "kill" restarts a server that is
// down, and "cut" reconnects a server that is cut off.
func (t *Task) Play(history []Move, m Move) (Turn, error) {
	_, before, err := t.replay(history)
	if err != nil {
		return Turn{}, err
	}
	m = before.toggle(m)
	p, refusal := before.after(m)
	if p == nil {
		return Turn{Text: []string{refusal}}, nil
	}
	from := before.cluster.Now()
	report := p.judge.Report(from)
	uri, err := p.link(t.URI, from)
	return Turn{Move: m, URI: uri, From: from, Until: p.cluster.Now(), Reached: report.Reached,
		Failed: t.Impossible && report.Stopped && !report.Unanswered,
		Text:   p.answer(before, m, report), Spotlight: report.Spotlight}, err
}

// Advise searches for a route from the position after the given history. previous is the route that
// was advised before the last move. Because its remainder is tried first, the route gets shorter
// with every hint that the visitor follows.
func (t *Task) Advise(history, previous []Move) (Advice, error) {
	start, p, err := t.replay(history)
	if err != nil {
		return Advice{}, err
	}
	if route := t.search(p, previous); len(route) > 0 {
		return Advice{route, t.hint(p, route[0])}, nil
	}
	changes := append(p.judge.Changes(start.judge), p.judge.TermChanges(start.judge)...)
	if effect := p.effect(start, ""); effect != "" {
		changes = append(changes, effect)
	}
	return Advice{Text: changes}, nil
}

// CheckRoutes returns an error unless every known route works from the starting position.
func (t *Task) CheckRoutes() error {
	start, err := t.start()
	if err != nil {
		return err
	}
	for i, route := range t.routes() {
		s := t.newSearch(start)
		s.try(route)
		if !slices.Equal(s.best, route) {
			return fmt.Errorf("the route %q does not work with the goal's moves", t.Routes[i])
		}
	}
	return nil
}

// replay returns the starting position, and the position after the moves.
func (t *Task) replay(history []Move) (start, p *position, err error) {
	if start, err = t.start(); err != nil {
		return nil, nil, err
	}
	p = start
	for _, m := range history {
		var refusal string
		p, refusal = p.after(m)
		if p == nil {
			return nil, nil, fmt.Errorf("replaying the move %q: %s", string(m), refusal)
		}
	}
	return start, p, nil
}

// routes parses t.Routes.
func (t *Task) routes() [][]Move {
	routes := make([][]Move, len(t.Routes))
	for i, text := range t.Routes {
		for name := range strings.SplitSeq(text, ", ") {
			for _, o := range t.Offers {
				if o.Label == name {
					name = o.Name
				}
			}
			routes[i] = append(routes[i], Move(name))
		}
	}
	return routes
}

// Moves returns all moves that the task offers in a cluster of the given size.
func (t *Task) Moves(servers int) (moves []Move) {
	for _, o := range t.Offers {
		if !needsServer(o.Name) {
			moves = append(moves, Move(o.Name))
			continue
		}
		for id := raft.NodeID(1); int(id) <= servers; id++ {
			moves = append(moves, on(o.Name, id))
			if verb, ok := opposites[o.Name]; ok {
				moves = append(moves, on(verb, id))
			}
		}
	}
	return moves
}
