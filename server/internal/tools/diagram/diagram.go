// Package diagram draws a time range of a recording as a sequence diagram, for 'raftarium export'.
//
// It is not a format of package internal/runs/export, because the web UI's kit would then link the
// diagram's code a second time.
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
	"github.com/raftarium/raftarium/internal/runs/export"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

// End is later than every event.
const End raft.Time = math.MaxInt64

// MaxRowsPerLifeline limits the size of a diagram. The limit grows with the cluster, because each
// message of a broadcast, each fsync and each reply may need a row of its own.
const MaxRowsPerLifeline = 300

// maxUnfolded is the largest number of folded messages that an export draws individually.
const maxUnfolded = 200

// rowMargin is the number of rows beyond the limit at which reading stops. The margin is needed
// because later events can merge a few rows.
const rowMargin = 20

// Options selects the events and the format.
type Options struct {
	From, To raft.Time // both inclusive
	Mermaid  bool      // write Mermaid instead of SVG
	Dark     bool      // draw the SVG for a dark background
	Summary  bool      // see sequence.Options.Summary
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
// If the diagram is too large, the error suggests a shorter range.
func Export(r *export.Recording, o Options) (string, error) {
	header := r.Header()
	e := exporter{Options: o, recorder: sequence.NewRecorder(&header, nil, 0)}
	if err := e.read(r); err != nil {
		return "", err
	}
	d := e.diagram(sequence.Options{})
	if unfolded := e.unfold(d); unfolded != nil {
		d = unfolded
	}
	err := e.checkSize(d)
	switch {
	case errors.Is(err, mermaid.ErrEmpty):
		return "", fmt.Errorf("the events from %s to %s change nothing that a diagram shows; "+
			"choose a longer range", duration(e.times[0]), duration(e.times[len(e.times)-1]))
	case err != nil:
		return "", e.suggestRange(d, err)
	case e.Mermaid:
		return mermaid.Write(d)
	}
	return sequencesvg.Draw(d, sequencesvg.View{Dark: e.Dark}).Document(), nil
}

// exporter holds the state of one call of Export.
type exporter struct {
	Options
	recorder *sequence.Recorder
	times    []raft.Time // of the recorded events
}

// read records the events in the range. It stops early once their diagram is too large.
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
			d := e.diagram(sequence.Options{})
			if len(d.Rows) > maxRows(d)+rowMargin || errors.Is(e.checkSize(d), mermaid.ErrTooLong) {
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

func (e *exporter) diagram(o sequence.Options) *sequence.Diagram {
	o.Summary = e.Summary
	return e.recorder.Diagram(o)
}

func maxRows(d *sequence.Diagram) int { return MaxRowsPerLifeline * max(len(d.Lifelines), 1) }

// checkSize returns an error if a diagram is empty, or too large for the format.
func (e *exporter) checkSize(d *sequence.Diagram) error {
	if e.Mermaid {
		if _, err := mermaid.Write(d); err != nil {
			return err
		}
	}
	switch {
	case len(d.Rows) == 0:
		return mermaid.ErrEmpty
	case len(d.Rows) > maxRows(d):
		return fmt.Errorf("the diagram has more than %d rows", maxRows(d))
	}
	return nil
}

// unfold returns a diagram with its folds open if they hold every message that was sent in its
// range, because the reader of a file cannot open them. It returns nil for a summary, if d already
// draws a message that was sent in the range, or if the result would be too large.
func (e *exporter) unfold(d *sequence.Diagram) *sequence.Diagram {
	folded := 0
	for i := range d.Rows {
		folded += d.Rows[i].Fold.Messages()
	}
	hasTail := func(a sequence.Arrow) bool { return a.Tail.Seen }
	if e.Summary || slices.ContainsFunc(d.Arrows, hasTail) || folded > maxUnfolded {
		return nil
	}
	unfolded := e.diagram(sequence.Options{Unfold: []sequence.Range{d.Events}})
	if e.checkSize(unfolded) != nil {
		return nil
	}
	return unfolded
}

// suggestRange returns the error for a diagram that is too large. It shortens the range until the
// diagram fits, and suggests that range.
func (e *exporter) suggestRange(d *sequence.Diagram, reason error) error {
	for row := min(len(d.Rows)-1, maxRows(d)); row > 0; row = row * 9 / 10 {
		to := d.Rows[row].At - 1
		if rounded := to - to%raft.Millisecond; rounded > d.Rows[row/2].At {
			to = rounded
		}
		count, _ := slices.BinarySearch(e.times, to+1)
		if count == 0 || to <= e.From {
			break
		}
		until := e.recorder.Events().From + uint64(count)
		if e.checkSize(e.diagram(sequence.Options{Until: until})) == nil {
			return fmt.Errorf("%w; choose a shorter range, such as --from %s --to %s", reason,
				duration(e.From), duration(to))
		}
	}
	return fmt.Errorf("%w, even for the events at %s alone; choose a later --from", reason,
		duration(d.Rows[0].At))
}
