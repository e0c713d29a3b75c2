package mit

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// toyPoint returns the point at the first statement of the toy that contains text, after the start
// of a function.
func toyPoint(function, text string) step.Point {
	start := strings.Index(toySource(), ") "+function+"(")
	before := toySource()[:start+strings.Index(toySource()[start:], text)]
	return step.Point{File: "raft.go", Line: strings.Count(before, "\n") + 1, Save: text == "Save"}
}

func TestAPausedGoroutineIsOvertakenAndIsNoDeadlock(t *testing.T) {
	testenv.Slow(t)
	s := startServer(t, newLayout, step.Boot{ListPoints: true})
	lock, save := toyPoint("Start", "Lock"), toyPoint("persist", "Save")
	process := s.process.(step.Pausable)
	process.Pause(step.Pause{ID: 1, Point: lock, Skip: 1})
	process.Pause(step.Pause{ID: 2, Point: toyPoint("GetState", "Lock")})
	if s.step(start(100)); !slices.Equal(s.last.Reached, []step.Point{lock, save}) ||
		s.last.Paused != nil {
		t.Fatalf("want Start's lock and the save, but not GetState: %+v", s.last)
	}
	if s.step(start(101)).expect(); !slices.Equal(s.last.Paused, []int{1}) {
		t.Fatalf("paused %v", s.last.Paused)
	}
	s.step(start(1)).expect("started,command:1,index:1,term:1,leader:true", lowerCase,
		"Copy,Entries:[{Term:1,Command:100}]")

	process.Pause(step.Pause{ID: 3, Point: save})
	process.Resume(1)
	if s.step().expect(); !slices.Equal(s.last.Paused, []int{3}) || s.last.Disk != nil {
		t.Fatalf("want a pause before the save: %+v", s.last)
	}
	if f := s.wait(60 * raft.Second); f != nil {
		t.Fatalf("%+v", f)
	}
	process.Resume(3)
	s.step().expect("started,command:101,index:2,term:1,leader:true",
		"applied,index:2,command:101", "snapshot,index:2", "snapshotSaved,holds:2",
		"state,term:2,leader:true")
}
