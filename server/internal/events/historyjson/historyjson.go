// Package historyjson encodes an event history as JSON lines, for the file "past" and for a
// server's event stream. It is separate from package history, because the web UI must not link
// encoding/json.
package historyjson

import (
	"bytes"
	"encoding/json"

	"github.com/raftarium/raftarium/internal/explain/history"
)

// MaxBytes is the maximum size of an encoded history, and maxTextBytes is the maximum size of one
// event's text. Decode ignores anything larger.
const (
	MaxBytes     = 256 << 10
	maxTextBytes = 1 << 10
)

// Encode returns events as JSON lines.
func Encode(events []history.Event) []byte {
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
func Decode(text []byte) (events []history.Event) {
	for line := range bytes.Lines(text[:min(len(text), MaxBytes)]) {
		var e history.Event
		if json.Unmarshal(line, &e) == nil && e.At > 0 && e.Icon != "" &&
			len(e.Text) <= maxTextBytes && len(events) < history.ServerCapacity {
			events = append(events, e)
		}
	}
	return events
}
