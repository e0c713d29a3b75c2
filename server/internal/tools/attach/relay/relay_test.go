package relay

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coder/websocket"
	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/apitest"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/hub"
	merging "github.com/raftarium/raftarium/server/internal/hub"
	"github.com/raftarium/raftarium/server/internal/tools/attach"
)

const token = "the-token-of-the-cluster"

var quiet = slog.New(slog.DiscardHandler)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startServers starts a cluster, and calls prepare on each server before Start.
func startServers(t *testing.T, n int, prepare func(*server.Server) error,
	adjust ...func(*server.Config)) (all []*server.Server) {
	cfg := server.Config{Members: map[raft.NodeID]string{}, Cluster: uuid.New(), Token: token,
		Secret: "known to all members", Store: "memory", New: true, Log: quiet}
	var listeners []net.Listener
	for i := range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		must(t, err)
		listeners, cfg.Members[raft.NodeID(i+1)] = append(listeners, l), l.Addr().String()
	}
	for i, l := range listeners {
		cfg.ID, cfg.Listener = raft.NodeID(i+1), l
		for _, f := range adjust {
			f(&cfg)
		}
		s, err := server.New(cfg)
		must(t, err)
		must(t, errors.Join(prepare(s), s.Start(t.Context())))
		t.Cleanup(func() { _ = s.Shutdown(t.Context()) })
		all = append(all, s)
	}
	return all
}

func startRelay(t *testing.T, s *server.Server, token string) (*Relay, error) {
	target, ok := Detect(t.Context(), attach.Config{URLs: []string{"http://" + s.Addr().String()},
		Log: quiet, Tell: func(string) {}})
	if !ok {
		t.Fatal("the server was not recognised")
	}
	r, err := Start(t.Context(), Config{Target: target, Token: token, TokenFile: "FILE",
		Access: attach.Access{Listen: "127.0.0.1:0"}})
	if err == nil {
		t.Cleanup(r.Close)
	}
	return r, err
}

// browser reads a relay's stream as the page does.
type browser struct {
	*framing.Remote
	t      *testing.T
	conn   *websocket.Conn
	raw    []byte // all frames
	latest raft.Time
	silent raft.NodeID // from the last Silent event

	keyFrames  int
	keyFrame   *trace.State // the last one
	keyEntries []raft.Entry // of the last one

	state    trace.State
	receipts receipts.Log
	answers  []string // for each command, the reason for refusing it, or ""

	transferTargets []raft.NodeID // of the requested transfers that a leader has begun
}

// keyOf returns the key in the relay's URL.
func keyOf(r *Relay) string {
	_, key, _ := strings.Cut(r.URL(), "#key=")
	return key
}

func watch(t *testing.T, r *Relay) *browser {
	return connect(t, r, "/v1/watch?aside", keyOf(r), nil)
}

func connect(t *testing.T, r *Relay, path, key string, header http.Header) *browser {
	conn, _, err := websocket.Dial(t.Context(), "ws://"+r.Addr()+path,
		&websocket.DialOptions{HTTPHeader: header})
	must(t, err)
	t.Cleanup(func() { _ = conn.CloseNow() })
	conn.SetReadLimit(framing.MaxDown)
	b := &browser{t: t, conn: conn, Remote: framing.NewRemote(1, func(frame []byte) {
		must(t, conn.Write(t.Context(), websocket.MessageBinary, frame))
	})}
	b.Hello(key)
	b.Open("")
	return b
}

// await reads until the frames contain text.
func (b *browser) await(text string) {
	b.t.Helper()
	b.until(text, func() bool { return bytes.Contains(b.raw, []byte(text)) })
}

// until reads until done returns true. It checks that event times never decrease.
func (b *browser) until(text string, done func() bool) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.t.Context(), 40*time.Second)
	defer cancel()
	for !done() {
		kind, frame, err := b.conn.Read(ctx)
		if err != nil {
			b.t.Fatalf("waiting for %q: %v; %s", text, err, b.Ended())
		}
		if b.raw = append(b.raw, frame...); bytes.Contains(frame, []byte(token)) {
			b.t.Fatal("the token has reached the browser")
		}
		if kind == websocket.MessageText {
			continue
		}
		must(b.t, b.Feed(frame))
		events, _, _ := b.Next(0, make([]trace.Event, 0, 1<<14))
		for _, ev := range events {
			if ev.At < b.latest {
				b.t.Fatalf("the time went back from %v to %v", b.latest, ev.At)
			}
			b.latest = ev.At
			world.Apply(&b.state, nil, &ev)
			b.receipts.Observe(0, &ev, &b.state)
			switch body := ev.Body.(type) {
			case trace.Silent:
				b.silent = body.Node
			case trace.KeyFrame:
				b.keyFrames, b.keyFrame = b.keyFrames+1, body.State
				b.keyEntries = body.Bodies
			case trace.Decided:
				if n := body.Note; n.Kind == raft.NoteTransferBegun && n.Why == raft.WhyAsked {
					b.transferTargets = append(b.transferTargets, n.Peer)
				}
			case trace.Accepted:
				b.answers = append(b.answers, "")
			case trace.Refused:
				b.answers = append(b.answers, body.Why)
			}
		}
	}
}

func TestTheStreamOutlivesTheGivenServer(t *testing.T) {
	t.Parallel()
	servers := startServers(t, 3, hub.Mount)
	put := func(value string) {
		apitest.New(t).Must("PUT", fmt.Sprintf("http://%v/v1/kv/x", servers[1].Addr()), value,
			"Authorization", "Bearer "+token)
	}
	put("first-value")
	r, err := startRelay(t, servers[0], token)
	must(t, err)
	b := watch(t, r)
	b.await("first-value")
	b.await(`"past"`)
	if h := b.Header(); h.Caps != 0 || len(h.Members) != 3 || h.Members[1].Address != "" {
		t.Errorf("the header offers commands or addresses: %+v", h)
	}

	must(t, servers[0].Shutdown(t.Context()))
	put("second-value")
	b.await("second-value")
	watch(t, r).await("second-value")

	must(t, errors.Join(servers[1].Shutdown(t.Context()), servers[2].Shutdown(t.Context())))
	b.until("the outage to be reported", func() bool { return b.Ended() != "" })
}

