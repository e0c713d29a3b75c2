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

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/hub"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
)

// relay is a TCP proxy that records all traffic to and from a server.
type relay struct {
	net.Listener
	over     sync.WaitGroup
	mu       sync.Mutex
	recorded []*bytes.Buffer // one buffer for each direction of each connection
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
				r.copy(conn, server)
				r.copy(server, conn)
			} else {
				_ = conn.Close()
			}
		}
	})
	return r
}

// copy copies and records one direction of a connection, and then closes both ends.
func (r *relay) copy(from, to net.Conn) {
	r.mu.Lock()
	record := &bytes.Buffer{}
	r.recorded = append(r.recorded, record)
	r.mu.Unlock()
	r.over.Go(func() {
		// returns when either end is closed
		_, _ = io.Copy(io.MultiWriter(locked{record, &r.mu}, to), from)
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

// matches reports whether the recorded traffic of any connection matches a pattern.
func (r *relay) matches(what *regexp.Regexp) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(r.recorded, func(b *bytes.Buffer) bool { return what.Match(b.Bytes()) })
}

// This test records the unencrypted traffic between the servers, and between the servers and a hub.
// Each kind of request must appear in it with an HMAC, and the secret itself must not appear.
func TestTheSecretNeverCrossesTheNetwork(t *testing.T) {
	testenv.SkipIfShort(t)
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
			return slices.ContainsFunc(relays, func(r *relay) bool { return r.matches(proved) })
		})
	}
	closePage()
	c.stop()
	for _, r := range relays {
		_ = r.Close()
		r.over.Wait()
		if r.matches(regexp.MustCompile("members only")) {
			t.Error("the secret crossed a connection")
		}
	}
}

// openPage starts a hub and connects to it like a browser, which makes the hub also scrape the
// servers' metrics.
func openPage(t *testing.T, cfg hub.Config) (closePage func()) {
	events := hub.New(cfg)
	web := httptest.NewServer(events)
	page, _, err := websocket.Dial(t.Context(), web.URL+"?aside", nil)
	if err != nil {
		t.Fatal(err)
	}
	page.SetReadLimit(-1)
	r := framing.NewRemote(1, func(frame []byte) {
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

// throughPipe writes a key over a new multiplexed connection. A follower forwards that write to the
// leader.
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
	if _, err = p.Send(ctx, write.Kind, write.Body, func(_ *multiplex.Response, err error) {
		done <- err
	}); err == nil {
		err = <-done
	}
	p.Close(errors.New("the test is over"))
	if err != nil {
		c.t.Errorf("a write over a pipe to %v: %v", id, err)
	}
}
