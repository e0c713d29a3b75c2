package connlimit

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"
)

const patience = 30 * time.Second

// fixture is an HTTP server with a Limiter. Requests to /wait and /v1/peer block, /pipe acts as an
// idle multiplexed connection, and all other requests complete immediately.
type fixture struct {
	*Limiter
	t       *testing.T
	address string
	clients atomic.Int64 // current value of Limits.Clients
}

func newFixture(t *testing.T, clients int) *fixture {
	t.Parallel()
	f := &fixture{t: t}
	f.clients.Store(int64(clients))
	f.Limiter = New(func() Limits {
		return Limits{Clients: int(f.clients.Load()), Total: int(f.clients.Load()) + 3}
	}, slog.New(slog.DiscardHandler))
	s := httptest.NewUnstartedServer(f.Handler(http.HandlerFunc(
		func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/pipe" {
				Of(r).Multiplex()
			} else if r.URL.Path != "/wait" && r.URL.Path != "/v1/peer" {
				return
			}
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		})))
	s.Listener, s.Config.ConnContext = f.Listener(s.Listener), ConnContext
	s.Start()
	t.Cleanup(s.Close)
	f.address = s.Listener.Addr().String()
	return f
}

type client struct {
	net.Conn
	in *bufio.Reader
}

func (f *fixture) dial() *client {
	f.t.Helper()
	conn, err := net.Dial("tcp", f.address)
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(patience))
	return &client{conn, bufio.NewReader(conn)}
}

// send sends a request such as "GET /", and checks the status.
func (f *fixture) send(c *client, request string, want int) *client {
	f.t.Helper()
	fmt.Fprintf(c, "%s HTTP/1.1\r\nHost: test\r\n\r\n", request)
	resp, err := http.ReadResponse(c.in, nil)
	if err != nil || resp.StatusCode != want {
		f.t.Fatalf("%s: got %v, %v, want status %d", request, resp, err, want)
	}
	return c
}

func (f *fixture) open(request string) *client {
	f.t.Helper()
	return f.send(f.dial(), request, http.StatusOK)
}

func (f *fixture) wantClosed(c *client) {
	f.t.Helper()
	if _, err := io.Copy(io.Discard, c.in); err != nil {
		f.t.Fatalf("the connection was not closed: %v", err)
	}
}

func TestTheLongestIdleClientMakesRoom(t *testing.T) {
	f := newFixture(t, 4)
	f.open("POST /wait")
	reused, pipe, idle := f.open("GET /"), f.open("GET /pipe"), f.open("GET /")
	f.send(reused, "GET /", http.StatusOK)
	f.open("POST /wait")
	f.wantClosed(pipe)
	f.open("POST /wait")
	f.wantClosed(idle)
	f.send(reused, "GET /", http.StatusOK)
	if got := f.Stats(); got != (Stats{Clients: 4, Limit: 4, Idle: 2}) {
		t.Errorf("got %+v", got)
	}
}

func TestTheOldestStreamMakesRoomIfNoClientIsIdle(t *testing.T) {
	f := newFixture(t, 2)
	oldest := f.open("GET /wait")
	f.open("GET /wait")
	f.open("GET /")
	f.wantClosed(oldest)
	if got := f.Stats(); got.Busy != 1 {
		t.Errorf("got %+v", got)
	}
}

func TestBusyClientsKeepOutNeitherPeersNorProbes(t *testing.T) {
	f := newFixture(t, 1)
	f.open("POST /wait")
	f.open("GET /v1/peer")
	for range 20 {
		f.dial()
	}
	f.open("GET /readyz")
	f.open("GET /v1/peer")
	f.send(f.dial(), "GET /", http.StatusServiceUnavailable)
	if got := f.Stats(); got.Busy != 0 || got.Refused != 1 || got.Idle < 19 {
		t.Errorf("got %+v", got)
	}
}

func TestTrimFollowsALowerLimit(t *testing.T) {
	f := newFixture(t, 3)
	first, second, third := f.open("GET /"), f.open("GET /"), f.open("GET /")
	f.clients.Store(1)
	for deadline := time.Now().Add(patience); f.Stats().Clients > 1; time.Sleep(retryInterval) {
		if f.Trim(); time.Now().After(deadline) {
			t.Fatalf("got %+v", f.Stats())
		}
	}
	f.wantClosed(first)
	f.wantClosed(second)
	f.send(third, "GET /", http.StatusOK)
}

func TestADialWaitsUntilAnotherConnectionIsClosed(t *testing.T) {
	d := &Dialer{Limit: func() int { return 1 }}
	dial := d.Wrap(func(context.Context, string, string) (net.Conn, error) {
		conn, _ := net.Pipe()
		return conn, nil
	})
	pooled, err := dial(t.Context(), "tcp", "")
	if err != nil {
		t.Fatal(err)
	}
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := dial(cancelled, "tcp", ""); !errors.Is(err, context.Canceled) {
		t.Errorf("a dial above the limit: %v", err)
	}
	d.Reclaim = func() { _, _ = pooled.Close(), pooled.Close() }
	if _, err := dial(t.Context(), "tcp", ""); err != nil || d.open != 1 {
		t.Errorf("after the pool was closed: %v, with %d open", err, d.open)
	}
}
