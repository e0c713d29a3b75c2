package native

import (
	"bytes"
	"encoding/json"
	"slices"
	"sync"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// stream is the file descriptor number of standard output or standard error.
type stream int

const (
	stdout stream = 1
	stderr stream = 2
)

// maxRecent is the number of printed lines that are retained to explain why a process exited.
const maxRecent = 60

// output splits a process's output into messages and printed lines. It is safe for concurrent use.
type output struct {
	limit int // maximum value of size

	mu       sync.Mutex
	partial  [3][]byte // the incomplete last line of each stream
	messages [][]byte
	prints   []string
	recent   []string // the last printed lines, including lines already returned by take
	size     int      // bytes since the last call of resetSize
}

// write appends data from a stream. If the data exceeds the limit, write drops it and returns
// false.
func (o *output) write(s stream, data []byte) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.size += len(data)
	if o.size > o.limit || len(o.partial[s]) > o.limit {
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

// present records whether a JSON field exists, without decoding its value.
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

// flush treats unterminated last lines as complete. It is called after the process has exited.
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

// take removes and returns the buffered messages and printed lines.
func (o *output) take() step.Result {
	o.mu.Lock()
	defer o.mu.Unlock()
	r := step.Result{Messages: o.messages, Prints: o.prints, Wake: step.Never}
	o.messages, o.prints = nil, nil
	return r
}

func (o *output) hasMessages() bool { return o.messageCount() > 0 }

func (o *output) messageCount() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.messages)
}

func (o *output) overflowed() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.size > o.limit
}

// resetSize resets the byte count, unless the limit has already been exceeded.
func (o *output) resetSize() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.size <= o.limit {
		o.size = 0
	}
}

// tail returns up to maxRecent of the most recently printed lines.
func (o *output) tail() []string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.recent[max(0, len(o.recent)-maxRecent):])
}
