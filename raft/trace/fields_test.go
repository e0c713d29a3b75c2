package trace_test

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/tracetest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// checkEncoded fails for each field of *v whose change does not change the result of encode, unless
// its path contains one of omitted. The codec is in the given file.
func checkEncoded[T any](t *testing.T, v *T, file string, encode func() []byte, omitted ...string) {
	t.Helper()
	value, before := reflect.ValueOf(v).Elem(), encode()
	testenv.ChangeEachField(value, value.Type().String(), func(path string) {
		for _, part := range omitted {
			if strings.Contains(path, part) {
				return
			}
		}
		if bytes.Equal(encode(), before) {
			t.Errorf("%s is not encoded: add it after the last field in raft/trace/%s", path, file)
		}
	})
}

func TestEveryFieldIsEncoded(t *testing.T) {
	c := tracetest.Command()
	checkEncoded(t, &c, "codec_header.go", func() []byte { return trace.AppendCommand(nil, &c) })
	h := tracetest.Header()
	checkEncoded(t, &h, "codec_header.go", func() []byte { return trace.AppendHeader(nil, &h) })

	m := tracetest.Message(nil)
	message := func() []byte { return trace.AppendMessage(nil, &m) }
	checkEncoded(t, &m, "codec_message.go", message, ".Cause") // it stays with the sender
	m.Timing = &raft.Timing{Sent: 1}
	checkEncoded(t, m.Timing, "codec_message.go", message)
	for _, m.Body = range tracetest.Bodies() {
		checkEncoded(t, &m.Body, "codec_message.go", message)
	}

	s := tracetest.State()
	state := func() []byte { return trace.AppendState(nil, s) }
	checkEncoded(t, s, "codec_state.go", state)
	checkEncoded(t, &s.Nodes[0], "codec_state.go", state)
	checkEncoded(t, &s.Flights[0], "codec_state.go", state, ".Message.")
	checkEncoded(t, &s.Requests[0], "codec_state.go", state)
}

func TestEveryFieldOfAnEventIsEncoded(t *testing.T) {
	for _, ev := range tracetest.Events() {
		if k := ev.Body.Kind(); k == trace.KindDecided || k == trace.KindSent {
			continue // a note has only the fields of its kind, and messages have their own test
		}
		before := encode([]trace.Event{ev})
		body := reflect.New(reflect.TypeOf(ev.Body)).Elem()
		body.Set(reflect.ValueOf(ev.Body))
		testenv.ChangeEachField(body, body.Type().String(), func(path string) {
			if ev.Body = body.Interface().(trace.Body); bytes.Equal(encode([]trace.Event{ev}), before) {
				t.Errorf("%s is not encoded: add it after the event's last field in "+
					"raft/trace/codec_event.go", path)
			}
		})
	}
}
