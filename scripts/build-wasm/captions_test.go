package main

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/lesson"
	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/internal/runs/museum"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/player"
	"github.com/raftarium/raftarium/viz/scene"
)

// shownEvents seeks to a time as the page does, and returns the events up to that time.
func shownEvents(t *testing.T, p *player.Player, at int64) []trace.Event {
	t.Helper()
	if err := p.SeekTime(raft.Time(at)); err != nil {
		t.Fatal(err)
	}
	p.Tick(0)
	if _, err := playback.UntilPaused(p); err != nil {
		t.Fatal(err)
	}
	events, err := playback.Events(p)
	if err != nil {
		t.Fatal(err)
	}
	return events
}

// verifyStep checks claims against the state that the page shows with the caption steps[i].
func verifyStep(t *testing.T, name string, p *player.Player, steps []lesson.Step, i int,
	claims []string) {
	t.Helper()
	if len(claims) == 0 {
		t.Errorf("%s, step %d: nothing asserts what the caption says", name, i+1)
	}
	for _, spotlight := range []string{steps[i].Named, steps[i].Playing, steps[i].Spotlight} {
		if _, err := scene.ParseSpotlight(spotlight); err != nil {
			t.Errorf("%s, step %d: %v", name, i+1, err)
		}
	}
	since := raft.Time(-1)
	if i > 0 {
		since = raft.Time(steps[i-1].At)
	}
	events := shownEvents(t, p, steps[i].At)
	for _, claim := range claims {
		if err := scenario.Verify(claim, p.Header(), events, since); err != nil {
			t.Errorf("%s, step %d (%.40s...): %v", name, i+1, steps[i].Text, err)
		}
	}
}

func TestExhibitCaptionsDescribeWhatIsShown(t *testing.T) {
	all, err := museum.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range testenv.Sample(all, 8) {
		var x exhibit
		if err := x.play(&e); err != nil {
			t.Fatal(err)
		}
		p, err := openAtFirstStep(x.URI, x.Steps)
		if err != nil {
			t.Fatal(err)
		}
		verifyStep(t, e.Bug.Name, p, x.Steps, 0, e.Tale.Before)
		verifyStep(t, e.Bug.Name, p, x.Steps, 1, e.Tale.After)
	}
}

// Every step must last at least two seconds in each playback mode: step by step (lesson card and
// presenter mode), continuous (embeds), and film export.
func TestEveryStepLastsTwoSeconds(t *testing.T) {
	testenv.SkipIfShort(t) // plays every exhibit
	ls, err := lessons()
	if err != nil {
		t.Fatal(err)
	}
	xs, err := playedExhibits()
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range xs {
		if x.URI != "" {
			ls = append(ls, lesson.Lesson{Name: x.Name, URI: x.URI, Steps: x.Steps})
		}
	}
	for _, l := range ls {
		for manner, frames := range framesOf(t, &l) {
			for i, next := range l.Steps[1:] {
				from, _ := slices.BinarySearch(frames, raft.Time(l.Steps[i].At))
				to, _ := slices.BinarySearch(frames, raft.Time(next.At))
				if wall := raft.Time(to-from) * playback.Frame; wall < 2*raft.Second {
					t.Errorf("%s, %s: step %d lasts %d ms", l.Name, manner, i+1,
						wall/raft.Millisecond)
				}
			}
		}
	}
}

// framesOf returns the simulated time of each frame, for each playback mode of a lesson.
func framesOf(t *testing.T, l *lesson.Lesson) map[string][]raft.Time {
	t.Helper()
	p, err := openAtFirstStep(l.URI, l.Steps)
	if err != nil {
		t.Fatal(err)
	}
	frames := map[string][]raft.Time{}
	play := func(manner string, to int64) {
		if err := p.PlayTo(raft.Time(to)); err != nil {
			t.Fatal(err)
		}
		seen, err := playback.UntilPaused(p)
		if err != nil {
			t.Fatal(err)
		}
		frames[manner] = append(frames[manner], seen...)
	}
	first, last := l.Steps[0].At, l.Steps[len(l.Steps)-1].At
	for _, s := range l.Steps[1:] {
		play("step by step", s.At)
	}
	play("rewind", first)
	delete(frames, "rewind")
	play("without a stop", last)
	frames["film"] = nil
	for _, m := range p.Retrace(raft.Time(first), raft.Time(last), playback.Frame, 1<<20) {
		frames["film"] = append(frames["film"], m.At)
	}
	return frames
}

func TestALessonHighlightsWhatItsScriptStates(t *testing.T) {
	s, err := scenario.Named("wiped")
	if err != nil {
		t.Fatal(err)
	}
	l, err := lessonOf(s)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"S1 show:disk", "S3 S4 show:disk", "S4 S3 S1 show:disk"} {
		if got := l.Steps[i].Named; got != want {
			t.Errorf("step %d highlights %q, want %q", i+1, got, want)
		}
	}
}
