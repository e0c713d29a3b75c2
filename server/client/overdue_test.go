package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/wire"
)

// fakeCluster imitates three servers, each of which can be made to hang. Like a suspended process,
// a hung server accepts connections but never responds.
type fakeCluster struct {
	mu       sync.Mutex
	term     raft.Term
	leader   raft.NodeID
	servers  [3]*httptest.Server
	hangs    [3]atomic.Bool
	cut      atomic.Bool // S1 is partitioned: it still claims to lead term 1, but cannot commit
	statuses [3]atomic.Int64
	requests [3]atomic.Int64
	slow     func(r *http.Request) // called for each request; may block
	arrived  chan raft.NodeID      // receives the ID of the server at which a request arrives
	over     context.Context
}

func newFakeCluster(t *testing.T) *fakeCluster {
	t.Helper()
	over, end := context.WithCancel(context.Background())
	s := &fakeCluster{term: 1, leader: 1, arrived: make(chan raft.NodeID, 100), over: over,
		slow: func(*http.Request) {}}
	for i := range s.servers {
		s.servers[i] = httptest.NewServer(http.HandlerFunc(
			func(w http.ResponseWriter, r *http.Request) { s.answer(i, w, r) }))
		t.Cleanup(s.servers[i].Close)
	}
	t.Cleanup(end)
	return s
}

func (s *fakeCluster) addr(i int) string { return s.servers[i].Listener.Addr().String() }

func (s *fakeCluster) answer(i int, w http.ResponseWriter, r *http.Request) {
	w.Header().Set(wire.HeaderCluster, "fake")
	if r.URL.Path == "/v1/pipe" { // imitate a proxy without websockets
		http.NotFound(w, r)
		return
	}
	_, _ = io.Copy(io.Discard, r.Body)
	asks := r.URL.Path == "/v1/status"
	if !asks {
		s.requests[i].Add(1)
		s.arrived <- raft.NodeID(i + 1)
	}
	if s.hangs[i].Load() || i == 0 && !asks && s.cut.Load() {
		select {
		case <-s.over.Done():
		case <-r.Context().Done():
		}
		return
	}
	if !asks {
		s.slow(r)
		return
	}
	s.statuses[i].Add(1)
	s.mu.Lock()
	st := wire.Metadata{ID: raft.NodeID(i + 1), Cluster: "fake", Term: s.term, Leader: &s.leader}
	if first := raft.NodeID(1); i == 0 && s.cut.Load() {
		st.Term, st.Leader = 1, &first
	}
	for k := range s.servers {
		st.Members = append(st.Members, wire.MemberStatus{ID: raft.NodeID(k + 1), Address: s.addr(k)})
	}
	b, err := json.Marshal(st)
	s.mu.Unlock()
	if err != nil {
		panic(err) // encoding this type cannot fail
	}
	_, _ = w.Write(b)
}

// lead makes the server id the leader of a new term.
func (s *fakeCluster) lead(id raft.NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.term, s.leader = s.term+1, id
}

// longTimeouts has timeouts that no test reaches, so only the detection of hung servers can end an
// attempt.
var longTimeouts = client.Options{Attempt: time.Hour, Give: time.Hour}

// The leader hangs while it is handling a request, and another server becomes leader only
// afterwards. The hung server's address is the only one that the client is given.
func TestHungLeaderIsGivenUp(t *testing.T) {
	for name, ask := range map[string]func(context.Context, *client.Client) error{
		"write": func(ctx context.Context, c *client.Client) error {
			_, err := c.Put(ctx, "x", []byte("2"))
			return err
		},
		"read": func(ctx context.Context, c *client.Client) error {
			_, _, err := c.Get(ctx, "x")
			return err
		},
		"append": func(ctx context.Context, c *client.Client) error {
			_, err := c.Append(ctx, []byte("2"))
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFakeCluster(t)
			ctx, cancel := context.WithTimeout(context.Background(), patience)
			defer cancel()
			c := dial(t, longTimeouts, s.addr(0))
			if _, err := c.Put(ctx, "x", []byte("1")); err != nil || <-s.arrived != 1 {
				t.Fatalf("the first write: %v", err)
			}
			s.hangs[0].Store(true)
			done := make(chan error, 1)
			go func() { done <- ask(ctx, c) }()
			if at := <-s.arrived; at != 1 {
				t.Fatalf("%v was asked and does not lead", at)
			}
			s.lead(2)
			err := <-done
			if name != "append" {
				if err != nil || <-s.arrived != 2 {
					t.Errorf("the new leader was not asked: %v", err)
				}
				return
			}
			var unknown *client.UnknownError
			if !errors.As(err, &unknown) || ctx.Err() != nil || s.requests[1].Load() != 0 {
				t.Errorf("an append that may have happened ended with %v, and was made %d times "+
					"again", err, s.requests[1].Load())
			}
		})
	}
}

// The leader is partitioned from its followers. It responds to status requests, and still believes
// that it is the leader.
func TestCutLeaderIsGivenUp(t *testing.T) {
	s := newFakeCluster(t)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	c := dial(t, longTimeouts, s.addr(0))
	if _, err := c.Put(ctx, "x", []byte("1")); err != nil || <-s.arrived != 1 {
		t.Fatalf("the first write: %v", err)
	}
	s.cut.Store(true)
	s.lead(2)
	if _, err := c.Put(ctx, "x", []byte("2")); err != nil || s.requests[1].Load() != 1 {
		t.Errorf("the new leader was asked %d times: %v", s.requests[1].Load(), err)
	}
}

// The first address that the client is given belongs to a hung server.
func TestNewClientAvoidsAHungServer(t *testing.T) {
	s := newFakeCluster(t)
	s.hangs[0].Store(true)
	s.lead(3)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for range 4 {
		c := dial(t, longTimeouts, s.addr(0), s.addr(1))
		if _, err := c.Put(ctx, "x", nil); err != nil {
			t.Fatal(err)
		}
	}
}

// The leader is slow to complete a write, but responds to status requests. The client must keep
// waiting, and must not send the write twice.
func TestSlowLeaderIsWaitedFor(t *testing.T) {
	s := newFakeCluster(t)
	s.slow = func(r *http.Request) {
		for begun := s.statuses[0].Load(); s.statuses[0].Load() < begun+4; {
			select { // the client polls the status while it waits
			case <-time.After(time.Millisecond):
			case <-r.Context().Done():
				return
			}
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	c := dial(t, longTimeouts, s.addr(0), s.addr(1), s.addr(2))
	if _, err := c.Put(ctx, "x", make([]byte, 1<<20)); err != nil {
		t.Fatal(err)
	}
	if n := s.requests[0].Load() + s.requests[1].Load() + s.requests[2].Load(); n != 1 {
		t.Errorf("the write was sent %d times", n)
	}
}

// One of the client's addresses refuses all connections.
func TestDeadAddressesAreSkipped(t *testing.T) {
	s := newFakeCluster(t)
	l, err := net.Listen("tcp", ports.MustReserve(t, 1)[0])
	if err != nil {
		t.Fatal(err)
	}
	dead := l.Addr().String()
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	c := dial(t, client.Options{Give: patience}, dead, s.addr(1))
	if _, err := c.Put(context.Background(), "x", nil); err != nil || <-s.arrived != 1 {
		t.Errorf("the leader was not found behind a dead address: %v", err)
	}
}
