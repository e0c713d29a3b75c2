package client_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/wire"
)

// delayed returns an interceptor that applies each write at once, and delays its response.
func delayed(delay time.Duration) func(http.ResponseWriter, *http.Request, http.Handler) {
	return func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		response := httptest.NewRecorder()
		next.ServeHTTP(response, r)
		time.Sleep(delay)
		maps.Copy(w.Header(), response.Header())
		w.WriteHeader(response.Code)
		_, _ = w.Write(response.Body.Bytes())
	}
}

// With the shorter delay each renewal succeeds too late. With the longer one, each key has expired
// before its renewal arrives.
func TestLockGivesUpIfWritesAreTooSlowForItsTTL(t *testing.T) {
	t.Parallel()
	for _, delay := range []time.Duration{120 * time.Millisecond, 400 * time.Millisecond} {
		s := newSingle(t, "127.0.0.1:0", "kv", nil)
		wantNoKeys(t, s.addr, "")
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		c := dial(t, longTimeouts, intercepted(t, s, delayed(delay)))
		_, err := c.Lock(ctx, "lock", 200*time.Millisecond)
		if !errors.As(err, new(*client.RefusedError)) || ctx.Err() != nil ||
			!strings.Contains(err.Error(), "the TTL of 200ms is too short") {
			t.Errorf("with a delay of %v: %v", delay, err)
		}
		wantNoKeys(t, s.addr, "")
	}
}

// The context is cancelled while the create is in flight. The create is applied either before the
// cancellation, or only after Lock has returned.
func TestACancelledLockLeavesNoKey(t *testing.T) {
	t.Parallel()
	for _, late := range []bool{false, true} {
		s := newSingle(t, "127.0.0.1:0", "kv", nil)
		wantNoKeys(t, s.addr, "")
		ctx, cancel := context.WithCancel(t.Context())
		var seen atomic.Bool
		held := make(chan func(), 1)
		c := dial(t, longTimeouts, intercepted(t, s, func(w http.ResponseWriter, r *http.Request,
			next http.Handler) {
			if seen.Swap(true) {
				next.ServeHTTP(w, r)
				return
			}
			body, _ := io.ReadAll(r.Body)
			create := r.Clone(t.Context())
			create.Body = io.NopCloser(bytes.NewReader(body))
			apply := func() { next.ServeHTTP(httptest.NewRecorder(), create) }
			if late {
				held <- apply
			} else {
				apply()
			}
			cancel()
			<-r.Context().Done()
		}))
		_, err := c.Lock(ctx, "lock", time.Hour)
		if !errors.Is(err, context.Canceled) || errors.As(err, new(*client.UnknownError)) {
			t.Errorf("late=%v: %v", late, err)
		}
		if late {
			(<-held)()
		}
		wantNoKeys(t, s.addr, "")
	}
}

// Every create is applied, but its outcome never reaches the client. Deletes are not affected.
func TestLockGivesUpIfItsCreatesAreNeverConfirmed(t *testing.T) {
	t.Parallel()
	s := newSingle(t, "127.0.0.1:0", "kv", nil)
	wantNoKeys(t, s.addr, "")
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var seen atomic.Bool
	c := dial(t, longTimeouts, intercepted(t, s, func(w http.ResponseWriter, r *http.Request,
		next http.Handler) {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		if cmd, err := machine.DecodeCommand(body); err != nil || cmd.Op != machine.OpCreate {
			next.ServeHTTP(w, r)
			return
		}
		next.ServeHTTP(httptest.NewRecorder(), r)
		// The first attempt is unknown, and its retry finds that the session has expired.
		if seen.Swap(!seen.Load()) {
			w.WriteHeader(http.StatusConflict)
			_ = json.NewEncoder(w).Encode(wire.ErrorBody{Error: "lost", Why: wire.WhySessionExpired})
		} else {
			w.WriteHeader(http.StatusBadGateway)
		}
	}))
	if _, err := c.Lock(ctx, "lock", time.Hour); err == nil || ctx.Err() != nil {
		t.Errorf("Lock did not give up by itself: %v", err)
	}
	wantNoKeys(t, s.addr, "")
}

func TestTryLockDoesNotWait(t *testing.T) {
	t.Parallel()
	c := dial(t, longTimeouts, newSingle(t, "127.0.0.1:0", "kv", nil).addr)
	before := time.Now()
	l, err := c.TryLock(t.Context(), "lock", time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	const valid = 54 * time.Minute
	if d := l.Deadline(); d.Before(before.Add(valid)) || d.After(time.Now().Add(valid)) {
		t.Errorf("the deadline is in %v", time.Until(d))
	}
	if _, err := c.TryLock(t.Context(), "lock", time.Hour); !errors.As(err,
		new(*client.ConditionError)) {
		t.Errorf("trying a lock that is held: %v", err)
	}
	if err := l.Unlock(t.Context()); err != nil {
		t.Errorf("the failed attempt has disturbed the holder: %v", err)
	}
}
