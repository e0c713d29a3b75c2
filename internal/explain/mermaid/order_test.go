package mermaid

import (
	"strconv"
	"strings"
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
	return recorder.Diagram(sequence.Options{Summary: seed%2 == 0})
}

// An arrow claims to arrive where it stands, and to be sent there unless it names a time.
func TestStatementsKeepTheOrderOfEachLifelineInRandomRuns(t *testing.T) {
	for seed := uint64(1); seed <= 40; seed++ {
		d := randomDiagram(t, seed)
		for i := range d.Arrows {
			d.Arrows[i].Label = sequence.Label{Name: "arrow=" + strconv.Itoa(i)}
		}
		text, err := Write(d)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		latest, got := map[raft.NodeID]uint64{}, 0
		for line := range strings.Lines(strings.ReplaceAll(text, lineBreak, " ")) {
			_, label, isArrow := strings.Cut(line, "arrow=")
			if !isArrow {
				continue
			}
			visit := func(id raft.NodeID, ordinal uint64) {
				if ordinal < latest[id] {
					t.Errorf("seed %d: event %d follows event %d at %v: %s", seed, ordinal, latest[id], id, line)
				}
				latest[id] = ordinal
			}
			i, _ := strconv.Atoi(strings.Fields(label)[0])
			a := &d.Arrows[i]
			if !strings.Contains(line, a.Departure()) {
				visit(a.From, a.Tail.Ordinal)
			}
			if strings.Contains(line, ">>") {
				visit(a.To, a.Head.Ordinal)
			}
			got++
		}
		if got != len(d.Arrows) || got == 0 {
			t.Errorf("seed %d: the text has %d messages, want %d", seed, got, len(d.Arrows))
		}
	}
}
