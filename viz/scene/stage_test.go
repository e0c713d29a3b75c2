//go:build !js

package scene_test

import (
	"fmt"
	"regexp"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
)

// playback plays a scenario on the real core, event by event, and draws it.
type playback struct {
	t       *testing.T
	events  []trace.Event
	state   trace.State
	bodies  trace.Bodies
	view    scene.View
	picture scene.Picture

	header   trace.Header
	history  assessment.History
	receipts *receipts.Log // if it is set, it provides view.Receipts
	ordinal  uint64
	assessor assessment.Assessor
}

func play(t *testing.T, s *scenario.Scenario, layout scene.Layout) *playback {
	t.Helper()
	player, err := s.Play()
	if err != nil {
		t.Fatal(err)
	}
	p := &playback{t: t, view: view(940, 575, 1), header: player.Header()}
	p.header.URI = "sim:?bug=" + s.Bug
	p.view.Layout, p.view.Bodies = layout, &p.bodies
	for at := raft.Time(0); !player.Over() && at < 20*raft.Second; {
		var evs []trace.Event
		if evs, at, err = player.Next(at+raft.Millisecond, make([]trace.Event, 0, 256)); err != nil {
			t.Fatal(err)
		}
		p.events = append(p.events, evs...)
	}
	return p
}

func lesson(t *testing.T, name string, layout scene.Layout) *playback {
	t.Helper()
	s, err := scenario.Named(name)
	if err != nil {
		t.Fatal(err)
	}
	return play(t, s, layout)
}

func script(t *testing.T, servers int, steps string, layout scene.Layout) *playback {
	t.Helper()
	s, err := scenario.Parse("test", fmt.Sprintf("title Test\nnodes %d\njitter 0ms\n"+
		"election 60s 90s\ncheckQuorum off\npreVote off\n%s", servers, steps))
	if err != nil {
		t.Fatal(err)
	}
	return play(t, s, layout)
}

// step applies one event. It returns false at the end.
func (p *playback) step() bool {
	if len(p.events) == 0 {
		return false
	}
	p.history.Before(p.ordinal, &p.events[0], &p.state)
	world.Apply(&p.state, &p.bodies, &p.events[0])
	p.history.After(p.ordinal, &p.events[0], &p.state)
	if p.receipts != nil {
		p.receipts.Observe(p.ordinal, &p.events[0], &p.state)
		p.view.Receipts = p.receipts.At(nil, p.ordinal+1, p.state.At)
	}
	p.ordinal++
	if p.view.Past != nil {
		p.view.Past.Add(&p.events[0])
	}
	p.events, p.view.Now = p.events[1:], p.state.At
	return true
}

// until plays until a condition holds.
func (p *playback) until(what string, holds func() bool) {
	p.t.Helper()
	for !holds() {
		if !p.step() {
			p.t.Fatalf("the run ended before %s", what)
		}
	}
}

func (p *playback) finish() *playback {
	for p.step() {
	}
	return p
}

func (p *playback) assess() *assessment.Assessment {
	return p.assessor.Assess(assessment.Input{State: &p.state, Header: &p.header, Now: p.view.Now,
		Receipts: p.view.Receipts, History: &p.history, Ordinal: p.ordinal, Sampled: p.view.Sampled})
}

func (p *playback) draw() *scene.Picture {
	v := p.view
	v.Assessment = p.assess()
	scene.Build(&p.picture, &p.state, v)
	return &p.picture
}

func (p *playback) spotlight(text string) *scene.Picture {
	p.t.Helper()
	var err error
	if p.view.Spotlight, err = scene.ParseSpotlight(text); err != nil {
		p.t.Fatal(err)
	}
	return p.draw()
}

// flight returns the first message in flight whose body has type T and satisfies ok.
func flight[T raft.Body](p *playback, ok func(f *trace.Flight, body T) bool) *trace.Flight {
	for i := range p.state.Flights {
		f := &p.state.Flights[i]
		if body, is := f.Message.Body.(T); is && f.Fate == trace.Flying && ok(f, body) {
			return f
		}
	}
	return nil
}

// find returns the shapes that satisfy ok.
func find(p *scene.Picture, ok func(s *scene.Shape) bool) (found []scene.Shape) {
	for i := range p.Shapes {
		if ok(&p.Shapes[i]) {
			found = append(found, p.Shapes[i])
		}
	}
	return found
}

func saying(p *scene.Picture, text string) []scene.Shape {
	return find(p, func(s *scene.Shape) bool { return s.Kind == scene.Text && s.Text == text })
}

// narrowWrite matches the text of a write that has room for only one letter.
var narrowWrite = regexp.MustCompile(`^\pL$`)

// cellTexts returns the first line of each cell in a server's log, from left to right.
func cellTexts(p *scene.Picture, id raft.NodeID) (texts []string) {
	x, y, hw, hh := scene.LogArea(p, id)
	found := find(p, func(s *scene.Shape) bool {
		return s.Kind == scene.Text && s.Bold && s.Spot < 0 && s.Align == scene.Centred &&
			!narrowWrite.MatchString(verbatim.Strip(s.Text)) &&
			near(s.X, x) < float64(hw) &&
			near(s.Y, y) < float64(hh)
	})
	slices.SortFunc(found, func(a, b scene.Shape) int { return int(a.X - b.X) })
	for _, s := range found {
		texts = append(texts, s.Text)
	}
	return texts
}

func bothLayouts(t *testing.T, test func(t *testing.T, layout scene.Layout)) {
	for _, layout := range []scene.Layout{scene.LayoutRing, scene.LayoutRows} {
		t.Run(layout.String(), func(t *testing.T) { test(t, layout) })
	}
}

func TestATickDoesNotTouchTheLabelOfItsEntry(t *testing.T) {
	p := script(t, 5, "campaign S1\nrun 100ms\npropose b=350\npropose b=351\npropose b=352\n"+
		"propose b=353\nrun 300ms", scene.LayoutRows).finish()
	for width := float32(340); width < 700; width += 10 {
		p.picture, p.view.Width, p.view.Height = scene.Picture{}, width, 280
		if found := scene.TickedTexts(p.draw()); len(found) > 0 {
			t.Errorf("at width %v, a tick touches %q", width, found)
		}
	}
}
