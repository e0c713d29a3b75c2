package whatif_test

import (
	"fmt"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/whatif"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/trace"
)

// watched is a simulation together with the state that a browser client derives from its events.
type watched struct {
	t      *testing.T
	source trace.Source
	state  trace.State
	bodies trace.Bodies
}

// pass runs the simulation until the given time, and fails the test on any violation.
func (w *watched) pass(until raft.Time) {
	w.t.Helper()
	for w.state.At < until {
		events, reached, err := w.source.Next(until, nil)
		if err != nil {
			w.t.Fatal(err)
		}
		for i := range events {
			world.Apply(&w.state, &w.bodies, &events[i])
			if v, broken := events[i].Body.(trace.Violation); broken {
				w.t.Errorf("%v: %s: %s", events[i].At, v.Check, v.Text)
			}
		}
		if len(events) == 0 {
			w.state.At = reached
		}
	}
}

func (w *watched) do(kind trace.CommandKind, id raft.NodeID) {
	w.t.Helper()
	if err := w.source.Do(trace.Command{Kind: kind, Node: id}); err != nil {
		w.t.Fatal(err)
	}
}

// The test kills one server, partitions another, and starts a new simulation from that state.
func TestASimulationGoesOnFromAMoment(t *testing.T) {
	for _, c := range []struct {
		machine string
		at      raft.Time
	}{{"kv", raft.Second}, {"kv", 30 * raft.Second}, {"ledger", 30 * raft.Second}} {
		for seed := range testenv.Size(8, 2) {
			t.Run(fmt.Sprint(c.machine, c.at/raft.Second, "-", seed), func(t *testing.T) {
				address := fmt.Sprintf("sim:?nodes=5&seed=%d&machine=%s", seed, c.machine)
				first, err := branch.Open(address)
				if err != nil {
					t.Fatal(err)
				}
				was := watched{t: t, source: first}
				was.pass(c.at)
				was.do(trace.CommandKill, 2)
				was.pass(c.at + raft.Second)
				next, err := whatif.Open(address+"&store=moment", &trace.KeyFrame{
					State: was.state.Clone(), Bodies: was.bodies.Newest(1 << 20)})
				if err != nil {
					t.Fatal(err)
				}
				is := watched{t: t, source: next}
				is.pass(raft.Millisecond)
				for i := range was.state.Nodes {
					old, now := &was.state.Nodes[i], &is.state.Nodes[i]
					if now.Alive != (old.ID != 2) || old.Term > now.Term ||
						old.ID != 2 && old.Log.Last().Index != now.Log.Last().Index {
						t.Errorf("S%d: %+v after %+v", old.ID, now, old)
					}
				}
				is.pass(5 * raft.Second)
				is.do(trace.CommandRestart, 2)
				is.pass(10 * raft.Second)
				if n := is.state.Node(2); !n.Alive || n.Commit <= was.state.Node(2).Commit {
					t.Errorf("S2 has not caught up: %+v", n)
				}
				resumes(t, next, &was)
				if _, err := next.Link(trace.Position{}); err == nil {
					t.Error("a link claims to hold the moment")
				}
			})
		}
	}
}

// resumes checks that reopening r from its checkpoint reproduces the same run.
func resumes(t *testing.T, r *whatif.Run, original *watched) {
	t.Helper()
	link, err := r.Checkpoint()
	if err != nil {
		t.Fatal(err)
	}
	again, err := whatif.Open(link, &trace.KeyFrame{State: original.state.Clone(),
		Bodies: original.bodies.Newest(1 << 20)})
	if err != nil {
		t.Fatal(err)
	}
	(&watched{t: t, source: again}).pass(10 * raft.Second)
	wantEvents, want := r.Run.Run()
	if events, hash := again.Run.Run(); hash != want {
		t.Errorf("the resumed run has %d events and hash %x, want %d and %x", events, hash,
			wantEvents, want)
	}
}
