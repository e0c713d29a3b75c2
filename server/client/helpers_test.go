package client_test

import (
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

// sessionLimit is the size of the session table in the first group of a singleServer.
const sessionLimit = 32

// discardLog silences the error log of a reverse proxy.
var discardLog = slog.NewLogLogger(slog.DiscardHandler, 0)

// singleServer is a one-server cluster with a random UUID and an additional group named "g".
type singleServer struct {
	*server.Server
	addr string // the advertised address, to which clients connect
	id   string
	stop func()
}

// A frontend wraps the reverse proxy through which clients reach a server. It returns nil if
// clients should connect directly.
type frontend func(proxy *httputil.ReverseProxy) http.Handler

var frontends = map[string]frontend{
	"pipe": nil,
	"http": func(p *httputil.ReverseProxy) http.Handler { return hiding(p, "/pipe") },
	"http without status": func(p *httputil.ReverseProxy) http.Handler {
		return hiding(p, "/pipe", "/status")
	},
	"pipe without header": dropClusterHeader,
	"http without header": func(p *httputil.ReverseProxy) http.Handler {
		return hiding(dropClusterHeader(p), "/pipe")
	},
}

// hiding returns a handler that responds with 404 to paths that end in one of the suffixes, and
// passes other requests to next.
func hiding(next http.Handler, suffixes ...string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for _, suffix := range suffixes {
			if strings.HasSuffix(r.URL.Path, suffix) {
				http.NotFound(w, r)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

// dropClusterHeader is a frontend that removes wire.HeaderCluster from requests and responses.
func dropClusterHeader(p *httputil.ReverseProxy) http.Handler {
	p.ModifyResponse = func(r *http.Response) error {
		r.Header.Del(wire.HeaderCluster)
		return nil
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del(wire.HeaderCluster)
		p.ServeHTTP(w, r)
	})
}

func listen(t *testing.T, addr string) net.Listener {
	t.Helper()
	for end := time.Now().Add(patience); ; time.Sleep(time.Millisecond) {
		l, err := net.Listen("tcp", addr) // an outgoing connection may briefly occupy the port
		if err == nil {
			return l
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}

// newSingle starts a one-server cluster on addr, whose port may be 0.
func newSingle(t *testing.T, addr, kind string, front frontend) *singleServer {
	t.Helper()
	l := listen(t, addr)
	s := &singleServer{addr: l.Addr().String(), id: uuid.NewString()}
	closeFront := func() {}
	if front != nil {
		outer := l
		l = listen(t, "127.0.0.1:0")
		transport := &http.Transport{}
		proxy := httptest.NewUnstartedServer(front(&httputil.ReverseProxy{Transport: transport,
			ErrorLog: discardLog,
			Rewrite: func(r *httputil.ProxyRequest) {
				r.SetURL(&url.URL{Scheme: "http", Host: l.Addr().String()})
			}}))
		_ = proxy.Listener.Close()
		proxy.Listener = outer
		proxy.Start()
		closeFront = func() { proxy.Close(); transport.CloseIdleConnections() }
	}
	quick := raft.DefaultConfig() // short timeouts are safe: a single server always wins
	quick.Heartbeat, quick.ElectionMin = 5*raft.Millisecond, 20*raft.Millisecond
	quick.ElectionMax = 40 * raft.Millisecond
	var err error
	s.Server, err = server.New(server.Config{ID: 1, Members: map[raft.NodeID]string{1: s.addr},
		Listener: l, New: true, Cluster: uuid.MustParse(s.id), Secret: "members only",
		Machine: kind, Store: "memory", Groups: []string{"g"}, Raft: quick,
		Log: slog.New(slog.NewTextHandler(io.Discard, nil))})
	if err == nil && kind == "kv" {
		kv := machine.NewKV()
		kv.LimitSessions(sessionLimit)
		err = s.RegisterStateMachine(kv)
	}
	if err == nil {
		err = s.Start(context.Background())
	}
	if err != nil {
		t.Fatal(err)
	}
	stopped := false
	s.stop = func() {
		if !stopped {
			stopped = true
			if err := s.Shutdown(context.Background()); err != nil {
				t.Error(err)
			}
			closeFront()
		}
	}
	t.Cleanup(s.stop)
	if kind == "kv" {
		// In the background, the server appends the catalog entry of group "g" to the first group's
		// log. Wait for that entry, because some tests count log entries.
		get := machine.Command{Op: machine.OpGet, Key: catalog.Key(uuid.MustParse(s.id), "g")}
		await(t, "the group is recorded", func() bool {
			_, out, _ := s.Read(t.Context(), get.Encode())
			r, _ := machine.DecodeResult(out)
			return r.Found
		})
	}
	return s
}

// everyCall returns, by method name, a function that calls each Client method that uses the
// network.
func everyCall(c *client.Client) map[string]func(context.Context) error {
	type ctx = context.Context
	one := []byte("1")
	return map[string]func(ctx) error{
		"Put":           func(x ctx) error { return last(c.Put(x, "k", one)) },
		"large Put":     func(x ctx) error { return last(c.Put(x, "k", make([]byte, 1<<17))) },
		"Delete":        func(x ctx) error { return last(c.Delete(x, "k")) },
		"Create":        func(x ctx) error { return last(c.Create(x, "new", one)) },
		"CompareAndSet": func(x ctx) error { return last(c.CompareAndSet(x, "k", one, one)) },
		"Write":         func(x ctx) error { return last(c.Write(x, machine.Write{Key: "k"})) },
		"PutTTL":        func(x ctx) error { return last(c.PutTTL(x, "k", one, time.Hour)) },
		"Renew":         func(x ctx) error { return last(c.Renew(x, "k", time.Hour)) },
		"Lock":          func(x ctx) error { return last(c.Lock(x, "lock", time.Hour)) },
		"Append":        func(x ctx) error { return last(c.Append(x, one)) },
		"AppendAll":     func(x ctx) error { return last(c.AppendAll(x, one)) },
		"Call":          func(x ctx) error { return last(c.Call(x, "echo", one)) },
		"Status":        func(x ctx) error { return last(c.Status(x)) },
		"Get":           func(x ctx) error { return third(c.Get(x, "k")) },
		"GetStale":      func(x ctx) error { return third(c.GetStale(x, "k")) },
		"List":          func(x ctx) error { return third(c.List(x, machine.List{})) },
		"ListStale":     func(x ctx) error { return third(c.ListStale(x, machine.List{})) },
		"Entry":         func(x ctx) error { return third(c.Entry(x, 1)) },
		"Bytes":         func(x ctx) error { return third(c.Bytes(x, 0, 1)) },
		"All":           func(x ctx) error { return first(c.All(x, machine.List{})) },
		"Follow":        func(x ctx) error { return first(c.Follow(x, 0)) },
		"Watch": func(x ctx) error {
			return first(c.Watch(x, client.WatchOptions{Key: "never written"}))
		},
		"Members":            func(x ctx) error { return last(c.Members(x)) },
		"TransferLeadership": func(x ctx) error { return last(c.TransferLeadership(x, 1)) },
	}
}

func last[T any](_ T, err error) error          { return err }
func third[T, U any](_ T, _ U, err error) error { return err }

// first returns the error that seq yields with its first element.
func first[T any](seq func(func(T, error) bool)) error {
	for _, err := range seq {
		return err
	}
	return nil
}

// await polls until reached returns true, and fails the test on timeout.
func await(t *testing.T, what string, reached func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !reached(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

// awaitLeader commits a write and returns the ID of the leader.
func (g *group) awaitLeader(c *client.Client) (leader raft.NodeID) {
	g.t.Helper()
	if _, err := c.Put(g.t.Context(), "ready", nil); err != nil {
		g.t.Fatal(err)
	}
	await(g.t, "a server leads", func() bool {
		for id, s := range g.servers {
			if s.Status().Role == raft.Leader {
				leader = id
			}
		}
		return leader != 0
	})
	return leader
}

// drain reads the request body. Until the body has been read, net/http does not cancel the
// request's context when the client disconnects.
func drain(r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) }
