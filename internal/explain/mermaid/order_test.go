package mermaid

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

func randomDiagram(t *testing.T, seed uint64) *sequence.Diagram {
	const length = 3 * raft.Second
	cfg := sim.DefaultConfig()
	cfg.Seed, cfg.Nemesis = seed, sim.AllFaults(200*raft.Millisecond, length)
	cluster, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	header := cluster.Header()
	recorder := sequence.NewRecorder(&header, nil, 0)
	for events, reached := make([]trace.Event, 0, 1024), raft.Time(0); reached < length; {
		if events, reached, err = cluster.Next(length, events[:0]); err != nil {
			t.Fatal(err)
		}
		for i := range events {
			recorder.Observe(&events[i])
		}
	}
	return recorder.Diagram(sequence.Options{})
}

func TestStatementsKeepTheOrderOfEachLifelineInRandomRuns(t *testing.T) {
	for seed := uint64(1); seed <= 20; seed++ {
		d := randomDiagram(t, seed)
		w := writer{d: d}
		w.numberRequests()
		latest, ends := map[raft.NodeID]uint64{}, 0
		visit := func(row int, id raft.NodeID, ordinal uint64) {
			if ordinal < latest[id] {
				t.Errorf("seed %d, row %d: event %d follows event %d at %v", seed, row, ordinal, latest[id], id)
			}
			latest[id] = ordinal
			ends++
		}
		for row := range d.Rows {
			for _, s := range w.steps(row) {
				if s.tail {
					visit(row, s.From, s.Tail.Ordinal)
				}
				if s.head && s.Lost == "" {
					visit(row, s.To, s.Head.Ordinal)
				}
			}
		}
		want := 0
		for _, a := range d.Arrows {
			if a.Tail.Seen {
				want++
			}
			if a.Head.Seen && a.Lost == "" {
				want++
			}
		}
		if ends != want || ends == 0 {
			t.Errorf("seed %d: the statements have %d ends of arrows, want %d", seed, ends, want)
		}
	}
}
