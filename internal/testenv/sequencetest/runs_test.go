package sequencetest

// This file produces the runs that the tests draw.

import (
	"math"
	"os"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/testenv/statustest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// randomRun returns the run of a seed. In three of four runs a visitor acts at random. The others
// have the swarm's random settings, clients and faults, which duplicate and reorder messages.
func randomRun(t *testing.T, seed uint64) *Run {
	if seed%4 == 0 {
		const duration = 1500 * raft.Millisecond
		v := simulate(t, sim.Swarm(seed, duration))
		for v.now < duration && len(v.Events) < 5000 {
			v.Seek(v.now + 50*raft.Millisecond)
		}
		return v.Run
	}
	// The seeds are consecutive, because statustest chooses features by their remainders.
	run := statustest.NewRun(t, seed-seed/4-1, nil)
	v := NewVisitor(t, run)
	for range run.Moments(v) {
	}
	return v.Run
}

func simulate(t *testing.T, cfg sim.Config) *Visitor {
	t.Helper()
	cluster, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return NewVisitor(t, check.Watch(cluster))
}

func playScript(t *testing.T, script string) *Run {
	t.Helper()
	s, err := scenario.Parse("test", script)
	if err != nil {
		t.Fatal(err)
	}
	return play(t, s)
}

// play runs a scenario to its end.
func play(t *testing.T, s *scenario.Scenario) *Run {
	t.Helper()
	p, err := s.Play()
	if err != nil {
		t.Fatal(err)
	}
	v := NewVisitor(t, p)
	for !p.Over() {
		v.Seek(v.now + 10*raft.Millisecond)
	}
	return v.Run
}

func readRecordingFile(t *testing.T, file string) *Run {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return readRecording(t, data)
}

func readRecording(t *testing.T, data []byte) *Run {
	t.Helper()
	source, err := trace.OpenRecording(data)
	if err != nil {
		t.Fatal(err)
	}
	v := NewVisitor(t, source)
	v.Seek(math.MaxInt64)
	return v.Run
}
