package static

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/rng"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/panel"
)

// These values mirror the rules of the game in features/dare, in which a player injects faults to
// make the cluster lose a write.
const (
	dareMoves = 5
	dareAfter = 3 * raft.Second // how long the cluster runs after the last move
)

// player plays the fault-injection game (features/dare) with random moves.
type player struct {
	cluster *sim.Cluster
	checker *check.Checker
	state   trace.State
	alone   []bool // whether each server is isolated
	moves   []string
	lost    string      // text of the violation that reports a lost write
	book    *panel.Book // nil while searching for a winning game
	events  uint64      // the number of events in the book
}

func newPlayer(t *testing.T, uri, bug string) *player {
	t.Helper()
	cfg, err := sim.ParseURI(uri)
	if err != nil {
		t.Fatal(err)
	}
	if bug != "" {
		if err := mutant.Break(bug, &cfg); err != nil {
			t.Fatal(err)
		}
	}
	c, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return &player{cluster: c, checker: check.New(c.Header()), alone: make([]bool, cfg.Nodes+1)}
}

// run advances the simulation by span.
func (p *player) run(span raft.Time) {
	end := p.cluster.Now() + span
	for reached := raft.Time(-1); reached < end && p.lost == ""; {
		var evs []trace.Event
		evs, reached, _ = p.cluster.Next(end, nil)
		for i := range evs {
			p.record(&evs[i])
			world.Apply(&p.state, nil, &evs[i])
			for _, v := range p.checker.Observe(&evs[i]) {
				if v.Check == "writesKept" && p.lost == "" {
					p.lost = v.Text
					p.record(&trace.Event{At: evs[i].At, Body: v})
				}
			}
		}
	}
}

func (p *player) record(ev *trace.Event) {
	if p.book != nil {
		p.book.Write(p.events, ev, &p.state)
		p.events++
	}
}

// checkReportedWrite plays a winning game, and checks that the view names the write that is lost.
func (p *player) checkReportedWrite(t *testing.T, seed uint64) {
	p.book = panel.NewBook(p.cluster.Header())
	p.play(seed)
	var v panel.View
	panel.Build(&v, &panel.Input{Header: p.cluster.Header(), State: &p.state, Book: p.book,
		Ordinal: p.events})
	write := v.Log.Reported
	if !strings.Contains(p.lost, fmt.Sprintf(" %d of term %d ", write.Index, write.Term)) {
		t.Errorf("the view reports the write %+v for %q", write, p.lost)
	}
}

// move applies a random move to a server, half of the time to the leader. A rejected command does
// not count as a move.
func (p *player) move(r *rng.Rand) {
	s := &p.state.Nodes[r.Below(int64(len(p.state.Nodes)))]
	if k := slices.IndexFunc(p.state.Nodes, func(n trace.NodeState) bool {
		return n.Alive && n.Role == raft.Leader
	}); k >= 0 && r.Below(2) == 0 {
		s = &p.state.Nodes[k]
	}
	cmd := trace.Command{ID: 1, Node: s.ID}
	switch r.Below(7) {
	case 0, 1:
		cmd.Kind = trace.CommandKill
		if !s.Alive {
			cmd.Kind = trace.CommandRestart
		}
	case 2:
		cmd.Kind = trace.CommandPause
		if s.Paused {
			cmd.Kind = trace.CommandResume
		}
	case 3:
		cmd.Kind = trace.CommandCampaign
	case 4, 5:
		p.alone[s.ID] = !p.alone[s.ID]
		cmd.Kind, cmd.Groups = trace.CommandPartition, p.groups()
	case 6:
		clear(p.alone)
		cmd.Kind = trace.CommandHealAll
	}
	at := p.cluster.Now()
	_ = p.cluster.Do(cmd) // the result is reported as an event
	answers, _, _ := p.cluster.Next(at, nil)
	for i := range answers {
		world.Apply(&p.state, nil, &answers[i])
		p.checker.Observe(&answers[i])
		if _, ok := answers[i].Body.(trace.Accepted); ok {
			p.moves = append(p.moves, fmt.Sprintf("%v %v", cmd.Kind, s.ID))
		}
	}
}

// groups returns a single partition group with the servers that are not isolated.
func (p *player) groups() [][]raft.NodeID {
	var together []raft.NodeID
	for id := 1; id < len(p.alone); id++ {
		if !p.alone[id] {
			together = append(together, raft.NodeID(id))
		}
	}
	return [][]raft.NodeID{together}
}

// play plays one game with the given seed.
func (p *player) play(seed uint64) {
	r := rng.New(seed).Split("dare", 0)
	p.run(raft.Time(r.Between(500, 1000)) * raft.Millisecond)
	for len(p.moves) < dareMoves && p.lost == "" {
		p.move(&r)
		waits := [...]int64{0, 10, 50, 200, 400, 800}
		p.run(raft.Time(waits[r.Below(6)]+r.Below(10)) * raft.Millisecond)
	}
	p.run(dareAfter)
}

// TestTheDareIsWonByAFewMoves searches for random games that lose an acknowledged write. It must
// find one at every level except the first, which runs correct Raft.
func TestTheDareIsWonByAFewMoves(t *testing.T) {
	testenv.SkipIfShort(t) // searches thousands of games
	levels := read(t, "features/dare/levels.js")
	uri := regexp.MustCompile(`"(sim:[^"]+)"`).FindStringSubmatch(levels)
	bugs := regexp.MustCompile(`\bbug: "([\w-]*)"`).FindAllStringSubmatch(levels, -1)
	if uri == nil || len(bugs) < 3 || !strings.Contains(levels,
		fmt.Sprintf("MAX_MOVES = %d", dareMoves)) {
		t.Fatalf("levels.js has no cluster, not %d moves, or few levels: %v", dareMoves, bugs)
	}
	const standard, maxGames = 400, 6000 // numbers of games to try
	for _, bug := range bugs {
		games := maxGames
		if bug[1] == "" {
			games = standard
		}
		won := false
		for seed := range games {
			p := newPlayer(t, uri[1], bug[1])
			p.play(uint64(seed))
			if won = p.lost != ""; won {
				newPlayer(t, uri[1], bug[1]).checkReportedWrite(t, uint64(seed))
				t.Logf("%s: game %d: %s: %s", bug[1], seed, strings.Join(p.moves, ", "), p.lost)
				break
			}
		}
		if won != (bug[1] != "") {
			t.Errorf("%q: a write was lost in %d games: %v", bug[1], games, won)
		}
	}
}
