// Package diagram draws a time range of a recording as a sequence diagram, for 'raftarium export'.
//
// It is not a format of package raft/export, because the web UI's kit would then link the diagram's
// code a second time.
package diagram

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/explain/mermaid"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/sequencesvg"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/export"
	"github.com/raftarium/raftarium/raft/trace"
)

// End is later than every event.
const End raft.Time = math.MaxInt64

// rowMargin is the number of rows beyond the limit at which reading stops. The margin is needed
// because later events can merge a few rows.
const rowMargin = 20

// Options selects the events and the format.
type Options struct {
	From, To raft.Time // both inclusive
	Mermaid  bool      // write Mermaid instead of SVG
	Dark     bool      // draw the SVG for a dark background
}

// duration returns a time as the command line accepts it. Duration.String would use "µs", which is
// difficult to type.
func duration(t raft.Time) string {
	if t > 0 && t < raft.Millisecond {
		return fmt.Sprintf("%dus", t)
	}
	return (time.Duration(t) * time.Microsecond).String()
}

// Export returns the text of the diagram's file. It returns an error if the range has no events.
// If the diagram exceeds mermaid.MaxRows or mermaid.MaxBytes, the error suggests a shorter range.
func Export(r *export.Recording, o Options) (string, error) {
	header := r.Header()
	e := exporter{Options: o, recorder: sequence.NewRecorder(&header, nil, 0)}
	if err := e.read(r); err != nil {
		return "", err
	}
	d := e.recorder.Diagram(sequence.Options{})
	if text, ok := e.renderUnfolded(d); ok {
		return text, nil
	}
	text, err := e.render(d)
	switch {
	case errors.Is(err, mermaid.ErrEmpty):
		return "", fmt.Errorf("the events from %s to %s change nothing that a diagram shows; "+
			"choose a longer range", duration(e.times[0]), duration(e.times[len(e.times)-1]))
	case err != nil:
		return "", e.suggestRange(d, err)
	}
	return text, nil
}

// exporter holds the state of one call of Export.
type exporter struct {
	Options
	recorder *sequence.Recorder
	times    []raft.Time // of the recorded events
}

// read records the events in the range. It stops early once they have too many rows.
func (e *exporter) read(r *export.Recording) error {
	source := r.Source() // unlike r.Events, it adds the violations that nobody has recorded
	defer source.Close()
	previous, nextCheck := raft.Time(-1), 1024
	for events := make([]trace.Event, 0, 256); ; {
		var err error
		events, _, err = source.Next(End, events[:0])
		for i := range events {
			switch ev := &events[i]; {
			case ev.At > e.To:
				return e.checkRange(previous, ev.At)
			case ev.At < e.From && len(e.times) == 0:
				e.recorder.Skip(ev)
				previous = ev.At
			default:
				e.recorder.Observe(ev)
				e.times = append(e.times, ev.At)
			}
		}
		if errors.Is(err, io.EOF) {
			err := e.checkRange(previous, End)
			if err != nil && r.Lost() != "" {
				return fmt.Errorf("%w; the rest of the recording is truncated or damaged", err)
			}
			return err
		}
		if err != nil {
			return err
		}
		if len(e.times) >= nextCheck {
			if len(e.recorder.Diagram(sequence.Options{}).Rows) > mermaid.MaxRows+rowMargin {
				return nil
			}
			nextCheck *= 2 // keeps the total work linear
		}
	}
}

// checkRange returns an error if no event was recorded. previous is the time of the last event
// before the range, or -1, and next is that of the first event after it, or End.
func (e *exporter) checkRange(previous, next raft.Time) error {
	switch {
	case len(e.times) > 0:
		return nil
	case previous < 0 && next == End:
		return errors.New("the recording has no events")
	case previous < 0:
		return fmt.Errorf("--to %s is before the first event, which is at %s", duration(e.To),
			duration(next))
	case next == End:
		return fmt.Errorf("--from %s is after the last event, which is at %s", duration(e.From),
			duration(previous))
	}
	return fmt.Errorf("there are no events from %s to %s; the nearest are at %s and %s",
		duration(e.From), duration(e.To), duration(previous), duration(next))
}

func (e *exporter) render(d *sequence.Diagram) (string, error) {
	switch {
	case e.Mermaid:
		return mermaid.Write(d)
	case len(d.Rows) == 0:
		return "", mermaid.ErrEmpty
	case len(d.Rows) > mermaid.MaxRows:
		return "", mermaid.ErrTooManyRows
	}
	return sequencesvg.Draw(d, sequencesvg.View{Dark: e.Dark}).Document(), nil
}

// renderUnfolded renders a diagram with its folds open if they hold every message that was sent in
// its range, because the reader of a file cannot open them. It returns false if d already draws a
// message that was sent in the range, or if the result would be too large.
func (e *exporter) renderUnfolded(d *sequence.Diagram) (string, bool) {
	folded := 0
	for i := range d.Rows {
		folded += d.Rows[i].Fold.Messages()
	}
	hasTail := func(a sequence.Arrow) bool { return a.Tail.Seen }
	if slices.ContainsFunc(d.Arrows, hasTail) || folded > mermaid.MaxRows {
		return "", false
	}
	text, err := e.render(e.recorder.Diagram(sequence.Options{Unfold: []sequence.Range{d.Events}}))
	return text, err == nil
}

// suggestRange returns the error for a diagram that is too large. It shortens the range until the
// diagram fits, and suggests that range.
func (e *exporter) suggestRange(d *sequence.Diagram, reason error) error {
	for row := min(len(d.Rows)-1, mermaid.MaxRows); row > 0; row = row * 9 / 10 {
		to := d.Rows[row].At - 1
		if rounded := to - to%raft.Millisecond; rounded > d.Rows[row/2].At {
			to = rounded
		}
		count, _ := slices.BinarySearch(e.times, to+1)
		if count == 0 || to <= e.From {
			break
		}
		until := e.recorder.Events().From + uint64(count)
		if _, err := e.render(e.recorder.Diagram(sequence.Options{Until: until})); err == nil {
			return fmt.Errorf("%w; choose a shorter range, such as --from %s --to %s", reason,
				duration(e.From), duration(to))
		}
	}
	return fmt.Errorf("%w, even for the events at %s alone; choose a later --from", reason,
		duration(d.Rows[0].At))
}
