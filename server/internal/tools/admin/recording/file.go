// Package recording records the events of a running cluster to a .raftrace file, with optional
// rotation, and opens such files for 'raftarium check' and 'raftarium export'.
package recording

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"

	"github.com/raftarium/raftarium/internal/runs/export"
	"github.com/raftarium/raftarium/internal/traces/ndjson"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/node/backup"
)

// maxFileBytes limits the size of a recording, which is read into memory completely.
const maxFileBytes = 4 << 30

// headBytes is how much of a larger file is parsed before the rest is read. It exceeds the size of
// any header.
const headBytes = 8 << 20

// File is a recording that is open for reading, in either the binary or the NDJSON format.
type File struct {
	Header   trace.Header
	Next     func() (trace.Event, error) // returns io.EOF after the last event
	Complete bool
	Lost     error // why a binary recording is incomplete; always nil for NDJSON
	End      int   // the recording's length in bytes; Trailing counts the bytes after it
	Trailing int
}

// ReadFile returns the contents of a recording file. It rejects backups, special files, files
// that are too large, and large files that do not start like a recording.
func ReadFile(path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("opening the recording: %w", err)
	}
	if err := backup.Reject(path); err != nil {
		return nil, err
	}
	switch {
	case info.IsDir():
		return nil, fmt.Errorf("opening the recording %s: this is a directory", path)
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("opening the recording %s: this is not a regular file", path)
	case info.Size() > maxFileBytes:
		return nil, fmt.Errorf("opening the recording %s: it has %d bytes; the limit is %d",
			path, info.Size(), int64(maxFileBytes))
	}
	if info.Size() > headBytes {
		if err := checkHeader(path); err != nil {
			return nil, err
		}
	}

	b, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("opening the recording: %w", err)
	}
	return b, nil
}

// checkHeader returns an error if a large file does not start like a recording.
func checkHeader(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("opening the recording: %w", err)
	}
	defer f.Close() //nolint:errcheck // it was only read

	head := make([]byte, headBytes)
	if _, err := io.ReadFull(f, head); err != nil {
		return fmt.Errorf("reading the recording %s: %w", path, err)
	}
	_, err = parse(path, head)
	return err
}

// Open opens a recording in either format.
func Open(path string) (*File, error) {
	b, err := ReadFile(path)
	if err != nil {
		return nil, err
	}
	return parse(path, b)
}

// parse reads the header of a recording, which may be truncated.
func parse(path string, b []byte) (*File, error) {
	b, err := export.Plain(b)
	if err != nil {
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
	return &File{rec.Header(), oneByOne(rec), rec.Whole(), rec.Lost(), end,
		len(b) - end}, nil
}

// endMark is the trailer of the binary format. It can also occur inside recorded values, so endOf
// tries up to maxEndMarks occurrences.
const (
	endMark     = "RAFTEND1"
	maxEndMarks = 1000
)

// endOf returns the length of the binary recording at the start of b: the shortest prefix that ends
// with endMark and is complete. For a truncated recording it returns len(b).
func endOf(b []byte) int {
	at := 0
	for range maxEndMarks {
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

// nextHeader marks the header line of a second NDJSON recording that was appended to the first.
const nextHeader = "\n{\"format\":"

// openLines opens an NDJSON recording. It drops a truncated last line, and stops at the header of a
// second recording.
func openLines(path string, b []byte) (*File, error) {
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
	return &File{r.Header(), next, whole, nil, end, all - end}, nil
}

// oneByOne adapts a trace.Source, which returns batches, to a function that returns one event per
// call.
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
