package client_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httputil"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// gate is a frontend whose behaviour can be changed. Each change ends all running requests.
type gate struct {
	rejections atomic.Int64

	mu     sync.Mutex
	reject func(http.ResponseWriter, *http.Request) bool // may be nil
	ctx    context.Context
	cancel context.CancelFunc
}

func (g *gate) set(reject func(http.ResponseWriter, *http.Request) bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.cancel != nil {
		g.cancel()
	}
	g.reject = reject
	g.ctx, g.cancel = context.WithCancel(context.Background())
}

func (g *gate) frontend(proxy *httputil.ReverseProxy) http.Handler {
	g.set(nil)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		g.mu.Lock()
		reject, open := g.reject, g.ctx
		g.mu.Unlock()
		if reject != nil && reject(w, r) {
			g.rejections.Add(1)
			return
		}
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		defer context.AfterFunc(open, cancel)()
		proxy.ServeHTTP(w, r.WithContext(ctx))
	})
}

// outages is an endpoint.Observer that collects the reasons for interruptions.
type outages struct {
	mu      sync.Mutex
	reasons []string
}

func (o *outages) Receiving(string) {}

func (o *outages) Interrupted(_ string, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.reasons = append(o.reasons, err.Error())
}

// subscribe watches or follows, depending on the machine. It returns the values or the error.
func subscribe(ctx context.Context, c *client.Client, kind string) <-chan string {
	values := make(chan string, 10)
	send := func(value []byte, err error) {
		if err != nil {
			value = []byte(err.Error())
		}
		values <- string(value)
	}
	go func() {
		if kind == "ledger" {
			for e, err := range c.Follow(ctx, 0) {
				send(e.Body, err)
			}
			return
		}
		for change, err := range c.Watch(ctx, client.WatchOptions{Key: "k", From: 1}) {
			send(change.Value, err)
		}
	}()
	return values
}

// publish writes a value, and checks that it is the next one that the subscription returns.
func publish(t *testing.T, c *client.Client, kind, value string, values <-chan string) {
	t.Helper()
	var err error
	if kind == "ledger" {
		_, err = c.Append(t.Context(), []byte(value))
	} else {
		_, err = c.Put(t.Context(), "k", []byte(value))
	}
	if err != nil {
		t.Fatalf("writing %q: %v", value, err)
	}
	select {
	case got := <-values:
		if got != value {
			t.Fatalf("the stream returned %q, want %q", got, value)
		}
	case <-time.After(patience):
		t.Fatalf("the stream did not return %q", value)
	}
}

// refuseHost responds like a member that has another name.
func refuseHost(w http.ResponseWriter, _ *http.Request) {
	w.WriteHeader(http.StatusForbidden)
	_, _ = io.WriteString(w, `{"error":"the host \"pod1:7001\" is not allowed here; to allow it, `+
		`start the server with --allow-host pod1","outcome":"refused","why":"hostNotAllowed"}`)
}

func TestClientsOutlastANameThatLeadsElsewhere(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"kv", "ledger"} {
		for name, other := range map[string]http.HandlerFunc{"member": refuseHost, "program": http.NotFound} {
			t.Run(kind+" at another "+name, func(t *testing.T) {
				t.Parallel()
				var g gate
				s := newSingle(t, "127.0.0.1:0", kind, g.frontend)
				c, err := client.New([]string{s.addr}, client.Options{})
				if err != nil {
					t.Fatal(err)
				}
				defer c.Close()
				var observed outages
				values := subscribe(endpoint.WithObserver(t.Context(), &observed), c, kind)
				publish(t, c, kind, "before", values)

				// A connection to the wrong server stays there after the name has recovered.
				var misled sync.Map
				g.set(func(w http.ResponseWriter, r *http.Request) bool {
					if g.rejections.Load() < 30 {
						misled.Store(r.RemoteAddr, true)
					}
					_, wrong := misled.Load(r.RemoteAddr)
					if wrong {
						other(w, r)
					}
					return wrong
				})
				await(t, "the stream is rejected", func() bool { return g.rejections.Load() > 4 || len(values) > 0 })
				publish(t, c, kind, "after", values)
				observed.mu.Lock()
				defer observed.mu.Unlock()
				if all := strings.Join(observed.reasons, "\n"); strings.Contains(all, "--allow-host") ||
					name == "member" && !strings.Contains(all, "stale DNS record") {
					t.Errorf("the outage was explained as:\n%s", all)
				}
			})
		}
	}
}

