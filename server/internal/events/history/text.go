package history

import (
	"bytes"
	"encoding/json"
)

// MostBytes bounds what is taken of another ring, and the file of one; mostText bounds a text in
// it.
const (
	MostBytes = 256 << 10
	mostText  = 1 << 10
)

// Encode writes events, a line of JSON for each.
func Encode(events []Event) []byte {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	for i := range events {
		if err := enc.Encode(&events[i]); err != nil {
			panic(err) // numbers and texts always have a form
		}
	}
	return b.Bytes()
}

// Decode reads what Encode wrote. Lines that are damaged, or no events of a server, are left out.
func Decode(text []byte) (events []Event) {
	for line := range bytes.Lines(text[:min(len(text), MostBytes)]) {
		var e Event
		if json.Unmarshal(line, &e) == nil && e.At > 0 && e.Icon != "" && len(e.Text) <= mostText &&
			len(events) < mostEvents {
			events = append(events, e)
		}
	}
	return events
}

// Unsaved returns what Encode writes of all events, if there are new ones since the last call.
// Repetitions alone are no reason to write, so a server without a quorum does not write all the
// time.
func (r *Ring) Unsaved() (text []byte, news bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.unsaved {
		return nil, false
	}
	r.unsaved = false
	return Encode(r.events), true
}

// NotSaved says that what Unsaved returned could not be written: the next call returns it again.
func (r *Ring) NotSaved() {
	r.mu.Lock()
	r.unsaved = true
	r.mu.Unlock()
}
