package export

import (
	"fmt"
	"io"
	"strings"

	"github.com/raftarium/raftarium/internal/traces/ndjson"
	"github.com/raftarium/raftarium/raft/trace"
)

// Format is something that a recording can be made into.
type Format struct {
	Name   string // for --as
	Suffix string // of the file's name
	Media  string // the media type
	Text   string // what it is good for, in a sentence
	write  func(io.Writer, *Recording) error
}

// Formats lists them.
func Formats() []Format {
	return []Format{
		{"trace", ".raftrace", "application/octet-stream",
			"The recording itself, in the binary form.", writeTrace},
		{"ndjson", ".ndjson", "application/x-ndjson",
			"One event a line, for jq and scripts.", writeLines},
		{"scenario", ".txt", "text/plain",
			"What was done and when, as a text that raftarium scenario plays.", writeScenario},
		{"gotest", "_test.go", "text/x-go",
			"A Go test that runs it again and expects its hash.", writeTest},
		{"shiviz", ".shiviz.log", "text/plain",
			"A log with vector clocks, for ShiViz.", writeShiViz},
		{"perfetto", ".perfetto.json", "application/json",
			"Roles, faults and messages over time, for ui.perfetto.dev.", writePerfetto},
	}
}

// Named finds a format. The error lists those that there are.
func Named(name string) (Format, error) {
	var names []string
	for _, f := range Formats() {
		if f.Name == name {
			return f, nil
		}
		names = append(names, f.Name)
	}
	return Format{}, fmt.Errorf("there is no format %q; there are %s", name,
		strings.Join(names, ", "))
}

// Write writes a recording in the format. The error says what of the recording does not allow that,
// where it cannot be read, or is that of w.
func (f *Format) Write(w io.Writer, r *Recording) error {
	if err := f.write(w, r); err != nil {
		return fmt.Errorf("writing a recording as %s: %w", f.Name, err)
	}
	return nil
}

func writeTrace(w io.Writer, r *Recording) error {
	rec, err := trace.NewWriter(w, r.header)
	if err != nil {
		return err
	}
	if err := r.each(rec.Append); err != nil {
		return err
	}
	return rec.Close()
}

func writeLines(w io.Writer, r *Recording) error {
	n, err := ndjson.NewWriter(w, r.header)
	if err != nil {
		return err
	}
	return r.each(n.Append)
}
