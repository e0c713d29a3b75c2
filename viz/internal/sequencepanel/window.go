package sequencepanel

// This file maintains a sliding window of recorded events that ends where the diagram ends.

import (
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/traces/world"
)

// A new window starts windowEvents before the end of the diagram. It is replaced when that end is
// less than minWindowEvents or more than maxWindowEvents after its start, so the cost of a redraw
// does not grow with the length of the run.
const (
	minWindowEvents = 4_000
	windowEvents    = 16_000
	maxWindowEvents = 32_000
)

// window records a bounded range of one timeline. The zero window is empty.
type window struct {
	recorder *sequence.Recorder
	cursor   *world.Cursor // before the next event to record
	first    uint64        // the ordinal of the first recorded event
}

// recordUntil extends or replaces the window, so that it has the events before r.Until.
func (w *window) recordUntil(r *Request) {
	line, until := r.Line, r.Until
	if !w.reaches(line, until) {
		w.cursor = line.Cursor()
		w.cursor.SeekOrdinal(until - min(until, windowEvents))
		w.first = w.cursor.Ordinal()
		w.recorder = sequence.NewRecorder(line.Header(), w.cursor.State(), w.first)
		w.recorder.UseReceipts(r.Receipts)
		w.recorder.OmitSetUpWrites(r.SetUpEnd)
	}
	for w.cursor.Ordinal() < until {
		ev, ok := w.cursor.Step()
		if !ok {
			return
		}
		w.recorder.Observe(&ev)
	}
}

// reaches reports whether the window can serve a diagram that ends at until.
func (w *window) reaches(line *world.Timeline, until uint64) bool {
	switch {
	case w.recorder == nil || until <= w.first || until > w.first+maxWindowEvents:
		return false
	case w.cursor.Ordinal() < line.First(): // the timeline has dropped the next event
		return false
	}
	return w.first <= line.First() || until >= w.first+minWindowEvents
}
