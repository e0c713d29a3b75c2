package client_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coder/websocket"
	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
)

// evictAll fills the session table with new sessions, which evicts all earlier ones.
func (s *singleServer) evictAll(t *testing.T) {
	for range 2 * sessionLimit {
		put := machine.Command{Op: machine.OpPut, Key: "crowd", Session: uuid.New(), Seq: 1}
		if _, _, err := s.Propose(t.Context(), put.Encode()); err != nil {
			t.Error(err)
		}
	}
}

func TestAnIdleClientWritesAfterItsSessionWasEvicted(t *testing.T) {
	t.Parallel()
	for name, front := range frontends {
		s := newSingle(t, "127.0.0.1:0", "kv", front)
		c := dial(t, client.Options{Refresh: time.Hour}, s.addr)
		for i := range 3 {
			value := []byte(strconv.Itoa(i))
			if _, err := c.Create(t.Context(), string(value), value); err != nil {
				t.Fatalf("%s: create %d: %v", name, i, err)
			}
			s.evictAll(t)
			if _, err := c.Put(t.Context(), "k", value); err != nil {
				t.Fatalf("%s: put %d: %v", name, i, err)
			}
			s.evictAll(t)
		}
	}
}

// A proxy loses the response to a write. Before the retry, the key is overwritten and the session
// is evicted.
func TestARetryAfterAnEvictionIsNotApplied(t *testing.T) {
	t.Parallel()
	var s *singleServer
	var lost atomic.Bool
	s = newSingle(t, "127.0.0.1:0", "kv", func(p *httputil.ReverseProxy) http.Handler {
		return hiding(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/v1/kv/owner" || lost.Swap(true) {
				p.ServeHTTP(w, r)
				return
			}
			p.ServeHTTP(httptest.NewRecorder(), r)
			second := machine.Command{Op: machine.OpPut, Key: "owner", Value: "second"}
			if _, _, err := s.Propose(t.Context(), second.Encode()); err != nil {
				t.Error(err)
			}
			s.evictAll(t)
			w.WriteHeader(http.StatusBadGateway)
		}), "/pipe")
	})
	c := dial(t, longTimeouts, s.addr)
	if _, err := c.Put(t.Context(), "ready", nil); err != nil {
		t.Fatal(err)
	}
	_, err := c.Put(t.Context(), "owner", []byte("first"))
	if _, ok := errors.AsType[*client.UnknownError](err); !ok {
		t.Errorf("the write returned %v", err)
	}
	if value, _, err := c.Get(t.Context(), "owner"); err != nil || string(value) != "second" {
		t.Errorf("the key has %q, %v", value, err)
	}
	if _, err := c.Put(t.Context(), "owner", []byte("third")); err != nil {
		t.Errorf("the next write: %v", err)
	}
}

func TestAWriteIsGuardedIfAProxyDropsTheClusterFromTheHandshake(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var guarded atomic.Bool
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/status" {
			_, _ = io.WriteString(w, `{"id":1,"cluster":"fake","leader":1,"nodes":[{"commitIndex":123456}]}`)
			return
		}
		defer cancel()
		socket, err := websocket.Accept(w, r, nil)
		if err != nil {
			return
		}
		defer socket.CloseNow()
		_, frame, _ := socket.Read(ctx)
		guarded.Store(bytes.Contains(frame, machine.Guard(123456, nil)))
	}))
	t.Cleanup(s.Close)

	_, _ = dial(t, longTimeouts, s.Listener.Addr().String()).Put(ctx, "k", nil) // gets no response
	if !guarded.Load() {
		t.Error("the write has no retry guard")
	}
}

func TestEveryAttemptCarriesTheIndexFromBeforeTheFirst(t *testing.T) {
	t.Parallel()
	const expired = `{"error":"gone","outcome":"unknown","why":"sessionExpired"}`
	script := []struct {
		since, index string
		status       int
		body         string
	}{
		{"0", "7", 200, ""},
		// The session has expired on a write's first attempt, so nothing can have been applied yet.
		// The client therefore retries with the newer index from this response.
		{"7", "20", 409, expired},
		{"20", "", 504, `{"error":"late","outcome":"unknown"}`},
		{"20", "", 503, `{"error":"no leader","outcome":"refused"}`},
		{"20", "90", 409, expired},
	}
	c, n := fake(t, func(n int64, w http.ResponseWriter, r *http.Request) {
		step := script[min(int(n), len(script))-1]
		if got := r.Header.Get("X-Raftarium-Since"); got != step.since {
			t.Errorf("request %d has the index %q, want %s", n, got, step.since)
		}
		w.Header().Set("X-Raftarium-Index", step.index)
		w.WriteHeader(step.status)
		_, _ = io.WriteString(w, step.body)
	})
	if _, err := c.Put(t.Context(), "k", nil); err != nil {
		t.Fatal(err)
	}
	_, err := c.Put(t.Context(), "k", nil)
	var unknown *client.UnknownError
	if !errors.As(err, &unknown) || int(n.Load()) != len(script) {
		t.Errorf("%v after %d requests", err, n.Load())
	}
}
