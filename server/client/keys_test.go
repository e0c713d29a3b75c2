package client_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
)

// withoutPipes starts a proxy to addr and returns its address. The proxy rejects websockets and
// hides the members' addresses, which forces the client to use plain HTTP.
func withoutPipes(t *testing.T, addr string) string {
	t.Helper()
	proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: addr})
	}}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/pipe" || r.URL.Path == "/v1/status" {
			http.NotFound(w, r)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

// Conditional writes work both over a multiplexed connection and over plain HTTP.
func TestWritesWithConditions(t *testing.T) {
	t.Parallel()
	g := newGroup(t, "kv")
	ctx := context.Background()
	for name, addr := range map[string]string{"pipe": g.addrs[0],
		"http": withoutPipes(t, g.addrs[0])} {
		c := dial(t, client.Options{}, addr)
		if p, err := c.Create(ctx, name, []byte("1")); err != nil || p.Index == 0 || p.Term == 0 {
			t.Fatalf("%s: create: %+v, %v", name, p, err)
		}
		if _, err := c.CompareAndSet(ctx, name, []byte("1"), []byte("2")); err != nil {
			t.Errorf("%s: compare and set: %v", name, err)
		}
		_, create := c.Create(ctx, name, []byte("3"))
		_, compare := c.CompareAndSet(ctx, name, []byte("1"), []byte("3"))
		_, write := c.Write(ctx, machine.Write{Key: name + "/new", Value: "1"},
			machine.Write{Key: name, Delete: true, If: machine.IfEquals, Expect: "1"})
		for what, err := range map[string]error{"create": create, "compare": compare, "write": write} {
			var unmet *client.ConditionError
			var refused *client.RefusedError
			if !errors.As(err, &unmet) || unmet.Key != name || string(unmet.Value) != "2" ||
				!errors.As(err, &refused) || refused.Status != http.StatusPreconditionFailed {
				t.Errorf("%s: %s: %v", name, what, err)
			}
		}
		if _, _, err := c.Get(ctx, name+"/new"); !errors.Is(err, client.ErrNotFound) {
			t.Errorf("%s: half of the writes took effect: %v", name, err)
		}
		_, err := c.CompareAndSet(ctx, name+"/new", nil, nil)
		var unmet *client.ConditionError
		if !errors.As(err, &unmet) || unmet.Found {
			t.Errorf("%s: a key without a value: %v", name, err)
		}
	}
}

// The values in this test have the maximum size.
func TestLargeWritesPassThroughAnyServer(t *testing.T) {
	testenv.SkipIfShort(t)
	// Under the race detector, replicating one of these writes takes seconds of CPU time. On a busy
	// machine that exceeds Options.Attempt, and each retry adds the same work again.
	testenv.WithoutRace(t)
	g := newGroup(t, "kv")
	ctx := context.Background()
	for i, addr := range g.addrs { // two of the servers must forward the write to the leader
		c := dial(t, client.Options{}, withoutPipes(t, addr))
		key, value := fmt.Sprint(i), string(make([]byte, machine.MaxValue))
		if _, err := c.Create(ctx, key, []byte(value)); err != nil {
			t.Errorf("one value at S%d: %v", i+1, err)
		}
		if _, err := c.Write(ctx, machine.Write{Key: key + "a", Value: value},
			machine.Write{Key: key + "b", Value: value[:machine.MaxValue-100]}); err != nil {
			t.Errorf("two values at S%d: %v", i+1, err)
		}
	}
}

func TestKeysAreListed(t *testing.T) {
	t.Parallel()
	g := newGroup(t, "kv")
	ctx := context.Background()
	c := dial(t, client.Options{}, g.addrs...)
	var writes []machine.Write
	for i := range 25 {
		writes = append(writes, machine.Write{Key: fmt.Sprintf("k%02d", i), Value: fmt.Sprint(i)})
	}
	at, err := c.Write(ctx, writes...)
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]*client.Client{"pipe": c,
		"http": dial(t, client.Options{}, withoutPipes(t, g.addrs[0]))} {
		n := 0
		for e, err := range c.All(ctx, machine.List{Prefix: "k", From: "k05", Keys: 7}) {
			if want := fmt.Sprint(n + 5); err != nil || e.Value != want {
				t.Fatalf("%s: %+v, %v instead of %s", name, e, err, want)
			}
			n++
		}
		if n != 20 {
			t.Errorf("%s: %d keys", name, n)
		}
		for seen := false; !seen; { // every server eventually applies the write
			page, place, err := c.ListStale(ctx, machine.List{Keys: 1})
			value, _, err2 := c.GetStale(ctx, "k00")
			if err != nil || err2 != nil && !errors.Is(err2, client.ErrNotFound) {
				t.Fatalf("%s: stale reads: %v, %v", name, err, err2)
			}
			// The index is 0 at a follower that has not applied any entry yet.
			if applied := place.Index >= at.Index; applied != (len(page.Entries) == 1) {
				t.Fatalf("%s: a stale read at index %d lists %d keys, and the write has index %d",
					name, place.Index, len(page.Entries), at.Index)
			}
			seen = place.Index >= at.Index && len(page.Entries) == 1 && string(value) == "0"
		}
	}
}

// Follow continues on another server after a server has stopped.
func TestTheLedgerIsFollowed(t *testing.T) {
	t.Parallel()
	g := newGroup(t, "ledger")
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	c := dial(t, client.Options{}, g.addrs...)
	places, err := c.AppendAll(ctx, []byte("0"), []byte("1\xff"), []byte("2"))
	if err != nil || len(places) != 3 || places[2].Pos != 3 {
		t.Fatalf("%+v, %v", places, err)
	}
	n := 0
	for e, err := range c.Follow(ctx, 0) {
		if err != nil {
			t.Fatal(err)
		}
		if want := fmt.Sprint(n); string(e.Body[:1]) != want || n < 3 && e.Place != places[n] {
			t.Fatalf("%+v %s instead of %s", e.Place, e.Body, want)
		}
		if n++; n == 10 {
			break
		}
		if n == 5 { // the other two servers still form a quorum
			g.shutdown(2)
		}
		if n >= 3 {
			if _, err := c.Append(ctx, fmt.Append(nil, n)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if n != 10 {
		t.Errorf("it ended after %d", n)
	}
}
