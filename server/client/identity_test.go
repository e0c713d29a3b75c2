package client_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
)

// wantOtherCluster checks that err is a *RefusedError that wraps a *ClusterError, and returns the
// *ClusterError.
func wantOtherCluster(t *testing.T, what string, err error) *client.ClusterError {
	t.Helper()
	var other *client.ClusterError
	var refused *client.RefusedError
	if !errors.As(err, &other) || !errors.As(err, &refused) {
		t.Fatalf("%s: got %v, want a refusal that wraps a ClusterError", what, err)
	}
	return other
}

// wantNoKeys checks, with a new client, that a group contains no keys.
func wantNoKeys(t *testing.T, addr, group string) {
	t.Helper()
	page, _, err := dial(t, client.Options{Group: group}, addr).List(t.Context(), machine.List{})
	if err != nil || len(page.Entries) != 0 {
		t.Errorf("the cluster at %s has %v, %v; want no keys", addr, page.Entries, err)
	}
}

func TestNoRequestReachesAReplacedCluster(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for name, front := range frontends {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			old := newSingle(t, ports.MustReserve(t, 1)[0], "kv", front)
			// Each call gets its own client, which has not yet noticed that the cluster was
			// replaced.
			calls := map[string]func(context.Context) error{}
			for method := range everyCall(nil) {
				opt := client.Options{Refresh: time.Hour}
				if len(calls)%2 == 0 {
					opt.Group = "g"
				}
				c := dial(t, opt, old.addr)
				if _, err := c.Put(ctx, "k", []byte("1")); err != nil {
					t.Fatal(err)
				}
				calls[method] = everyCall(c)[method]
			}
			old.stop()
			restored := newSingle(t, old.addr, "kv", front)
			wantNoKeys(t, restored.addr, "g") // waits until the group has started
			for method, call := range calls {
				// A write on a connection that has just been closed has an unknown outcome.
				var other *client.ClusterError
				var unknown *client.UnknownError
				err := call(ctx)
				if errors.As(err, &unknown) && !errors.As(err, &other) {
					err = call(ctx) // retry by hand, because the client does not retry this call
				}
				if !errors.As(err, &other) || other.Got == other.Want || other.Address != old.addr {
					t.Errorf("%s returned %v", method, err)
				}
			}
			wantNoKeys(t, restored.addr, "")
			wantNoKeys(t, restored.addr, "g")
		})
	}
}

func TestEndpointsOfTwoClustersAreRefused(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for name, front := range frontends {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a, b := newSingle(t, "127.0.0.1:0", "kv", front), newSingle(t, "127.0.0.1:0", "kv", front)
			wantNoKeys(t, a.addr, "")
			wantNoKeys(t, b.addr, "")
			for method := range everyCall(nil) {
				c := dial(t, client.Options{}, a.addr, b.addr)
				other := wantOtherCluster(t, method, everyCall(c)[method](t.Context()))
				if text := other.Error(); !strings.Contains(text, a.id) ||
					!strings.Contains(text, b.id) {
					t.Errorf("%s: the error does not name both clusters: %s", method, text)
				}
				c.Close()
			}
			wantNoKeys(t, a.addr, "")
			wantNoKeys(t, b.addr, "")
		})
	}
}

func TestNoWriteIsSentToAServerThatDoesNotReportItsCluster(t *testing.T) {
	t.Parallel()
	for want, status := range map[string]http.HandlerFunc{
		"a proxy must forward /v1/status or the header X-Raftarium-Cluster": http.NotFound,
		"names no cluster": func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "{}") },
	} {
		mux := http.NewServeMux()
		mux.Handle("/v1/status", status)
		mux.HandleFunc("/", func(_ http.ResponseWriter, r *http.Request) {
			if r.Method != http.MethodGet || r.URL.Path == "/v1/pipe" {
				t.Errorf("the server has received %s %s", r.Method, r.URL)
			}
		})
		s := httptest.NewServer(mux)
		t.Cleanup(s.Close)

		c := dial(t, client.Options{Give: time.Second}, s.Listener.Addr().String())
		_, err := c.Put(t.Context(), "k", nil)
		if !errors.As(err, new(*client.RefusedError)) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a refusal with %q", err, want)
		}
	}
}

