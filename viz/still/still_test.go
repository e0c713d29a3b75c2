package still_test

import (
	"encoding/xml"
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/still"
)

// from gives a reader of the first events of a simulation.
func from(t *testing.T, until raft.Time) func(*trace.Event) error {
	t.Helper()
	c, err := sim.New(sim.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	var all []trace.Event
	for reached := raft.Time(-1); reached < until; {
		if all, reached, err = c.Next(until, append(all, make([]trace.Event, 512)...)[:len(all)]); err != nil {
			t.Fatal(err)
		}
	}
	return func(ev *trace.Event) error {
		if len(all) == 0 {
			return io.EOF
		}
		*ev, all = all[0], all[1:]
		return nil
	}
}

// TestAPictureIsThatOfItsMoment draws before an election and behind it, and with as many events as
// are asked for.
func TestAPictureIsThatOfItsMoment(t *testing.T) {
	const second = raft.Second
	draw := func(at raft.Time, events uint64, v still.View) string {
		svg, err := still.SVG(from(t, second), at, events, v)
		if err != nil {
			t.Fatal(err)
		}
		for d := xml.NewDecoder(strings.NewReader(svg)); ; {
			if _, err := d.Token(); errors.Is(err, io.EOF) {
				return svg
			} else if err != nil {
				t.Fatal(err)
			}
		}
	}
	v := still.View{Width: 800, Height: 600}
	early, late := draw(0, 0, v), draw(still.End, 0, v)
	if strings.Contains(early, ">Leader<") || !strings.Contains(late, ">Leader<") {
		t.Error("the moment does not decide whether somebody leads")
	}
	if lines := strings.Split(early, "\n"); lines[1] != "<title>A Raft cluster at 0.000 s</title>" {
		t.Errorf("the first child of the picture is %s, want its title", lines[1])
	}
	if one := draw(second, 1, v); one == late || one != draw(second, 1, v) {
		t.Error("the number of events does not decide what is drawn")
	}
	v.Dark = true
	if draw(still.End, 0, v) == late {
		t.Error("dark is as light")
	}
	if huge := draw(0, 0, still.View{Width: 1e9}); !strings.Contains(huge, `width="8192"`) {
		t.Errorf("a picture has no bounds: %.120s", huge)
	}
}

func TestAnErrorOfTheReaderIsGiven(t *testing.T) {
	want := errors.New("damaged")
	_, err := still.SVG(func(*trace.Event) error { return want }, 0, 0, still.View{})
	if !errors.Is(err, want) {
		t.Errorf("the error is %v", err)
	}
}

// TestAPictureForPaperSaysTheSameInLess holds that nothing but the ground is missing, and what
// the screen says below the picture.
func TestAPictureForPaperSaysTheSameInLess(t *testing.T) {
	v := still.View{Width: 400, Height: 300}
	svg, err := still.SVG(from(t, raft.Second), still.End, 0, v)
	if err != nil {
		t.Fatal(err)
	}
	var s trace.State
	v.Bodies, v.Past = &trace.Bodies{}, &scene.Past{}
	next := from(t, raft.Second)
	in := assessment.Input{State: &s, History: &assessment.History{}}
	for ev := (trace.Event{}); next(&ev) == nil; in.Ordinal++ {
		in.History.Before(in.Ordinal, &ev, &s)
		world.Apply(&s, v.Bodies, &ev)
		in.History.After(in.Ordinal, &ev, &s)
		v.Past.Add(&ev)
	}
	v.Assessment = new(assessment.Assessor).Assess(in)
	paper := still.Paper(&s, v)
	if len(paper) > len(svg)*2/3 {
		t.Errorf("%d bytes on paper, %d on a screen", len(paper), len(svg))
	}
	if strings.Contains(paper, "id=") || strings.Contains(paper, "url(") {
		t.Error("a page could not hold two of them")
	}
	got := words(t, paper)
	rest, same := strings.CutPrefix(words(t, regexp.MustCompile("<title>.*").ReplaceAllString(svg, "")), got)
	if got == "" || !same || !strings.Contains(rest, "leads term 1") {
		t.Errorf("paper says %q, and the screen after that %q", got, rest)
	}
}

// words gives all text of a picture.
func words(t *testing.T, svg string) string {
	t.Helper()
	var all []string
	for d := xml.NewDecoder(strings.NewReader(svg)); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return strings.Join(strings.Fields(strings.Join(all, " ")), " ")
		}
		if err != nil {
			t.Fatal(err)
		}
		if text, ok := token.(xml.CharData); ok {
			all = append(all, string(text))
		}
	}
}
