package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"

	"github.com/raftarium/raftarium/raft/export"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/trace/ndjson"
)

// largestFile bounds which recordings are read into memory, in bytes.
const largestFile = 4 << 30

// recorded is a recording in either form.
type recorded struct {
	header trace.Header
	next   func() (trace.Event, error) // io.EOF at its end
	whole  bool
	lost   error // why it ends before its end; nil for lines
	end    int   // where it ends, in bytes, and how many stand behind that
	behind int
}

// readRecording reads a file that may be a recording, as a whole.
func readRecording(path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("opening the recording: %w", err)
	}
	if err := refuseBackup(path); err != nil {
		return nil, err
	}
	switch {
	case info.IsDir():
		return nil, fmt.Errorf("opening the recording %s: this is a directory", path)
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("opening the recording %s: this is not a regular file", path)
	case info.Size() > largestFile:
		return nil, fmt.Errorf("opening the recording %s: it has %d bytes; the limit is %d",
			path, info.Size(), int64(largestFile))
	}
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("opening the recording: %w", err)
	}
	return b, nil
}

// openRecording opens a file in either form.
func openRecording(path string) (*recorded, error) {
	b, err := readRecording(path)
	if err != nil {
		return nil, err
	}
	if b, err = export.Plain(b); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if bytes.HasPrefix(b, []byte("{")) {
		return openLines(path, b)
	}
	end := endOf(b)
	rec, err := trace.OpenRecording(b[:end])
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return &recorded{rec.Header(), oneByOne(rec), rec.Whole(), rec.Lost(), end,
		len(b) - end}, nil
}

// endMark is what the binary form ends with, and mostEnds bounds how often it is tried.
const (
	endMark  = "RAFTEND1"
	mostEnds = 1000
)

// endOf finds where a recording in the binary form ends: at the first mark behind which nothing of
// it is missing. One that was cut off has no end before that of the bytes.
func endOf(b []byte) int {
	at := 0
	for range mostEnds {
		i := bytes.Index(b[at:], []byte(endMark))
		if i < 0 {
			break
		}
		at += i + len(endMark)
		if rec, err := trace.OpenRecording(b[:at]); err == nil && rec.Whole() {
			return at
		}
	}
	return len(b)
}

// nextHeader begins a line of ndjson that is the header of another recording.
const nextHeader = "\n{\"format\":"

// openLines opens a recording as ndjson. A last line that is not whole was cut off; at a second
// header the recording has ended.
func openLines(path string, b []byte) (*recorded, error) {
	all := len(b)
	if i := bytes.Index(b, []byte(nextHeader)); i >= 0 {
		b = b[:i+1]
	}
	end := len(b)
	last := bytes.LastIndexByte(b, '\n') + 1
	whole := last == len(b) || json.Valid(b[last:])
	if !whole && last > 0 {
		b = b[:last]
	}
	r, err := ndjson.NewReader(bytes.NewReader(b))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	next := func() (ev trace.Event, err error) {
		err = r.Next(&ev)
		return ev, err
	}
	return &recorded{r.Header(), next, whole, nil, end, all - end}, nil
}

// oneByOne reads a source an event at a time.
func oneByOne(src trace.Source) func() (trace.Event, error) {
	var buf []trace.Event
	var end error
	return func() (trace.Event, error) {
		for len(buf) == 0 {
			if end != nil {
				return trace.Event{}, end
			}
			buf, _, end = src.Next(1<<62, make([]trace.Event, 0, 4096))
		}
		ev := buf[0]
		buf = buf[1:]
		return ev, nil
	}
}