func TestFollowEndsWhenTheClusterIsReplaced(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"pipe", "pipe without header"} {
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		old := newSingle(t, ports.MustReserve(t, 1)[0], "ledger", frontends[name])
		c := dial(t, client.Options{Refresh: time.Hour}, old.addr)
		if _, err := c.Append(ctx, []byte("old")); err != nil {
			t.Fatal(err)
		}
		for entry, err := range c.Follow(ctx, 0) {
			if err != nil {
				wantOtherCluster(t, name, err)
				break
			}
			if string(entry.Body) != "old" {
				t.Fatalf("%s: the reader got %q from the other cluster", name, entry.Body)
			}
			old.stop()
			restored := dial(t, client.Options{}, newSingle(t, old.addr, "ledger",
				frontends[name]).addr)
			if _, err := restored.AppendAll(ctx, []byte("a"), []byte("b"), []byte("c")); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestOptionsNameTheCluster(t *testing.T) {
	t.Parallel()
	s := newSingle(t, "127.0.0.1:0", "kv", nil)
	wrong := uuid.NewString()
	for _, group := range []string{"", "g"} {
		_, err := dial(t, client.Options{Cluster: wrong, Group: group}, s.addr).Put(t.Context(), "k",
			nil)
		if other := wantOtherCluster(t, "Put", err); other.Want != wrong {
			t.Errorf("the error is %+v", other)
		}
		wantNoKeys(t, s.addr, group)
		c := dial(t, client.Options{Cluster: strings.ToUpper(s.id), Group: group}, s.addr)
		if _, err := c.Put(t.Context(), "k", nil); err != nil {
			t.Errorf("with the right cluster and group %q: %v", group, err)
		}
	}
	if _, err := client.New([]string{s.addr}, client.Options{Cluster: "production"}); err == nil {
		t.Error("a cluster that is no UUID was accepted")
	}
}

func TestNoCallUsesAnotherClusterWhileTheRightOneIsSilent(t *testing.T) {
	t.Parallel()
	other := newSingle(t, "127.0.0.1:0", "kv", nil)
	wantNoKeys(t, other.addr, "")
	frozen := listen(t, "127.0.0.1:0")
	defer frozen.Close()

	// The calls outlast both the wait for the seeds and the timeout of a probe.
	c := dial(t, client.Options{}, other.addr, frozen.Addr().String())
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	var calls sync.WaitGroup
	for method, call := range everyCall(c) {
		calls.Go(func() {
			err := call(ctx)
			if !errors.Is(err, context.DeadlineExceeded) || errors.As(err, new(*client.UnknownError)) {
				t.Errorf("%s returned %v, want a timeout without effect", method, err)
			}
		})
	}
	calls.Wait()
	wantNoKeys(t, other.addr, "")
}

func TestAFrozenEndpointDelaysOnlyTheFirstRequest(t *testing.T) {
	t.Parallel()
	s := newSingle(t, "127.0.0.1:0", "kv", nil)
	frozen := listen(t, "127.0.0.1:0") // the kernel accepts connections, but nobody reads from them
	defer frozen.Close()
	opt := longTimeouts
	opt.Cluster = s.id // the frozen address is not a member's
	c := dial(t, opt, frozen.Addr().String(), s.addr)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for range 200 { // if each write were delayed, the test would time out
		if _, err := c.Put(ctx, "k", nil); err != nil {
			t.Fatal(err)
		}
		if _, _, err := c.GetStale(ctx, "k"); err != nil {
			t.Fatal(err)
		}
	}
}

// When a client reaches a remote cluster through a forwarded port, a member's advertised address
// may lead to an unrelated cluster on the client's machine.
func TestAnAnnouncedAddressInAnotherClusterIsAvoided(t *testing.T) {
	t.Parallel()
	local := newSingle(t, "127.0.0.1:0", "kv", nil)
	remote := newSingle(t, "127.0.0.1:0", "kv", func(p *httputil.ReverseProxy) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/v1/status" {
				p.ServeHTTP(w, r)
				return
			}
			own := httptest.NewRecorder()
			p.ServeHTTP(own, r)
			_, _ = io.WriteString(w, strings.ReplaceAll(own.Body.String(), r.Host, local.addr))
		})
	})
	c := dial(t, client.Options{}, remote.addr)
	for range 10 {
		if _, err := c.Put(t.Context(), "k", nil); err != nil {
			t.Fatal(err)
		}
		if _, _, err := c.GetStale(t.Context(), "k"); err != nil {
			t.Fatal(err)
		}
	}
	wantNoKeys(t, local.addr, "")
}
