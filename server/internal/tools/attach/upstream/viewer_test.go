package upstream

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft/trace"
)

func dialHandler(t *testing.T, handler http.HandlerFunc) *websocket.Conn {
	s := httptest.NewServer(handler)
	t.Cleanup(s.Close)
	conn, _, err := websocket.Dial(t.Context(), s.URL, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.CloseNow() })
	conn.SetReadLimit(framing.MaxDown)
	return conn
}

func TestTheRelayRefusesAHandshakeAsAHubDoes(t *testing.T) {
	c := &Cluster{ctx: t.Context()}
	for kind, want := range map[websocket.MessageType]string{websocket.MessageText: "must be binary",
		websocket.MessageBinary: "uses major version 9"} {
		conn := dialHandler(t, func(w http.ResponseWriter, r *http.Request) { c.Serve(w, r, "") })
		_ = conn.Write(t.Context(), kind, framing.Append(nil, 0, framing.Hello{Major: 9}))
		if _, frame, err := conn.Read(t.Context()); !strings.Contains(string(frame), want) {
			t.Errorf("got %q, %v; want %q", frame, err, want)
		}
	}
}

func TestLargeResultsAreSplitIntoFrames(t *testing.T) {
	ev := trace.Event{Body: trace.Returned{Value: strings.Repeat("x", 1<<20)}}
	conn := dialHandler(t, func(w http.ResponseWriter, r *http.Request) {
		if conn, err := websocket.Accept(w, r, nil); err == nil {
			defer conn.CloseNow()
			_ = (&viewer{conn: conn}).sendEvents(t.Context(), []trace.Event{ev, ev, ev, ev, ev})
		}
	})
	for received := uint64(0); received < 5; {
		_, frame, err := conn.Read(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		_, body, _ := framing.Decode(frame)
		received += body.(framing.Events).N
	}
}
