// Package trial is the test harness for the example programs. It runs their servers on loopback,
// injects crashes and partitions, and reads their events in the same way as the web UI.
package trial

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach"
)

var debug = os.Getenv("DEBUG") != ""

// Patience is how long the tests wait for any condition before they fail.
const Patience = 30 * time.Second

// Viewer is a websocket client that receives a cluster's events in the same way as the web UI, and
// runs the safety checks on them.
type Viewer struct {
	State   trace.State
	Checker *check.Checker
	Seen    map[trace.Class]int // the number of delivered messages, by class
	// Snapshots holds the records of the snapshots that each node has taken or installed.
	Snapshots map[raft.NodeID][]raft.Note
	Offers    map[raft.NodeID]int // how many times each node was sent a snapshot

	t      *testing.T
	conn   *websocket.Conn
	remote *framing.Remote
	sent   map[trace.EventID]trace.Class
}

// Look attaches to the programs at the given URLs, as 'raftarium attach' does, and returns a
// connected Viewer.
func Look(t *testing.T, urls ...string) *Viewer {
	t.Helper()
	c, err := attach.Open(t.Context(), attach.Config{URLs: urls})
	if err != nil {
		t.Fatal(err)
	}
	front := httptest.NewServer(c)
	t.Cleanup(func() {
		c.Close()
		front.Close()
	})

	v := &Viewer{t: t, Seen: map[trace.Class]int{}, sent: map[trace.EventID]trace.Class{},
		Snapshots: map[raft.NodeID][]raft.Note{}, Offers: map[raft.NodeID]int{}}
	v.conn, _, err = websocket.Dial(t.Context(), "ws"+strings.TrimPrefix(front.URL, "http"), nil)
	if err != nil {
		t.Fatal(err)
	}
	v.conn.SetReadLimit(-1)

	v.remote = framing.NewRemote(1, func(frame []byte) {
		if err := v.conn.Write(t.Context(), websocket.MessageBinary, frame); err != nil {
			t.Error(err)
		}
	})

	v.remote.Hello("")
	v.remote.Open("")
	v.Until("a greeting", v.remote.Ready)
	return v
}

// Until processes events until the condition holds() is true. After a timeout it fails the test,
// using what to describe the condition.
func (v *Viewer) Until(what string, holds func() bool) {
	v.t.Helper()
	ctx, cancel := context.WithTimeout(v.t.Context(), Patience)
	defer cancel()
	for !holds() {
		_, frame, err := v.conn.Read(ctx)
		if err == nil {
			err = v.remote.Feed(frame)
		}
		if err != nil {
			v.t.Fatalf("it did not come to this: %s: %v\n%+v", what, err, v.State.Nodes)
		}
		v.drain()
	}
}

func (v *Viewer) drain() {
	if v.Checker == nil && v.remote.Ready() {
		v.Checker = check.New(v.remote.Header())
	}

	for {
		got, _, err := v.remote.Next(1<<62, make([]trace.Event, 0, 256))
		if len(got) == 0 || err != nil {
			return
		}

		for i := range got {
			ev := &got[i]
			world.Apply(&v.State, nil, ev)
			for _, broken := range v.Checker.Observe(ev) {
				v.t.Errorf("%s (%s): %s", broken.Check, broken.Section, broken.Text)
			}
			if debug {
				v.t.Logf("%d %v %v %+v", ev.At, ev.ID, ev.Body.Kind(), ev.Body)
			}

			switch b := ev.Body.(type) {
			case trace.Sent:
				v.sent[ev.ID] = trace.ClassOf(&b.Message)
				if ev.How == trace.Inferred {
					v.t.Logf("inferred at %d: %+v %+v", ev.At, b.Message, b.Message.Body)
				}
			case trace.Decided:
				switch b.Note.Kind {
				case raft.NoteSnapshotOffered:
					v.Offers[b.Note.Peer]++
				case raft.NoteSnapshotTaken, raft.NoteSnapshotInstalled:
					v.Snapshots[ev.ID.Node] = append(v.Snapshots[ev.ID.Node], b.Note)
				}
			case trace.Delivered:
				if class, ok := v.sent[b.Msg]; ok {
					v.Seen[class]++
				}
			}
		}
	}
}

// Leader returns a live leader that has at least the given number of followers, or nil.
func (v *Viewer) Leader(followers int) *trace.NodeState {
	for i := range v.State.Nodes {
		n, count := &v.State.Nodes[i], 0
		for k := range v.State.Nodes {
			f := &v.State.Nodes[k]
			if f != n && f.Known && f.Alive && !f.Silent && f.Leader == n.ID && f.Term == n.Term {
				count++
			}
		}
		if n.Known && n.Alive && !n.Silent && n.Role == raft.Leader && count >= followers {
			return n
		}
	}
	return nil
}

// Place is a loopback address at which a server can be started, killed and partitioned from other
// servers.
type Place struct {
	URL string
	At  string // host:port

	t     *testing.T
	mu    sync.Mutex
	conns map[net.Conn]bool
	http  *http.Server
	cut   map[string]bool // the addresses that are unreachable from this one
}

// Places returns count places with unused addresses.
func Places(t *testing.T, count int) (all []*Place) {
	for _, at := range ports.MustReserve(t, count) {
		all = append(all, &Place{URL: "http://" + at, t: t, At: at, cut: map[string]bool{}})
	}
	return all
}

// Run serves h at the place's address in the background until Kill.
func (p *Place) Run(h http.Handler) {
	p.t.Helper()
	l, err := net.Listen("tcp", p.At)
	if err != nil {
		p.t.Fatal(err)
	}
	p.mu.Lock()
	p.conns = map[net.Conn]bool{}
	p.http = &http.Server{Handler: h, ReadHeaderTimeout: Patience,
		ConnState: func(c net.Conn, _ http.ConnState) {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.conns[c] = true
		}}
	s := p.http
	p.mu.Unlock()
	go func() {
		if err := s.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			p.t.Error(err)
		}
	}()
}

// Kill closes the server and all its connections at once, to simulate a process crash.
func (p *Place) Kill() {
	_ = p.http.Close()
	p.mu.Lock()
	defer p.mu.Unlock()
	for c := range p.conns { // Server.Close does not close hijacked websocket connections
		_ = c.Close()
	}
}

// Cut cuts or restores the link between two places, in both directions.
func Cut(a, b *Place, cut bool) {
	for _, pair := range [][2]*Place{{a, b}, {b, a}} {
		pair[0].mu.Lock()
		pair[0].cut[pair[1].At] = cut
		pair[0].mu.Unlock()
	}
}

// Reaches reports whether the link from this place to the given address is intact.
func (p *Place) Reaches(at string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.cut[at]
}

// RoundTrip implements http.RoundTripper. Requests over a cut link fail.
func (p *Place) RoundTrip(r *http.Request) (*http.Response, error) {
	if !p.Reaches(r.URL.Host) {
		return nil, errors.New("the link is cut")
	}
	return http.DefaultTransport.RoundTrip(r)
}
