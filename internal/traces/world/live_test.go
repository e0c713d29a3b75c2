package world_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// live is a simulated cluster without clients, and the state that its events fold to.
type live struct {
	t      *testing.T
	c      *sim.Cluster
	s      trace.State
	leader raft.NodeID   // who led at first
	rest   []raft.NodeID // the others
}

// steady runs servers until one leads and all follow it.
func steady(t *testing.T, servers int) *live {
	t.Helper()
	cfg := sim.DefaultConfig()
	cfg.Nodes, cfg.Seed, cfg.Clients = servers, 7, 0
	c, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	l := &live{t: t, c: c}
	l.until("all follow a leader", func(s *trace.State) bool {
		for i := range s.Nodes {
			if s.Nodes[i].Leader == 0 || s.Nodes[i].Commit == 0 {
				return false
			}
		}
		return len(s.Nodes) == servers
	})
	for i := range l.s.Nodes {
		if n := &l.s.Nodes[i]; n.Role == raft.Leader {
			l.leader = n.ID
		} else {
			l.rest = append(l.rest, n.ID)
		}
	}
	return l
}

// until goes on, event by event, until something is so.
func (l *live) until(what string, so func(*trace.State) bool) {
	l.t.Helper()
	for !so(&l.s) {
		evs, at, err := l.c.Next(l.s.At+20*raft.Second, make([]trace.Event, 0, 1))
		if err != nil || len(evs) == 0 {
			l.t.Fatalf("%s does not come by %d: %v\n%s", what, at, err, worldtest.Describe(&l.s, nil))
		}
		world.Apply(&l.s, nil, &evs[0])
	}
}

// run goes on for some milliseconds.
func (l *live) run(millis raft.Time) {
	l.t.Helper()
	until := l.s.At + millis*raft.Millisecond
	for _, ev := range advance(l.t, l.c, nil, until) {
		world.Apply(&l.s, nil, &ev)
	}
	l.s.At = until
}

// do gives commands and lets a millisecond pass.
func (l *live) do(cs ...trace.Command) {
	l.t.Helper()
	for _, c := range cs {
		if err := l.c.Do(c); err != nil {
			l.t.Fatal(err)
		}
	}
	l.run(1)
}

// each does the same to several servers.
func (l *live) each(kind trace.CommandKind, ids ...raft.NodeID) {
	l.t.Helper()
	for _, id := range ids {
		l.do(trace.Command{Kind: kind, Node: id})
	}
}

func (l *live) parts(groups ...[]raft.NodeID) {
	l.t.Helper()
	l.do(trace.Command{Kind: trace.CommandPartition, Groups: groups})
}

func (l *live) heal() { l.do(trace.Command{Kind: trace.CommandHealAll}) }

func (l *live) write(node raft.NodeID) {
	l.t.Helper()
	l.do(trace.Command{Kind: trace.CommandPropose, Node: node, Key: "x", Value: "9"})
}

func (l *live) read(node raft.NodeID) {
	l.t.Helper()
	l.do(trace.Command{Kind: trace.CommandRead, Node: node, Key: "x"})
}

func (l *live) change(c raft.Change) {
	l.t.Helper()
	l.do(trace.Command{Kind: trace.CommandChange, Change: c})
}

// TestWhatNobodyPlannedStaysToBeSeen for a second, as on a running cluster it is over before a frame
// is drawn. Under load a few stand for all, and what was planned goes at once.
func TestWhatNobodyPlannedStaysToBeSeen(t *testing.T) {
	st := cluster()
	send := func(due raft.Time) trace.EventID {
		return st.at(st.s.At, 1, 1, trace.Sent{Due: due, Message: raft.Message{From: 1, To: 2,
			Body: &raft.AppendEntries{}}})
	}
	first := send(0)
	st.tell(2, 1, trace.Delivered{Msg: first})
	if f := st.s.Flights; len(f) != 1 || f[0].Fate != trace.Arrived || f[0].FateAt != st.s.At {
		t.Fatalf("it has arrived, and stands as %+v", f)
	}
	st.tell(2, 1, trace.Delivered{Msg: first}) // told twice
	for range 100 {
		st.at(st.s.At, 2, 1, trace.Delivered{Msg: send(0)})
	}
	st.at(st.s.At, 2, 1, trace.Delivered{Msg: send(st.s.At + 9)})
	if len(st.s.Flights) != 1 {
		t.Errorf("of a hundred at once %d stay", len(st.s.Flights))
	}
	st.at(st.s.At+2*raft.Second, 1, 1, trace.Resumed{})
	if len(st.s.Flights) != 0 {
		t.Errorf("two seconds later there are %d", len(st.s.Flights))
	}
}

func TestASilentServerHasNoWaitingRequests(t *testing.T) {
	var s trace.State
	for id := raft.NodeID(1); id <= 2; id++ {
		world.Apply(&s, nil, &trace.Event{ID: trace.EventID{Node: id, Boot: 1, N: 1},
			Body: trace.Requested{Op: "put", Key: "x"}})
	}
	world.Apply(&s, nil, &trace.Event{Body: trace.Silent{Node: 1}})
	if len(s.Requests) != 1 || s.Requests[0].Node != 2 {
		t.Errorf("the requests are %+v", s.Requests)
	}
}
