package native

import (
	"bytes"
	"encoding/json"
	"slices"
	"sync"

	"github.com/raftarium/raftarium/server/internal/lab/step"
)

// stream is the number of a standard output descriptor.
type stream int

const (
	stdout stream = 1
	stderr stream = 2
)

// maxRecent is the number of prints that are kept to explain the end of a process.
const maxRecent = 60

// output splits what a process writes into messages and prints. It is safe for concurrent use.
type output struct {
	limit int // for size

	mu       sync.Mutex
	partial  [3][]byte // the incomplete last line of each stream
	messages [][]byte
	prints   []string
	recent   []string // the last prints, also those that have been taken
	size     int      // bytes since the last call of resetSize
}

// write adds bytes of a stream. It returns false, and drops them, if they exceed the limit.
func (o *output) write(s stream, data []byte) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.size += len(data); o.size > o.limit || len(o.partial[s]) > o.limit {
		o.size = o.limit + 1
		return false
	}
	for {
		line, rest, complete := bytes.Cut(data, []byte("\n"))
		if !complete {
			o.partial[s] = append(o.partial[s], line...)
			return true
		}
		if len(o.partial[s]) > 0 {
			line, o.partial[s] = append(o.partial[s], line...), nil
		}
		o.addLine(s, bytes.TrimSuffix(line, []byte("\r")))
		data = rest
	}
}

func (o *output) addLine(s stream, line []byte) {
	if s == stdout && isMessage(line) {
		o.messages = append(o.messages, bytes.Clone(line))
		return
	}
	text := string(line[:min(len(line), step.MaxPrint)])
	o.prints = append(o.prints, text)
	if len(o.recent) == 2*maxRecent {
		o.recent = slices.Delete(o.recent, 0, maxRecent)
	}
	o.recent = append(o.recent, text)
}

// present is a JSON value of which only the presence matters.
type present bool

func (p *present) UnmarshalJSON([]byte) error {
	*p = true
	return nil
}

func isObject(line []byte) bool { return bytes.HasPrefix(bytes.TrimSpace(line), []byte("{")) }

func isMessage(line []byte) bool {
	var m struct{ Dest, Body present }
	return isObject(line) && json.Unmarshal(line, &m) == nil && bool(m.Dest && m.Body)
}

// flush completes the last lines of a process that has ended.
func (o *output) flush() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for s, line := range o.partial {
		if len(line) > 0 {
			o.addLine(stream(s), line)
			o.partial[s] = nil
		}
	}
}

// take removes the messages and prints.
func (o *output) take() step.Result {
	o.mu.Lock()
	defer o.mu.Unlock()
	r := step.Result{Messages: o.messages, Prints: o.prints, Wake: step.Never}
	o.messages, o.prints = nil, nil
	return r
}

func (o *output) hasMessages() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.messages) > 0
}

func (o *output) overflowed() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.size > o.limit
}

// resetSize starts a new period for the limit, unless that has been exceeded.
func (o *output) resetSize() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.size <= o.limit {
		o.size = 0
	}
}

// tail returns the last prints.
func (o *output) tail() []string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.recent[max(0, len(o.recent)-maxRecent):])
}
