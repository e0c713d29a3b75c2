package server_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
	"github.com/raftarium/raftarium/server/wire"
)

// relay passes connections on to a server, and records what crosses them.
type relay struct {
	net.Listener
	over  sync.WaitGroup
	mu    sync.Mutex
	heard []*bytes.Buffer // of each direction of each connection
}

func newRelay(t *testing.T, to string) *relay {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r := &relay{Listener: l}
	r.over.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			if server, err := net.Dial("tcp", to); err == nil {
				r.pass(conn, server)
				r.pass(server, conn)
			} else {
				_ = conn.Close()
			}
		}
	})
	return r
}

// pass copies one direction of a connection, and closes both ends when it is over.
func (r *relay) pass(from, to net.Conn) {
	r.mu.Lock()
	record := &bytes.Buffer{}
	r.heard = append(r.heard, record)
	r.mu.Unlock()
	r.over.Go(func() {
		_, _ = io.Copy(io.MultiWriter(locked{record, &r.mu}, to), from) // as long as both are there
		_ = errors.Join(from.Close(), to.Close())
	})
}

type locked struct {
	io.Writer
	*sync.Mutex
}

func (l locked) Write(b []byte) (int, error) {
	l.Lock()
	defer l.Unlock()
	return l.Writer.Write(b)
}

// heardAny reports whether something crossed one of the connections.
func (r *relay) heardAny(what *regexp.Regexp) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(r.heard, func(b *bytes.Buffer) bool { return what.Match(b.Bytes()) })
}

// TestTheSecretNeverCrossesTheNetwork records, without TLS, everything between servers, and between
// them and the hub of a page. Each kind of request must be among it, with a proof.
func TestTheSecretNeverCrossesTheNetwork(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 0, nil)
	c.listenFor(1, 2, 3)
	cfg := hub.Config{Cluster: c.uuid, Secret: "members only"}
	var relays []*relay
	for id, addr := range c.members {
		r := newRelay(t, addr)
		relays, c.members[id] = append(relays, r), r.Addr().String()
		cfg.Members = append(cfg.Members, trace.Member{ID: id, Address: c.members[id]})
	}
	for _, m := range cfg.Members {
		c.start(m.ID)
	}
	closePage := openPage(t, cfg)
	for _, request := range []string{`GET /v1/peer\?from=\d&to=\d`, `GET /v1/stream`, `GET /metrics\S*`,
		`PUT /v1/kv/x`, `GET /v1/pipe`} {
		proved := regexp.MustCompile(`(?m)^` + request +
			` HTTP/1.1\r\n(\S+: .+\r\n)*Authorization: Raftarium challenge=`)
		c.until("somebody proves the secret with "+request, func() bool {
			for id := range c.members {
				if strings.HasPrefix(request, "PUT") {
					c.must(id, "PUT", "/v1/kv/x", strings.Repeat("x", 400_000))
				} else if strings.HasSuffix(request, "pipe") {
					c.throughPipe(id)
				}
			}
			return slices.ContainsFunc(relays, func(r *relay) bool { return r.heardAny(proved) })
		})
	}
	closePage()
	c.stop()
	for _, r := range relays {
		_ = r.Close()
		r.over.Wait()
		if r.heardAny(regexp.MustCompile("members only")) {
			t.Error("the secret crossed a connection")
		}
	}
}

// openPage shows a cluster to a page, which also wants to know what is measured.
func openPage(t *testing.T, cfg hub.Config) (closePage func()) {
	events := hub.New(cfg)
	web := httptest.NewServer(events)
	page, _, err := websocket.Dial(t.Context(), web.URL+"?aside", nil)
	if err != nil {
		t.Fatal(err)
	}
	page.SetReadLimit(-1)
	r := wire.NewRemote(1, func(frame []byte) {
		if err := page.Write(t.Context(), websocket.MessageBinary, frame); err != nil {
			t.Error(err)
		}
	})
	r.Hello("")
	r.Open("")
	var reading sync.WaitGroup
	reading.Go(func() {
		for err == nil {
			_, _, err = page.Read(context.Background())
		}
	})
	return func() {
		events.Close()
		reading.Wait()
		web.Close()
	}
}

// throughPipe writes a key over a pipe of its own. A server that does not lead passes it on.
func (c *cluster) throughPipe(id raft.NodeID) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	p, err := multiplex.Dial(ctx, c.api.HTTP, "http://"+c.members[id]+multiplex.Path, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	done := make(chan error, 1)
	write := command(1, machine.OpPut, "y", "1")
	if _, err = p.Send(ctx, write.Kind, write.Body, func(_ *multiplex.Answer, err error) {
		done <- err
	}); err == nil {
		err = <-done
	}
	p.Close(errors.New("the test is over"))
	if err != nil {
		c.t.Errorf("a write over a pipe to %v: %v", id, err)
	}
}
