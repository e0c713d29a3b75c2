package client_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
)

func TestKeysAreWrittenAndRenewedWithATTL(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"pipe", "http"} {
		c := dial(t, client.Options{}, newSingle(t, "127.0.0.1:0", "kv", frontends[name]).addr)
		ctx, one := t.Context(), []byte("1")
		const short = time.Nanosecond // must not be rounded to 0, which means no TTL
		err := errors.Join(last(c.Put(ctx, "permanent", one)), last(c.Put(ctx, "cas", one)),
			last(c.PutTTL(ctx, "kept", one, time.Hour)), last(c.Renew(ctx, "kept", 0)),
			last(c.PutTTL(ctx, "renewed", one, time.Hour)), last(c.Renew(ctx, "renewed", short)),
			last(c.PutTTL(ctx, "put", one, short)), last(c.CreateTTL(ctx, "create", one, short)),
			last(c.CompareAndSetTTL(ctx, "cas", one, one, short)))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, key := range []string{"renewed", "put", "create", "cas"} {
			await(t, key+" expires", func() bool { return third(c.Get(ctx, key)) == client.ErrNotFound })
		}
		if _, err := c.Renew(ctx, "put", time.Hour); err != client.ErrNotFound {
			t.Errorf("%s: renewing a key that has expired: %v", name, err)
		}
		var taken *client.ConditionError
		if _, err := c.CreateTTL(ctx, "kept", nil, time.Hour); !errors.As(err, &taken) {
			t.Errorf("%s: creating a key that exists: %v", name, err)
		}
		for i, err := range []error{last(c.Renew(ctx, "permanent", 0)),
			last(c.PutTTL(ctx, "k", one, 0)), last(c.PutTTL(ctx, "k", one, -time.Second)),
			last(c.Renew(ctx, "kept", -1)), last(c.CreateTTL(ctx, "k", one, 1<<62)),
			last(c.Lock(ctx, "k", time.Millisecond)), last(c.Lock(ctx, "", time.Second))} {
			var refused *client.RefusedError
			if !errors.As(err, &refused) || refused.Status != 400 && i > 0 || errors.As(err, &taken) {
				t.Errorf("%s: bad request %d returned %v", name, i, err)
			}
		}
	}
}

func TestALockHasOneHolderAndGrowingTokens(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	g := newGroup(t, "kv")
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	leader := g.awaitLeader(dial(t, client.Options{}, g.addrs...))
	var holders, token, rounds atomic.Int64
	var all sync.WaitGroup
	for range 4 {
		c := dial(t, client.Options{}, g.addrs...)
		all.Go(func() {
			for range 10 {
				l, err := c.Lock(ctx, "lock", time.Hour)
				if err != nil {
					t.Error(err)
					return
				}
				if n, before := holders.Add(1), token.Swap(int64(l.Token())); n != 1 ||
					before >= int64(l.Token()) || l.Err() != nil {
					t.Errorf("%d holders; token %d after %d; %v", n, l.Token(), before, l.Err())
				}
				_, _ = c.Put(ctx, "work", nil) // hold the lock long enough to detect an overlap
				holders.Add(-1)
				rounds.Add(1)
				if err := errors.Join(l.Unlock(ctx), l.Unlock(ctx)); err != nil ||
					l.Err() != client.ErrUnlocked {
					t.Errorf("unlocking: %v, %v", err, l.Err())
				}
			}
		})
	}
	await(t, "the lock has been passed on", func() bool { return rounds.Load() >= 10 })
	g.shutdown(leader)
	all.Wait()
}

