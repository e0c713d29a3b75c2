package engine

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/verdict"
)

// This file imitates the details of Maelstrom's network on which programs rely, and records what a
// program does that the lab cannot imitate or interpret.

// services are the names of Maelstrom's built-in services. The lab has none of them.
var services = []string{"lin-kv", "seq-kv", "lww-kv", "lin-tso"}

// limitations holds the first action of each severity that the lab did not support in a run. Each
// text is a sentence without a subject, which ends with a remedy.
type limitations struct {
	total    string // the program cannot be tested at all
	rules    string // only a crash is certainly the program's fault
	progress string // a lack of progress may be the lab's fault
	crash    string // the crash may be the lab's fault
}

// limit sets a field of limitations, unless it is set already.
func limit(field *string, format string, args ...any) {
	if *field == "" {
		*field = fmt.Sprintf(format, args...)
	}
}

// Unsupported describes something that the program did in this run and that the lab does not
// support, if that makes the run's result unreliable. Otherwise it returns "". The text continues a
// sentence whose subject is the program.
func (s *Session) Unsupported() string {
	switch l, f := &s.limitations, s.Judge.Finding(); {
	case l.total != "" || f == nil:
		return l.total
	case f.Rule.Kind == verdict.Crash:
		return l.crash
	case f.Rule.Kind == verdict.Liveness && l.progress != "":
		return l.progress
	default:
		return l.rules
	}
}

// numbered returns a message with the top-level field id, which Maelstrom sets to a unique number
// in every message that it delivers. line must be a JSON object with at least one field.
func (s *Session) numbered(line []byte) []byte {
	if s.course {
		return line
	}
	s.lastMessageID++
	if bytes.Contains(line, []byte(`"id"`)) { // the program may have copied the field
		var fields map[string]json.RawMessage
		if json.Unmarshal(line, &fields) == nil && fields["id"] != nil {
			delete(fields, "id")
			line, _ = json.Marshal(fields) // the values are valid JSON
		}
	}
	out := append(make([]byte, 0, len(line)+16), `{"id":`...)
	out = append(strconv.AppendInt(out, s.lastMessageID, 10), ',')
	return append(out, line[bytes.IndexByte(line, '{')+1:]...)
}

// saveByMessage handles a message to the special node "disk".
func (e *server) saveByMessage(raw *dialect.Raw) {
	data, ok := raw.Body["data"].(string)
	if !ok || raw.Type() != "save" {
		limit(&e.limitations.total, `sends a message to "disk" that the lab does not understand: `+
			`its type must be "save", and its field data must be a string`)
		return
	}
	e.disks[e.id], e.Saves, e.clients.savesByMessage = []byte(data), true, true
	e.Judge.Saved(e.id)
}

// stray handles a message that is addressed neither to a server nor to a waiting client.
func (e *server) stray(raw *dialect.Raw) {
	switch {
	case slices.Contains(services, raw.Dest):
		limit(&e.limitations.total, "sends messages to %q, but the lab has none of Maelstrom's "+
			"services: run a program that replicates by itself", raw.Dest)
	case raw.Dest == initClient && raw.Type() == "error":
		limit(&e.limitations.total, "answers Maelstrom's init with the error %.200q: make it "+
			"reply with init_ok", fmt.Sprint(raw.Body["text"]))
	case raw.Dest != "" && raw.Dest != initClient:
		// An empty destination is usually a request that is forwarded to an unknown leader.
		limit(&e.limitations.progress, "sends messages to %.40q, which is neither a server nor a "+
			"client: take the names of the servers from node_ids in init", raw.Dest)
	}
}

// dropUnsetReplyID removes in_reply_to from a request. A program that has one struct for all
// messages may send the field with the value 0 in its requests.
func (e *server) dropUnsetReplyID(raw *dialect.Raw) {
	if raw.InReplyTo() != "0" || !raw.IsNamedLikeRequest() {
		return
	}
	// Some programs use one type for a request and its reply, and number their requests from 0.
	sameType := func(a *arrival) bool { return a.envelope.Name == raw.Type() }
	if !slices.ContainsFunc(e.unanswered[requestKey{raw.Dest, "0"}], sameType) {
		delete(raw.Body, "in_reply_to")
	}
}

// takeRequest returns the unanswered request that has a key, or nil, and marks it as answered.
func (e *server) takeRequest(key requestKey) *arrival {
	waiting := e.unanswered[key]
	if len(waiting) == 0 {
		return nil
	}
	if slices.ContainsFunc(waiting, func(a *arrival) bool {
		return a.envelope != waiting[0].envelope
	}) {
		// The sender has reused the ID of a request that this server has not answered.
		if last := len(waiting) - 1; waiting[last] == e.stepRequest && !e.Program.Info().RealTime {
			waiting = waiting[last:]
		} else {
			limit(&e.limitations.rules, "has several unanswered requests with the msg_id %.40s, "+
				"so the lab cannot tell which one a reply answers: give each request its own "+
				"msg_id", key.id)
		}
	}
	e.unanswered[key] = waiting[1:]
	if len(waiting) == 1 {
		delete(e.unanswered, key)
	}
	return waiting[0]
}
