package native

import (
	"fmt"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

func TestPythonThreadsArePausedBeforeLocksAndSaves(t *testing.T) {
	p := sharedCases(t, "cases.py")
	s := boot(t, p, step.Boot{ListPoints: true})
	points := s.process.Step(0, [][]byte{message(`"type":"sections"`)}).Reached
	var have []string
	for _, point := range points {
		have = append(have, fmt.Sprintf("%s:%d %t", point.File, point.Line, point.Save))
	}
	want := []string{marked(t, "cases.py", "section") + " false",
		marked(t, "cases.py", "condition") + " false", marked(t, "cases.py", "save") + " true"}
	if !slices.Equal(have, want) || p.Info().ThreadNoun != "thread" {
		t.Fatalf("reached %q, want %q", have, want)
	}

	// The paused thread is the only one, so nothing waits for input or a timeout.
	s = boot(t, p, step.Boot{})
	process := s.process.(step.Pausable)
	process.Pause(step.Pause{ID: 1, Point: points[0]})
	process.Pause(step.Pause{ID: 2, Point: points[1], Skip: 1})
	process.Pause(step.Pause{ID: 3, Point: points[2]})
	process.Resume(1)
	s.send("sections", "sections").run(raft.Second)
	for _, id := range []int{3, 2} {
		process.Resume(id)
		s.send().run(raft.Second)
	}
	s.wantSent("0 first", "0 second", "1000 save", "1000 first", "2000 second", "2000 save")
}