// The holder reaches the server through a proxy that stops forwarding its writes.
func TestALockIsRenewedAndEndsBeforeItsKeyExpires(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	const ttl = 2 * time.Second
	s := newSingle(t, "127.0.0.1:0", "kv", nil)
	wantNoKeys(t, s.addr, "") // waits for the election, so that retries do not count as renewals
	var cut atomic.Bool
	var writes atomic.Int64
	holder := dial(t, longTimeouts, intercepted(t, s, func(w http.ResponseWriter, r *http.Request,
		next http.Handler) {
		if !cut.Load() {
			next.ServeHTTP(w, r)
			writes.Add(1)
			return
		}
		drain(r)
		<-r.Context().Done()
	}))
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	l, err := holder.Lock(ctx, "lock", ttl)
	if err != nil {
		t.Fatal(err)
	}
	done, acquired := l.Done(), make(chan *client.Lock, 1)
	waiter := dial(t, longTimeouts, s.addr)
	go func() {
		next, err := waiter.Lock(ctx, "lock", time.Hour)
		select {
		case <-done:
		default:
			t.Errorf("the second Lock returned while the first was held: %v", err)
		}
		acquired <- next
	}()
	await(t, "the lock has outlived its TTL", func() bool { return writes.Load() >= 5 })
	if l.Err() != nil {
		t.Errorf("a lock that is renewed has ended: %v", l.Err())
	}
	cut.Store(true)
	next := <-acquired
	if next == nil || next.Token() <= l.Token() || !errors.Is(l.Err(), client.ErrLockLost) {
		t.Fatalf("the next lock is %+v, and the first has ended with %v", next, l.Err())
	}
	cut.Store(false)
	if err := l.Unlock(ctx); !errors.Is(err, client.ErrLockLost) {
		t.Errorf("unlocking a lost lock: %v", err)
	}
	if err := next.Unlock(ctx); err != nil {
		t.Errorf("the former holder has deleted the lock of the next: %v", err)
	}
}

// intercepted starts a proxy that passes every binary-encoded write to the function write, and
// returns the proxy's address.
func intercepted(t *testing.T, s *singleServer, write func(http.ResponseWriter, *http.Request,
	http.Handler)) string {
	transport := &http.Transport{}
	next := &httputil.ReverseProxy{Transport: transport, ErrorLog: discardLog,
		Rewrite: func(r *httputil.ProxyRequest) { r.Out.URL.Scheme, r.Out.URL.Host = "http", s.addr }}
	proxy := httptest.NewServer(hiding(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			write(w, r, next)
		} else {
			next.ServeHTTP(w, r)
		}
	}), "/pipe", "/status"))
	t.Cleanup(func() { proxy.Close(); transport.CloseIdleConnections() })
	return proxy.Listener.Addr().String()
}

func TestALockEndsWhenItsKeyIsOverwrittenOrItsClientIsClosed(t *testing.T) {
	t.Parallel()
	c := dial(t, longTimeouts, newSingle(t, "127.0.0.1:0", "kv", nil).addr)
	ctx, cancel := context.WithCancel(t.Context())
	taken, err1 := c.Lock(ctx, "taken", time.Second)
	kept, err2 := c.Lock(ctx, "kept", time.Hour)
	cancel() // this must not release the locks
	if err := errors.Join(err1, err2, last(c.Put(t.Context(), "taken", nil))); err != nil {
		t.Fatal(err)
	}
	<-taken.Done()
	if _, err := c.Renew(t.Context(), "taken", 0); err == nil {
		t.Error("the former holder has given a TTL to another's key")
	}
	if !errors.Is(taken.Err(), client.ErrLockLost) || kept.Err() != nil {
		t.Errorf("the locks have the errors %v and %v", taken.Err(), kept.Err())
	}
	short, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := c.Lock(short, "kept", time.Hour); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("waiting for a lock that is held: %v", err)
	}
	c.Close()
	<-kept.Done()
	if !errors.Is(kept.Err(), client.ErrClosed) {
		t.Errorf("after Close: %v", kept.Err())
	}
}

// The response to the lock's create request is lost. The retry either receives the cached result,
// or finds that its session was evicted, in which case the outcome stays unknown.
func TestTheTokenIsTheIndexOfTheCreateThatHoldsTheLock(t *testing.T) {
	t.Parallel()
	for _, evict := range []bool{false, true} {
		s := newSingle(t, "127.0.0.1:0", "kv", nil)
		direct := dial(t, longTimeouts, s.addr)
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		changes := direct.Watch(ctx, client.WatchOptions{Key: "lock"})
		var lost atomic.Bool
		c := dial(t, longTimeouts, intercepted(t, s, func(w http.ResponseWriter, r *http.Request,
			next http.Handler) {
			if lost.Swap(true) {
				next.ServeHTTP(w, r)
				return
			}
			next.ServeHTTP(httptest.NewRecorder(), r)
			if evict {
				s.evictAll(t)
			}
			w.WriteHeader(http.StatusBadGateway)
		}))
		l, err := c.Lock(ctx, "lock", time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		value, _, err := direct.Get(ctx, "lock")
		var created raft.Index
		for change, failed := range changes {
			if created, err = change.Index, errors.Join(err, failed); err != nil ||
				string(change.Value) == string(value) {
				break
			}
		}
		if err != nil || l.Token() != created {
			t.Errorf("evict=%v: the token is %d, and the key was created at %d; %v", evict, l.Token(),
				created, err)
		}
	}
}
