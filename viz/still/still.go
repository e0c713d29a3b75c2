// Package still draws a run at a single moment, as the stage would show it there.
package still

import (
	"errors"
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/theme"
)

// View is how the picture is to be.
type View struct {
	Width, Height float32 // in CSS pixels; from 160 to 8192, others are brought there
	Scale         float32 // pixels of the picture in a CSS pixel; 0 counts as 1
	Dark          bool
	Hidden        scene.Hidden
	Layout        scene.Layout
	Spotlight     scene.Spotlight
	Bare          bool // SVG leaves out the text below the picture
	// Bodies has the contents of the entries, for Paper. SVG collects them from the events.
	Bodies *trace.Bodies
	// Receipts are the visitor's writes and reads. Only Paper needs them; SVG derives its own.
	Receipts []receipts.Receipt
	// Past holds the events that led to the state, or is nil. Only Paper needs it; SVG derives its
	// own.
	Past *scene.Past
	// Assessment is that of the state and of Receipts, for Paper. If it is nil, Paper assesses them
	// without the events that led there.
	Assessment *assessment.Assessment
	// Header describes the source. It supplies a disabled rule, and the server names of a lab run.
	Header trace.Header
	// Translate returns a label in the language of the picture. If it is nil, labels stay in
	// English.
	Translate func(string) string
}

// The least and the most of a picture's sides, in CSS pixels.
const (
	leastSide = 160
	mostSide  = 8192
)

// End is a moment after all events: the picture is then that of the last one.
const End raft.Time = 1 << 62

// SVG draws the state after all events up to a moment, but after no more than the given number of
// events; 0 is no limit. A text below the picture explains the state. next returns the events in
// order, and io.EOF at the end; SVG returns its other errors.
func SVG(next func(*trace.Event) error, at raft.Time, events uint64, v View) (string, error) {
	var s trace.State
	var ev trace.Event
	v.Bodies, v.Past = &trace.Bodies{}, &scene.Past{}
	var yours receipts.Log
	var history assessment.History
	for k := uint64(0); ; k++ {
		err := next(&ev)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return "", err
		}
		if ev.At > at || events > 0 && s.Events >= events && ev.Body.Kind().InRun() {
			break
		}
		history.Before(k, &ev, &s)
		world.Apply(&s, v.Bodies, &ev)
		history.After(k, &ev, &s)
		yours.Observe(k, &ev, &s)
		v.Past.Add(&ev)
	}
	if at < End {
		s.At = max(s.At, at)
	}
	v.Receipts = yours.At(nil, math.MaxUint64, s.At)
	a := new(assessment.Assessor).Assess(assessment.Input{State: &s, Header: &v.Header,
		Receipts: v.Receipts, History: &history, Ordinal: math.MaxUint64})
	v.Assessment = a
	p := Picture(&s, v)
	if !v.Bare {
		t := look(v)
		subtitle := status.Subtitle(a, false)
		p.Tell(&t, subtitle.Title.Title(), subtitle.Text())
	}
	names := servernames.Of(&v.Header)
	for i := range p.Shapes {
		p.Shapes[i].Text = names.Relabel(p.Shapes[i].Text)
	}
	root, shapes, _ := strings.Cut(scene.SVG(p), "\n")
	title := fmt.Sprintf("A Raft cluster at %.3f s", float64(s.At)/float64(raft.Second))
	return root + "\n<title>" + title + "</title>\n" + shapes, nil
}

// Picture returns the shapes of a state.
func Picture(s *trace.State, v View) *scene.Picture {
	k := max(v.Scale, 1)
	var p scene.Picture
	var measure func(string, bool) float32
	if v.Translate != nil {
		measure = func(text string, bold bool) float32 {
			return scene.EstimateWidth(v.Translate(text), 1, bold)
		}
	}
	scene.Build(&p, s, scene.View{Width: side(v.Width) * k, Height: side(v.Height) * k, Scale: k,
		Theme: look(v), Now: s.At, Speed: 1.0 / 60, Hidden: v.Hidden, Layout: v.Layout,
		Spotlight: v.Spotlight, Bodies: v.Bodies, Receipts: v.Receipts, Past: v.Past,
		Assessment: v.Assessment, Measure: measure})
	for i := range p.Shapes {
		if shape := &p.Shapes[i]; v.Translate != nil && shape.Kind == scene.Text {
			shape.Text = v.Translate(shape.Text)
		}
	}
	return &p
}

func look(v View) theme.Theme {
	if v.Dark {
		return theme.Dark()
	}
	return theme.Light()
}

func side(n float32) float32 { return min(max(n, leastSide), mostSide) }
