package main

import (
	"testing"

	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/learn/course"
	"github.com/raftarium/raftarium/internal/testenv"
)

func TestEveryLevelLinksToAStepOfTheCourse(t *testing.T) {
	testenv.Slow(t)
	c, err := course.Build()
	if err != nil {
		t.Fatal(err)
	}
	steps := map[string]bool{}
	for _, s := range c.Steps {
		steps[s.ID] = true
	}
	for _, l := range append(levels.All(), levels.Final()) {
		if !steps[l.CourseStep] || l.PaperSection == "" {
			t.Errorf("level %s links to the step %q and to the section %q of the paper", l.ID,
				l.CourseStep, l.PaperSection)
		} else if !l.Optional && c.Step(l.CourseStep).Part > 0 {
			t.Errorf("level %s needs the step %q, which is not in part one", l.ID, l.CourseStep)
		}
	}
}
