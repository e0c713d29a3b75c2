// Package export opens recordings and converts them to other formats: lines of JSON, a scenario, a
// Go test, a log for ShiViz, a trace for Perfetto. The output depends on the recording alone.
package export

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/raftarium/raftarium/internal/traces/ndjson"
	"github.com/raftarium/raftarium/raft/trace"
)

// Most is how many bytes of a recording a page opens: it is in memory as a whole.
const Most = 256 << 20

// Recording is a recording that was opened. It does not change.
type Recording struct {
	header trace.Header
	binary *trace.RecordingSource // of which copies are read; nil for lines
	lines  []byte
	lost   string // what is missing, in sentences
}

// Open opens a recording, in the binary form or as ndjson; data must not change as long as it is
// used. Of one that was cut off or is damaged all is there that stands before, and Lost says so.
// The error says why nothing of it can be read.
func Open(data []byte) (*Recording, error) {
	data, err := Plain(data)
	if err != nil {
		return nil, err
	}
	if bytes.HasPrefix(data, []byte("{")) {
		return openLines(data)
	}
	src, err := trace.OpenRecording(data)
	if err != nil {
		return nil, err
	}
	r := &Recording{header: src.Recorded(), binary: src}
	if err := src.Trim(); err != nil {
		var ev trace.Event
		if r.Events().Next(&ev) != nil {
			return nil, fmt.Errorf("nothing of the recording but its header can be read: %w", err)
		}
		r.lost = fmt.Sprintf("The recording is not whole: %v. What stands before is here.", err)
	}
	return r, nil
}

// openLines opens ndjson. A last line that is no JSON was cut off.
func openLines(data []byte) (*Recording, error) {
	r := &Recording{lines: data}
	last := bytes.LastIndexByte(data, '\n') + 1
	if last < len(data) && last > 0 && !ndjson.Whole(data[last:]) {
		r.lines = data[:last]
		r.lost = fmt.Sprintf("The recording is not whole: the line at byte %d is cut off. What "+
			"stands before is here.", last)
	}
	n, err := ndjson.NewReader(bytes.NewReader(r.lines))
	if err != nil {
		return nil, err
	}
	r.header = n.Header()
	return r, nil
}

// Header gives the header as it was recorded: of which kind the source was, and what it could do.
func (r *Recording) Header() trace.Header { return r.header }

// Lost says in sentences what is missing at the end, and from which byte on; empty when the
// recording is whole.
func (r *Recording) Lost() string { return r.lost }

// Events gives a reader of all events, from the first one on.
func (r *Recording) Events() *Events {
	if r.binary == nil {
		n, err := ndjson.NewReader(bytes.NewReader(r.lines))
		return &Events{lines: n, end: err}
	}
	src := *r.binary
	return &Events{binary: &src, room: make([]trace.Event, 0, 256)}
}

// Events reads the events of a recording one after the other.
type Events struct {
	binary *trace.RecordingSource
	lines  *ndjson.Reader
	room   []trace.Event
	got    []trace.Event
	end    error
}

// forever is later than every event.
const forever = 1 << 62

// Next gives the next event. The error is io.EOF at the end; any other says where the recording
// cannot be read, and nothing comes behind it.
func (e *Events) Next(ev *trace.Event) error {
	if e.binary == nil {
		if e.end == nil {
			e.end = e.lines.Next(ev)
		}
		return e.end
	}
	for len(e.got) == 0 {
		if e.end != nil {
			return e.end
		}
		e.got, _, e.end = e.binary.Next(forever, e.room[:0])
	}
	*ev, e.got = e.got[0], e.got[1:]
	return nil
}

// each shows f every event, and ends with the first error.
func (r *Recording) each(f func(*trace.Event) error) error {
	var ev trace.Event
	for es := r.Events(); ; {
		err := es.Next(&ev)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = f(&ev)
		}
		if err != nil {
			return err
		}
	}
}