func TestAViewerDecidesWhetherPeriodicKeyFramesRepeatEntries(t *testing.T) {
	testenv.SkipIfShort(t) // the first periodic key frame comes after five seconds
	t.Parallel()
	r, plain := control(t, startServers(t, 1, hub.Mount), "/v1/watch")
	lean := connect(t, r, "/v1/watch?lean", keyOf(r), nil)
	lean.awaitLeader(0)
	plain.request(trace.Command{Kind: trace.CommandPropose, Key: "k", Value: "1"})
	index := plain.state.Nodes[0].Commit
	lean.until("the write", func() bool { return lean.state.Nodes[0].Commit >= index })

	for b, want := range map[*browser]bool{plain: true, lean: false} {
		before := b.keyFrames
		// Other key frames can come first, for example if a busy machine stalls the server.
		b.until(fmt.Sprint("a key frame that has entries: ", want), func() bool {
			return b.keyFrames > before && (len(b.keyEntries) > 0) == want
		})
	}
}

func TestCommandsAreNotForwarded(t *testing.T) {
	t.Parallel()
	events := merging.New(merging.Config{May: func(merging.Visitor) string { return "" },
		Act: func(context.Context, trace.Command) error {
			t.Error("a command has reached the cluster")
			return nil
		}})
	t.Cleanup(events.Close)
	r, err := startRelay(t, startServers(t, 1, func(s *server.Server) error {
		return s.Mount("GET /v1/watch", events)
	})[0], token)
	must(t, err)
	b := watch(t, r)
	b.await("forwards no commands")
	if b.Header().Caps != 0 {
		t.Errorf("the header offers %v", b.Header().Caps)
	}
	b.raw = nil
	must(t, b.Do(trace.Command{ID: 1, Kind: trace.CommandKill, Node: 1}))
	b.await("forwards no commands")
}

func TestAMissingMountIsNamed(t *testing.T) {
	t.Parallel()
	_, err := startRelay(t, startServers(t, 1, func(*server.Server) error { return nil })[0], token)
	if err == nil || !strings.Contains(err.Error(), "hub.Mount(s)") {
		t.Errorf("got %v", err)
	}
}

func TestTheTokenServesOnlyTheLocalViewer(t *testing.T) {
	t.Parallel()
	s := startServers(t, 1, hub.Mount)[0]
	if _, err := startRelay(t, s, "wrong"); err == nil || !strings.Contains(err.Error(), "FILE") {
		t.Errorf("with a wrong token: %v", err)
	}
	r, err := startRelay(t, s, token)
	must(t, err)
	status := func(method, path string, change func(*http.Request)) int {
		req, w := httptest.NewRequest(method, "http://"+r.Addr()+path, nil), httptest.NewRecorder()
		req.RemoteAddr = "127.0.0.1:1"
		req.Header.Set("Origin", "http://"+r.Addr())
		change(req)
		r.page.Mux.ServeHTTP(w, req)
		return w.Code
	}
	for _, path := range []string{"/v1/watch", "/v1/groups/other/watch"} {
		if got := status("GET", path, func(*http.Request) {}); got != http.StatusUpgradeRequired {
			t.Errorf("%s from the local page: status %d", path, got)
		}
		for name, change := range map[string]func(*http.Request){
			"another machine": func(r *http.Request) { r.RemoteAddr = "192.0.2.1:1" },
			"a proxy":         func(r *http.Request) { r.Header.Set("X-Forwarded-For", "192.0.2.1") },
			"another origin":  func(r *http.Request) { r.Header.Set("Origin", "http://a.example") },
			"another host":    func(r *http.Request) { r.Host, r.Header = "a.example", nil },
		} {
			if got := status("GET", path, change); got != http.StatusForbidden {
				t.Errorf("%s from %s: status %d", path, name, got)
			}
		}
	}

	var contacted atomic.Bool
	typed := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		contacted.Store(true)
		if dump, _ := httputil.DumpRequest(req, true); bytes.Contains(dump, []byte(token)) {
			t.Errorf("an address that was typed into the page received:\n%s", dump)
		}
		http.Error(w, `{"error":"no token","outcome":"refused"}`, http.StatusUnauthorized)
	}))
	defer typed.Close()
	for _, method := range []string{"POST", "GET"} {
		got := status(method, "/v1/attach?address="+typed.URL, func(*http.Request) {})
		if got != http.StatusUnauthorized || contacted.Load() {
			t.Errorf("%s without the key: status %d, contacted: %v", method, got, contacted.Load())
		}
	}
	status("POST", "/v1/attach?address="+typed.URL, func(req *http.Request) {
		req.Header.Set("Authorization", "Bearer "+keyOf(r))
	})
	if !contacted.Load() {
		t.Error("the typed address was not contacted")
	}
}

func TestTheLostServerIsShownAsSilent(t *testing.T) {
	t.Parallel()
	servers := startServers(t, 3, hub.Mount)
	r, err := startRelay(t, servers[0], token)
	must(t, err)
	b := watch(t, r)
	b.await(`"past"`)
	// With a cancelled context the server stops at once, before the next hub can hear from it.
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_ = servers[0].Shutdown(ctx)
	b.until("S1 to be silent", func() bool { return b.silent == 1 })
}
