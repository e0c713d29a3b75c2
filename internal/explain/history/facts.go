package history

// A recording and the web UI's timeline hold only trace events. This file encodes an Event as a
// trace.Measured about no server, which older versions ignore. Each field becomes a fact with the
// name and the value that it has in JSON.

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft/trace"
)

// field is one field of an Event. The pointer is to a string, a bool, an ID or an integer.
type field struct {
	name  string
	value any
}

func (e *Event) fields() []field {
	return []field{{"id", &e.ID}, {"at", (*int64)(&e.At)}, {"node", (*uint32)(&e.Node)},
		{"icon", &e.Icon}, {"text", &e.Text}, {"section", &e.Section},
		{"term", (*uint64)(&e.Term)}, {"times", &e.Times}, {"last", (*int64)(&e.Last)},
		{"lastId", &e.LastID}, {"kind", (*string)(&e.Kind)}, {"revision", &e.Revision},
		{"polled", &e.Polled}, {"peer", (*uint32)(&e.Peer)}, {"why", &e.Why},
		{"index", (*uint64)(&e.Index)}, {"bytes", &e.Bytes}, {"took", (*int64)(&e.Took)},
		{"until", (*int64)(&e.Until)}, {"open", &e.Open},
		{"sinceContact", (*int64)(&e.SinceContact)}, {"sinceCommit", (*int64)(&e.SinceCommit)},
		{"voters", &e.Voters}}
}

// Measured returns the event as the body of a trace event.
func (e *Event) Measured() (m trace.Measured) {
	for _, f := range e.fields() {
		if text := f.format(); text != "" && text != "0" && text != "false" && text != "0,0,0" {
			m.Facts = append(m.Facts, trace.Fact{Name: f.name, Value: text})
		}
	}
	return m
}

// FromTrace returns the Event in a trace event that Event.Measured has made. ok is false for any
// other trace event. Unknown fields are ignored.
func FromTrace(ev *trace.Event) (e Event, ok bool) {
	m, ok := ev.Body.(trace.Measured)
	if !ok || m.Node != 0 {
		return e, false
	}
	for _, f := range e.fields() {
		for _, fact := range m.Facts {
			if fact.Name == f.name {
				f.parse(fact.Value)
			}
		}
	}
	return e, e.At > 0 && e.Icon != ""
}

func (f field) format() string {
	switch v := f.value.(type) {
	case *string:
		return *v
	case *bool:
		return strconv.FormatBool(*v)
	case *ID:
		return strconv.FormatUint(v[0], 10) + "," + strconv.FormatUint(v[1], 10) + "," +
			strconv.FormatUint(v[2], 10)
	case *int64:
		return strconv.FormatInt(*v, 10)
	case *uint32:
		return strconv.FormatUint(uint64(*v), 10)
	}
	return strconv.FormatUint(*f.value.(*uint64), 10)
}

// parse sets the field. A malformed number counts as 0.
func (f field) parse(text string) {
	number, _ := strconv.ParseUint(text, 10, 60)
	switch v := f.value.(type) {
	case *string:
		*v = text
	case *bool:
		*v = text == "true"
	case *ID:
		for i, part := range strings.SplitN(text, ",", len(v)) {
			v[i], _ = strconv.ParseUint(part, 10, 64)
		}
	case *int64:
		*v = int64(number)
	case *uint32:
		*v = uint32(number)
	case *uint64:
		*v = number
	}
}
