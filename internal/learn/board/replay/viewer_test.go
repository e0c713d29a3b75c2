package replay

import (
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/internal/learn/board/notation"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/trace"
)

// viewer follows a source as the page does, and fails the test at a violation.
type viewer struct {
	t      *testing.T
	name   string
	source trace.Source
	state  trace.State
	now    raft.Time
	seen   func(*trace.Event) // called after each event; may be nil
}

func open(t *testing.T, name, uri string) *viewer {
	t.Helper()
	source, err := branch.Open(uri)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return &viewer{t: t, name: name, source: source}
}

func (v *viewer) runTo(until raft.Time) {
	v.t.Helper()
	v.now = until
	for buffer := make([]trace.Event, 0, 32); ; {
		events, _, err := v.source.Next(until, buffer)
		if err != nil {
			v.t.Fatalf("%s: %v", v.name, err)
		}
		if len(events) == 0 {
			return
		}
		for i := range events {
			if broken, ok := events[i].Body.(trace.Violation); ok {
				v.t.Fatalf("%s: %s", v.name, broken.Text)
			}
			if world.Apply(&v.state, nil, &events[i]); v.seen != nil {
				v.seen(&events[i])
			}
		}
	}
}

func (v *viewer) do(c trace.Command, wait raft.Time) {
	v.t.Helper()
	if err := v.source.Do(c); err != nil {
		v.t.Fatal(err)
	}
	v.runTo(v.now + wait)
}

// position returns what the viewer sees. Its term is the highest one of any server.
func (v *viewer) position() *board.Position {
	p := &board.Position{}
	for _, n := range v.state.Nodes {
		var log board.Log
		for i := raft.Index(1); i <= n.Log.Last().Index; i++ {
			term, _ := n.Log.TermAt(i)
			log = log.Append(term)
		}
		if p.Logs = append(p.Logs, log); n.Term > p.NamedTerm {
			p.NamedTerm, p.Leader = n.Term, 0
		}
		if !n.Alive {
			p.Down = append(p.Down, n.ID)
		} else if n.Role == raft.Leader && n.Term == p.NamedTerm {
			p.Leader = n.ID
		}
	}
	return p
}

// randomCommand returns a command that a visitor could issue. The simulator may refuse it.
func randomCommand(r *rand.Rand, servers int) trace.Command {
	kinds := []trace.CommandKind{trace.CommandCampaign, trace.CommandCampaign, trace.CommandPropose,
		trace.CommandPropose, trace.CommandPropose, trace.CommandRead, trace.CommandKill,
		trace.CommandRestart, trace.CommandRestart, trace.CommandPartition, trace.CommandHealAll}
	c := trace.Command{Kind: kinds[r.IntN(len(kinds))], Node: raft.NodeID(1 + r.IntN(servers)),
		Key: "x", Value: "0", Groups: make([][]raft.NodeID, 2)}
	if c.Kind == trace.CommandPropose {
		c.Node = 0
	}
	for id := range raft.NodeID(servers) {
		side := r.IntN(2)
		c.Groups[side] = append(c.Groups[side], id+1)
	}
	return c
}

func parse(t *testing.T, text string) *board.Position {
	t.Helper()
	p, err := notation.Parse(text)
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	return p
}

// possiblePositions returns the possible positions of the table, and some special cases.
func possiblePositions(t *testing.T) (all []*board.Position) {
	file, err := os.ReadFile("../testdata/positions.tsv")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(file)) {
		if logs, _, possible := strings.Cut(line, "\tpossible\t"); possible {
			all = append(all, parse(t, logs))
		}
	}
	for _, text := range []string{"-", "1", "- term 3", "2 2 5 term 7", "1 3 down", "1 leader", "-/-",
		"-/-/- term 2", "- leader/-/-", "1/1/1", "1 down/1 down/1 down", "1 leader down/1/1",
		"1 1/1/1 term 4", "1 1 down/1/1 term 2", "1 2 2/1 3/1 2 2 term 4", "1 2 leader/1 down",
		"1 2 4 leader/1 2/1 2/1/1 3 down", "1 2 4 leader/1 2 4/1 2 4/1/1 3 down",
		"1 1 1 4 4 5 5 6 6 6 leader/1 1 1 4 4 5 5 6 6/1 1 1 4/1 1 1 4 4 5 5 6 6 6 6/" +
			"1 1 1 4 4 5 5 6 6 6 7 7/1 1 1 4 4 4 4/1 1 1 2 2 2 3 3 3 3 3",
	} {
		all = append(all, parse(t, text))
	}
	return all
}
