// Package sequencepanel supplies the page's Sequence layout with pictures of the run that is
// watched. Package sequence arranges the rows and sequencesvg draws them. This package chooses the
// events, and encodes the result for static/features/sequence.
package sequencepanel

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/labels"
	"github.com/raftarium/raftarium/internal/explain/mermaid"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

const (
	// pageEvents is about the number of drawn events in a picture. Opened folds add to it, up to
	// maxPageEvents.
	pageEvents    = 400
	maxPageEvents = 3000

	maxAnswerBytes = 1 << 20 // the size of the page's buffer
	compactHeight  = 340     // in CSS pixels; a shorter panel gets sequencesvg.View.Compact
)

// Request describes the picture that the page needs.
type Request struct {
	Line     *world.Timeline
	Receipts *receipts.Log
	Position uint64 // the playback position, as the number of events before it
	// Until ends the picture before the playback position, while the visitor reads earlier rows.
	// It is ignored if it is 0 or not in the past.
	Until         uint64
	Width, Height int    // of the panel, in CSS pixels
	Unfolded      string // the opened folds, as pairs of ordinals that are separated by spaces
	Selected      uint64 // the ordinal of the selected event, if HasSelection
	HasSelection  bool
	Details       bool           // the opposite of sequence.Options.Summary
	SetUpEnd      raft.Time      // see sequence.Recorder.OmitSetUpWrites
	Labels        *labels.Labels // see sequencesvg.View; it may be nil
}

// Panel draws the pictures of one page. The zero Panel has recorded nothing.
type Panel struct {
	run     uint64 // counts the timelines that were shown, so that the page notices another one
	window  window
	view    sequencesvg.View
	stale   bool    // the view has changed since the last picture
	last    Request // of the last picture
	diagram *sequence.Diagram
	end     *world.Cursor // at the end of the diagram
}

// SetLook sets the theme and the language. See sequencesvg.View for the functions, which may be
// nil. Their results are cached until the next call.
func (p *Panel) SetLook(dark bool, translate func(string) string,
	measure func(text string, bold bool) float32) {
	p.view, p.stale = sequencesvg.View{Dark: dark}, true
	if translate != nil {
		p.view.Translate = cached(translate)
	}
	if measure != nil {
		regular := cached(func(text string) float32 { return measure(text, false) })
		heavy := cached(func(text string) float32 { return measure(text, true) })
		p.view.Measure = func(text string, bold bool) float32 {
			if bold {
				return heavy(text)
			}
			return regular(text)
		}
	}
}

// Release frees the recorded events and the timeline.
func (p *Panel) Release() { *p = Panel{run: p.run, view: p.view} }

// Draw returns a picture as JSON, or nil if it would be the same as the last one.
func (p *Panel) Draw(r Request) []byte {
	if r.Line != p.last.Line {
		p.Release()
		p.run++
		p.end = r.Line.Cursor()
		r.Until, r.Unfolded = 0, "" // they refer to the previous timeline
	}
	if r.Until <= r.Line.First() || r.Until > r.Position {
		r.Until = r.Position
	}
	r.Position = 0 // only Until affects the picture
	if r == p.last && !p.stale {
		return nil
	}
	if r.SetUpEnd != p.last.SetUpEnd {
		p.window = window{}
	}
	p.last, p.stale = r, false
	p.window.recordUntil(&r)
	p.end.SeekOrdinal(r.Until)

	view := p.view
	view.Width = r.Width
	view.Compact = r.Height < compactHeight
	view.Now = p.end.State()
	view.Labels = p.labels()
	options := optionsFor(&r)
	for {
		p.diagram = p.arrange(options)
		answer := p.encode(sequencesvg.Draw(p.diagram, view))
		options.MaxEvents /= 2
		if len(answer) <= maxAnswerBytes || options.MaxEvents == 0 {
			return answer
		}
	}
}

func (p *Panel) labels() labels.Labels { return *cmp.Or(p.last.Labels, &labels.Labels{}) }

// arrange returns the diagram of one page. If the selected event is on the previous page, it
// includes that page, so that the visitor can select an episode that spans both.
func (p *Panel) arrange(o sequence.Options) *sequence.Diagram {
	recorder, selected := p.window.recorder, p.last.Selected
	d := recorder.Diagram(o)
	earlier := sequence.Range{From: recorder.Events().From, To: d.Events.From}
	if !p.last.HasSelection || !earlier.Contains(selected) {
		return d
	}
	o.MaxEvents *= 3 // a diagram may hold only two thirds of its limit, and this needs two pages
	if longer := recorder.Diagram(o); longer.Events.Contains(selected) {
		return longer
	}
	return d
}

func optionsFor(r *Request) sequence.Options {
	o := sequence.Options{Until: r.Until, Summary: !r.Details}
	events := uint64(pageEvents)
	for pair := range slices.Chunk(parseOrdinals(r.Unfolded), 2) {
		if len(pair) == 2 && pair[0] < min(pair[1], r.Until) {
			o.Unfold = append(o.Unfold, sequence.Range{From: pair[0], To: pair[1]})
			events += min(pair[1]-pair[0], maxPageEvents)
		}
	}
	scale := max(len(r.Line.Edge().Nodes)/10, 1) // a row of a large cluster has more events
	o.MaxEvents = int(min(events, maxPageEvents)) * scale
	return o
}

// Export returns the rows from..to-1 of the last picture as a JSON string. The format is "mermaid"
// or "svg". It returns nil if the picture has no such rows, or if they are too many for Mermaid.
func (p *Panel) Export(format string, from, to int) []byte {
	if p.diagram == nil || from < 0 || from >= to || to > len(p.diagram.Rows) {
		return nil
	}
	rows := p.diagram.Slice(from, to)
	if format == "svg" {
		// The file is shown by other programs, so the page's theme, font and width do not apply.
		view := sequencesvg.View{Translate: p.view.Translate, Labels: p.labels()}
		return panel.AppendText(nil, sequencesvg.Draw(rows, view).Document())
	}
	text, err := mermaid.WriteWithLabels(rows, p.labels())
	if err != nil {
		return nil
	}
	return panel.AppendText(nil, text)
}

// maxCached bounds a cache of texts, which grows because texts contain indexes and times.
const maxCached = 8192

// cached returns f with a cache. Each call of the page's functions crosses to JavaScript.
func cached[T any](f func(string) T) func(string) T {
	results := map[string]T{}
	return func(text string) T {
		result, ok := results[text]
		if !ok {
			if len(results) >= maxCached {
				clear(results)
			}
			result = f(text)
			results[text] = result
		}
		return result
	}
}
