package swarmrun

import (
	"os"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/swarm"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/mutant"
)

// A failure says how to see it again, and is shrunk into a scenario that fails too.
func TestFailureBecomesAScenario(t *testing.T) {
	m, ok := mutant.Named("votes-for-everyone")
	if !ok {
		t.Fatal("the mutant is gone")
	}
	cfg := swarm.Config(2, 5*raft.Second)
	cfg.Raft.Rules = m.Rules()
	r, err := swarm.RunConfig(cfg)
	if err != nil || r.Verdict != swarm.Unsafe {
		t.Fatalf("%+v, %v", r, err)
	}
	o := Options{Dir: t.TempDir() + "/new", MaxShrinkRuns: 100}
	line, err := o.failure(cfg, &r)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(line.Link, "?nodes=") || !strings.Contains(line.Link, "&seed=2&") ||
		!strings.Contains(line.Link, "scenario=swarm") ||
		line.Command != "raftarium swarm --from 2 --seeds 1" {
		t.Errorf("it says %+v", line)
	}
	text, err := os.ReadFile(line.Scenario)
	if err != nil {
		t.Fatal(err)
	}
	s, err := scenario.Parse("seed-2", "bug votes-for-everyone\n"+string(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	played, err := s.Run()
	if err != nil {
		t.Fatal(err)
	}
	if err := played.Err(); err != nil {
		t.Errorf("the scenario does not fail in the same way: %v\n%s", err, text)
	}
	o.MaxShrinkRuns = 0
	if line, err := o.failure(cfg, &r); err != nil || line.Scenario != "" {
		t.Errorf("nothing was to be shrunk: %+v, %v", line, err)
	}
}
