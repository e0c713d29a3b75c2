package hub

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// found returns events of a polled server, with sequence numbers that start at n.
func found(id raft.NodeID, n uint64, bodies ...trace.Body) (events []trace.Event) {
	for _, b := range bodies {
		events = append(events, trace.Event{ID: trace.EventID{Node: id, Boot: 1, N: n},
			How: trace.Sampled, Body: b})
		n++
	}
	return events
}

func leads(term raft.Term) trace.Body {
	return trace.Decided{Note: raft.Note{Kind: raft.NoteBecameLeader, Term: term}}
}

// Two servers of another Raft implementation are polled. The second joins later, and both claim to
// lead the same term.
func TestWhatWasFoundAtServersWithoutStreamsIsShown(t *testing.T) {
	f := start(t, Config{Engine: "etcd", Members: []trace.Member{{ID: 1}}})
	v := f.watch()
	if h := v.remote.Header(); h.Engine != "etcd" || h.Caps != trace.Looked || h.Why == "" {
		t.Errorf("the header is %+v", h)
	}
	f.hub.Join(trace.Member{ID: 2})
	whole := func(id raft.NodeID) trace.Body {
		return trace.KeyFrame{State: &trace.State{Nodes: []trace.NodeState{{ID: id, Boot: 1, Known: true,
			Alive: true, Term: 4}}}}
	}
	f.hub.Found(found(1, 1, whole(1), leads(5), trace.Applied{From: 8, To: 9})...)
	f.hub.Found(found(2, 1, whole(2), leads(6))...)
	v.until("both leaders", func() bool { return v.node(1).Term == 5 && v.node(2).Term == 6 })
	if len(v.state.Broken) > 0 {
		t.Errorf("what cannot be judged was judged: %+v", v.state.Broken)
	}
	f.hub.Found(found(2, 3, leads(5))...)
	v.until("the broken promise", func() bool { return len(v.state.Broken) > 0 })
	if v.state.Broken[0].Check != check.Names()[0] {
		t.Errorf("it is %+v", v.state.Broken)
	}
	f.hub.Leave(2)
	f.until("one member", func() bool {
		n := make(chan int, 1)
		f.hub.do(func() { n <- len(f.hub.header.Members) })
		return <-n == 1
	})
}

func TestFoundMetricsAreBounded(t *testing.T) {
	f := start(t, Config{Engine: "etcd", Members: []trace.Member{{ID: 1}}})
	for range 2 * maxScrapeRounds {
		f.hub.FoundMetrics(map[raft.NodeID][]byte{1: []byte("process_resident_memory_bytes 5e7\n")})
	}
	rounds := make(chan int)
	f.hub.do(func() { rounds <- len(f.hub.gauges.rounds) })
	if n := <-rounds; n != maxScrapeRounds {
		t.Errorf("the hub keeps %d rounds, want %d", n, maxScrapeRounds)
	}
}