func TestOneResponseOfAnotherProgramIsRepeatedButAMissingRouteIsFinal(t *testing.T) {
	t.Parallel()
	var g gate
	s := newSingle(t, "127.0.0.1:0", "ledger", g.frontend)
	c, err := client.New([]string{s.addr}, client.Options{Give: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for _, persists := range []bool{false, true} {
		var rejected atomic.Bool
		g.set(func(w http.ResponseWriter, r *http.Request) bool {
			wrong := strings.HasSuffix(r.URL.Path, "/pipe") ||
				r.Method == http.MethodPost && (!rejected.Swap(true) || persists)
			if wrong {
				http.NotFound(w, r)
			}
			return wrong
		})
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		_, err := c.Append(ctx, []byte("x"))
		cancel()
		refused, _ := errors.AsType[*client.RefusedError](err)
		if persists && (refused == nil || refused.Status != http.StatusNotFound) || !persists && err != nil {
			t.Errorf("persists is %v: %v", persists, err)
		}
	}
}

func TestANameThatNeverWorkedFailsAtOnce(t *testing.T) {
	t.Parallel()
	s := newSingle(t, "127.0.0.1:0", "ledger", func(*httputil.ReverseProxy) http.Handler {
		return http.HandlerFunc(refuseHost)
	})
	c, err := client.New([]string{s.addr}, client.Options{Give: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for _, err := range []error{last(c.Append(ctx, []byte("x"))), first(c.Follow(ctx, 0))} {
		if refused, ok := errors.AsType[*client.RefusedError](err); !ok ||
			refused.Status != http.StatusForbidden || !strings.Contains(refused.Text, "--allow-host") {
			t.Errorf("got %v, want the server's advice", err)
		}
	}
}

func TestTheTokenFileIsReadAgainWhenTheTokenIsRejected(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"kv", "ledger"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			var g gate
			s := newSingle(t, "127.0.0.1:0", kind, g.frontend)
			accept := func(token string) {
				g.set(func(w http.ResponseWriter, r *http.Request) bool {
					switch {
					case r.Header.Get("Authorization") != "Bearer "+token:
						w.WriteHeader(http.StatusUnauthorized)
						_, _ = io.WriteString(w, `{"error":"missing or wrong token","outcome":"refused"}`)
					case strings.HasSuffix(r.URL.Path, "/pipe"):
						http.NotFound(w, r) // an append on a pipe that is being cut has no outcome
					default:
						return false
					}
					return true
				})
			}
			file := filepath.Join(t.TempDir(), "token")
			save := func(token string) {
				if err := os.WriteFile(file, []byte(token+"\r\n"), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			accept("the-first-long-token")
			save("the-first-long-token")
			c, err := client.New([]string{s.addr}, client.Options{TokenFile: file})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			values := subscribe(t.Context(), c, kind)
			publish(t, c, kind, "before", values)

			save("the-second-long-token")
			accept("the-first-long-token")
			publish(t, c, kind, "the client's file is ahead of the server's", values)
			accept("the-second-long-token")
			publish(t, c, kind, "rotated", values)

			accept("the-third-long-token")
			select {
			case got := <-values:
				if !strings.Contains(got, "wrong token") {
					t.Errorf("the stream ended with %q", got)
				}
			case <-time.After(patience):
				t.Error("the stream outlived its token")
			}
		})
	}
}
