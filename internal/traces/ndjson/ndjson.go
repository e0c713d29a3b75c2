// Package ndjson reads and writes traces as lines of JSON, for people, jq and tests: the header
// first, then one event a line. It has the fields of the binary form. Fields that are zero are left
// out; numbers beyond 2^53 are strings; hashes and digests are 16 hexadecimal digits; an event's id
// is "node.boot.n"; bytes are in base64, as is a text that is no UTF-8, {"base64": "..."}; an
// event, note or message that the writer did not know has its bytes in the field raw.
package ndjson

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/raftarium/raftarium/raft/trace"
)

// format is the first field of the first line.
const format = "raftarium-trace"

// Writer writes a trace.
type Writer struct {
	w io.Writer
	p printer
}

// NewWriter begins a trace with its header.
func NewWriter(w io.Writer, h trace.Header) (*Writer, error) {
	n := &Writer{w: w}
	n.p.begin()
	n.p.Text("format", format)
	if err := trace.WalkHeader(&h, &n.p); err != nil {
		return nil, fmt.Errorf("ndjson: write the header: %w", err)
	}
	return n, n.line()
}

// Append writes an event.
func (n *Writer) Append(ev *trace.Event) error {
	n.p.begin()
	c := *ev
	if err := trace.WalkEvent(&c, &n.p); err != nil {
		return fmt.Errorf("ndjson: write an event: %w", err)
	}
	return n.line()
}

func (n *Writer) line() error {
	if _, err := n.w.Write(n.p.end()); err != nil {
		return fmt.Errorf("ndjson: write a line: %w", err)
	}
	return nil
}

// maxLine is the size of the longest line that a Reader accepts, in bytes.
const maxLine = 64 << 20

// Reader reads a trace.
type Reader struct {
	lines  *bufio.Scanner
	line   int // the number of the last line that was read, from 1
	header trace.Header
}

// NewReader reads the header. A trace of another major version is refused. What r gives is UTF-8
// without a byte-order mark: package textfile makes that of what editors save.
func NewReader(r io.Reader) (*Reader, error) {
	n := &Reader{lines: bufio.NewScanner(r)}
	n.lines.Buffer(nil, maxLine+len("\n"))

	s, err := n.next()
	if errors.Is(err, io.EOF) {
		err = fmt.Errorf("ndjson: line 1: %w", io.ErrUnexpectedEOF)
	}
	if err != nil {
		return nil, err
	}
	if got := s.Text("format", ""); got != format {
		return nil, fmt.Errorf("ndjson: line 1: the format is %q and not %q", got, format)
	}
	major := s.Uint("major", 0)
	if s.err != nil || major == 0 {
		return nil, n.check(s, fmt.Errorf("the major version is missing"))
	}
	if major != trace.Major {
		return nil, fmt.Errorf("ndjson: this is a trace of major version %d, and this program "+
			"reads major version %d only", major, trace.Major)
	}
	if err := n.check(s, trace.WalkHeader(&n.header, s)); err != nil {
		return nil, err
	}
	return n, nil
}

// Header gives the header.
func (n *Reader) Header() trace.Header { return n.header }

// Next reads an event; the error is io.EOF at the end.
func (n *Reader) Next(ev *trace.Event) error {
	s, err := n.next()
	if err != nil {
		return err
	}
	*ev = trace.Event{}
	return n.check(s, trace.WalkEvent(ev, s))
}

func (n *Reader) check(s *scanner, err error) error {
	if s.err != nil {
		err = s.err
	}
	if err != nil {
		return fmt.Errorf("ndjson: line %d: %w", n.line, err)
	}
	return nil
}

// next reads a line that is not empty. It returns io.EOF after the last line.
func (n *Reader) next() (*scanner, error) {
	for n.lines.Scan() {
		n.line++
		line := n.lines.Bytes()
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}

		m, err := object(line)
		if err != nil {
			// After a read error, the Scanner still returns the incomplete line.
			return nil, fmt.Errorf("ndjson: line %d: %w", n.line, cmp.Or(n.lines.Err(), err))
		}
		return &scanner{stack: []frame{{object: m}}}, nil
	}

	switch err := n.lines.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return nil, fmt.Errorf("ndjson: line %d is longer than %d bytes", n.line+1, maxLine)
	case err != nil:
		return nil, fmt.Errorf("ndjson: read line %d: %w", n.line+1, err)
	}
	return nil, io.EOF
}
