package history

import (
	"bytes"
	"encoding/json"
)

// MaxBytes is the maximum size of an encoded Ring, and maxTextBytes is the maximum size of one
// event's text. Decode ignores anything larger.
const (
	MaxBytes     = 256 << 10
	maxTextBytes = 1 << 10
)

// Encode returns events as JSON lines.
func Encode(events []Event) []byte {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	for i := range events {
		if err := enc.Encode(&events[i]); err != nil {
			panic(err) // an Event contains only numbers and strings
		}
	}
	return b.Bytes()
}

// Decode parses the output of Encode. It skips corrupt lines and invalid events.
func Decode(text []byte) (events []Event) {
	for line := range bytes.Lines(text[:min(len(text), MaxBytes)]) {
		var e Event
		if json.Unmarshal(line, &e) == nil && e.At > 0 && e.Icon != "" &&
			len(e.Text) <= maxTextBytes && len(events) < maxEvents {
			events = append(events, e)
		}
	}
	return events
}

// TakeUnsaved returns all events in encoded form if any were added since the last call. Repetitions
// of an existing event do not count as additions. Otherwise a server without a quorum would write
// to disk after every failed election.
func (r *Ring) TakeUnsaved() (text []byte, changed bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.unsaved {
		return nil, false
	}
	r.unsaved = false
	return Encode(r.events), true
}

// MarkUnsaved records that saving failed, so that the next TakeUnsaved returns the events again.
func (r *Ring) MarkUnsaved() {
	r.mu.Lock()
	r.unsaved = true
	r.mu.Unlock()
}
