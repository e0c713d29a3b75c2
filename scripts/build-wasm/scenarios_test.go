package main

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/trace"
)

// Each scenario of the page plays as the text does: to the same hash, with nobody but the link.
func TestLessonsPlayAsTheirScenarios(t *testing.T) {
	testenv.Slow(t)
	ls, err := lessons()
	if err != nil {
		t.Fatal(err)
	}
	if len(ls) < 25 {
		t.Errorf("the page has %d scenarios", len(ls))
	}
	for _, l := range ls {
		s, err := scenario.Named(l.Name)
		if err != nil {
			t.Fatal(err)
		}
		want, err := s.Run()
		if err != nil {
			t.Fatal(err)
		}
		r, err := branch.OpenIn(l.URI, mutant.Break)
		if err != nil {
			t.Errorf("%s: %v", l.Name, err)
			continue
		}
		for events, hash := uint64(0), uint64(0); events < want.Events; {
			evs, _, err := r.Next(want.At, make([]trace.Event, 0, 1))
			if err != nil || len(evs) == 0 {
				t.Errorf("%s: %d of %d events, %v", l.Name, events, want.Events, err)
				break
			}
			if evs[0].Body.Kind().InRun() {
				events, hash = events+1, trace.HashEvent(hash, &evs[0])
			}
			if events == want.Events && hash != want.Hash {
				t.Errorf("%s: another run: %x, want %x", l.Name, hash, want.Hash)
			}
		}
		last := raft.Time(-1)
		for _, c := range l.Steps {
			if raft.Time(c.At) < last || c.Text == "" {
				t.Errorf("%s: %q at %d", l.Name, c.Text, c.At)
			}
			last = raft.Time(c.At)
		}
	}
}

// A question is on the page with the caption that asks it, and nothing that tells what came stands
// beside it.
func TestLessonsAskWhatTheirScenariosAsk(t *testing.T) {
	testenv.Slow(t)
	ls, err := lessons()
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range ls {
		s, err := scenario.Named(l.Name)
		if err != nil {
			t.Fatal(err)
		}
		next := 0
		for _, step := range s.Steps {
			if step.Question == nil {
				continue
			}
			for next < len(l.Steps) && l.Steps[next].Question == nil {
				next++
			}
			if next == len(l.Steps) || l.Steps[next].Question.Text != step.Question.Text ||
				!strings.HasSuffix(l.Steps[next].Text, step.Text) {
				t.Errorf("%s: %q is not asked at its caption", l.Name, step.Question.Text)
			}
			next++
		}
	}
}
