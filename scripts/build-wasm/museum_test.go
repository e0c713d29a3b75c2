package main

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/lesson"
	"github.com/raftarium/raftarium/internal/runs/museum"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft/mutant"
)

// The museum's hall shows an exhibit's heading. If a lesson demonstrates the bug, the exhibit and
// the menu show that lesson's title.
func TestAnExhibitHasOneName(t *testing.T) {
	testenv.Slow(t)
	library, err := lessons()
	if err != nil {
		t.Fatal(err)
	}
	titles := map[string]string{}
	for _, l := range library {
		titles[l.Name] = l.Title
	}
	for _, m := range mutant.All() {
		tale, err := museum.TaleOf(&m)
		if err != nil {
			t.Fatal(err)
		}
		if m.Scenario != "" && titles[m.Scenario] != tale.Heading {
			t.Errorf("%s is %q in the hall, but its lesson %s is %q",
				m.Name, tale.Heading, m.Scenario, titles[m.Scenario])
		}
	}
}

// playedExhibits plays the exhibits once for all tests, which must not modify them.
var playedExhibits = sync.OnceValues(playExhibits)

func TestExhibitsShowWhatTheirStoriesState(t *testing.T) {
	testenv.SkipIfShort(t) // plays every exhibit
	all, err := playedExhibits()
	if err != nil {
		t.Fatal(err)
	}
	library, err := lessons()
	if err != nil {
		t.Fatal(err)
	}
	named := map[string]exhibit{}
	for _, x := range all {
		isLesson := slices.ContainsFunc(library, func(l lesson.Lesson) bool { return l.Name == x.Name })
		if _, taken := named[x.Name]; taken || isLesson && x.Stages != "" {
			t.Errorf("two runs have the name %s", x.Name)
		}
		named[x.Name] = x
	}
	votes := named["vote-forgotten"]
	for element, want := range map[string]bool{"logs": true, "client": true, "vote": false} {
		if slices.Contains(votes.Hidden, element) != want {
			t.Errorf("vote-forgotten hides %q; want %s hidden: %v", votes.Hidden, element, want)
		}
	}
	steps := named["ack-own-last-index"].Steps
	if steps[0].Playing != "S2 S3" || !strings.HasPrefix(steps[1].Named, "S3:e18 S2:e18") {
		t.Errorf("ack-own-last-index highlights %q and then %q", steps[0].Playing, steps[1].Named)
	}
}
