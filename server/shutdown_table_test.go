package server_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/store"
)

// occasion starts a program's server, blocks one of its callbacks, and causes a call of it. It
// returns whether that call comes before Shutdown; otherwise Shutdown itself causes it.
type occasion func(p *program, callback string) (before bool)

// programCluster returns a cluster of n servers, none of them started. S1 will lead, and p is the
// member id. The other members use the memory store.
func programCluster(p *program, n, id raft.NodeID) *cluster {
	c := newCluster(p.t, 0, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.SnapshotEvery, cfg.Raft.Trailing, cfg.Timeout = 10, 1, patience
		cfg.Raft.ChunkSize = 1 // a snapshot has several chunks
		if cfg.ID == id {
			p.configure(cfg)
		} else {
			cfg.Store = store.KindMemory
		}
	})
	for i := range n {
		c.listenFor(i + 1)
	}
	p.build(c, id)
	return c
}

func (p *program) start() {
	if err := p.s.Start(context.Background()); err != nil {
		p.t.Fatal(err)
	}
	p.c.servers[p.s.Status().ID] = p.s
}

// startPlain starts a member whose callbacks are never blocked.
func (p *program) startPlain(id raft.NodeID) *server.Server {
	other := newProgram(p.t, setup{})
	other.build(p.c, id)
	other.start()
	return other.s
}

// alone starts the program as the only server of a cluster.
func (p *program) alone() {
	programCluster(p, 1, 1)
	p.start()
	<-p.leads
}

// send sends a request in the background, and reads the response. Shutdown may cut it off.
func (p *program) send(method, path string) {
	r, _ := http.NewRequest(method, "http://"+p.s.Addr().String()+path, nil)
	r.Header.Set("Authorization", "Bearer a token")
	go func() {
		if resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(r); err == nil {
			_, _ = io.Copy(io.Discard, resp.Body)
			_ = resp.Body.Close()
		}
	}()
}

func (p *program) isRunning(name string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.running[name] > 0
}

func propose(t *testing.T, s *server.Server, n int) {
	for range n {
		if _, _, err := s.Propose(context.Background(), []byte("+")); err != nil {
			t.Fatal(err)
		}
	}
}

// onSingleServer returns the occasion on which cause calls the callback.
func onSingleServer(cause func(p *program)) occasion {
	return func(p *program, callback string) bool {
		p.alone()
		propose(p.t, p.s, 1)
		p.block(callback)
		cause(p)
		return true
	}
}

func onRequest(method, path string) occasion {
	return onSingleServer(func(p *program) { p.send(method, path) })
}

var (
	onBackup = onRequest("GET", "/v1/backup")
	onRead   = onSingleServer(func(p *program) { go p.s.Read(context.Background(), nil) })
	onWrites = onSingleServer(func(p *program) {
		for range 12 { // enough for a snapshot
			go p.s.Propose(context.Background(), []byte("+"))
		}
	})
	onViewer = onSingleServer(func(p *program) {
		conn := p.c.stream(1).conn
		go func() {
			for err := error(nil); err == nil; {
				_, _, err = conn.Read(context.Background())
			}
		}()
		propose(p.t, p.s, 1)
	})
)

func onShutdown(p *program, callback string) bool {
	p.alone()
	p.send("GET", "/stream")
	p.c.until("the stream is open", func() bool { return p.isRunning("open stream") })
	p.block(callback)
	return false
}

func onStart(p *program, callback string) bool {
	c := programCluster(p, 1, 1)
	p.block(callback)
	c.servers[1] = p.s
	go p.s.Start(context.Background()) // fails if Shutdown gives up first
	return true
}

// onInstall returns the occasion on which S3 receives a snapshot from S1. id is the program's ID.
func onInstall(id raft.NodeID) occasion {
	return func(p *program, callback string) bool {
		c := programCluster(p, 3, id)
		start := func(next raft.NodeID) {
			if next == id {
				p.start()
			} else {
				p.startPlain(next)
			}
		}
		start(1)
		start(2)
		propose(p.t, c.servers[c.leader()], 12)
		c.until("S1 has compacted its log", func() bool { return c.servers[1].Status().Base.Index > 2 })
		p.block(callback)
		start(3)
		return true
	}
}

var (
	withViews   = setup{snapshots: "View"}
	withStreams = setup{snapshots: "Stream", streams: true}
	withPrepare = setup{prepares: true}
)

// everyCallback lists each kind of the program's code, and what the error of Shutdown calls it.
var everyCallback = []struct {
	callback, during string
	setup
	occasion
	named string
}{
	{"handler", "a call", setup{}, onRequest("POST", "/v1/call/work"), `the handler "work"`},
	{"mounted handler", "a request", setup{}, onRequest("POST", "/work"), `"POST /work"`},
	{"canceled stream", "Shutdown", setup{}, onShutdown, `"GET /stream"`},
	{"listener true", "Start", setup{}, onStart, "listener"},
	{"listener false", "Shutdown", setup{}, onShutdown, "listener"},

	{"Observe recover", "Start", setup{}, onStart, "Start"},
	{"Observe elect", "Start", setup{}, onStart, "Start"},
	{"Observe refuse", "Shutdown", setup{}, onShutdown, "Observe"},
	{"Observe stepDown", "Shutdown", setup{}, onShutdown, "Observe"},
	{"Observe drain", "Shutdown", setup{}, onShutdown, "Observe"},
	{"Observe flush", "Shutdown", setup{}, onShutdown, "Observe"},
	{"Observe close", "Shutdown", setup{}, onShutdown, "Observe"},

	{"Apply", "writes", setup{}, onWrites, "state machine"},
	{"Apply", "writes on the loop", setup{builtIn: "ledger"}, onWrites, "Raft loop"},
	{"Read", "a read", setup{}, onRead, "state machine"},
	{"clone for Describe", "Start", setup{}, onStart, "Start"},
	{"Describe on a clone", "an event stream", setup{}, onViewer, "state machine"},
	{"release of clone for Describe", "Shutdown", setup{}, onShutdown, "state machine"},

	{"Snapshot", "a snapshot", setup{}, onWrites, "state machine"},
	{"View", "a snapshot", withViews, onWrites, "state machine"},
	{"view function", "a snapshot", withViews, onWrites, "state machine"},
	{"release of view", "a snapshot", withViews, onWrites, "state machine"},
	{"Stream", "a snapshot", withStreams, onWrites, "state machine"},
	{"stream function", "a snapshot", withStreams, onWrites, "state machine"},
	{"release of stream", "a snapshot", withStreams, onWrites, "state machine"},

	{"Snapshot", "a backup", setup{}, onBackup, "state machine"},
	{"View", "a backup", withViews, onBackup, "state machine"},
	{"view function", "a backup", withViews, onBackup, "state machine"},
	{"release of view", "a backup", withViews, onBackup, "state machine"},
	{"Stream", "a backup", withStreams, onBackup, "state machine"},
	{"stream function", "a backup", withStreams, onBackup, "state machine"},

	{"trial clone", "an install", setup{}, onInstall(3), "state machine"},
	{"Restore on a clone", "an install", setup{}, onInstall(3), "state machine"},
	{"release of trial clone", "an install", setup{}, onInstall(3), "state machine"},
	{"Restore", "an install", setup{}, onInstall(3), "state machine"},
	{"Prepare", "an install", withPrepare, onInstall(3), "state machine"},
	{"prepared function", "an install", withPrepare, onInstall(3), "state machine"},
	{"release of prepared restore", "an install", withPrepare, onInstall(3), "state machine"},

	{"store Load", "Start", setup{}, onStart, "Start"},
	{"store Kind", "Start", setup{}, onStart, "Start"},
	{"store Write", "writes", setup{}, onWrites, "store"},
	{"store SaveSnapshot", "a snapshot", withViews, onWrites, "store"},
	{"store WriteSnapshot", "a snapshot", withStreams, onWrites, "store"},
	{"store Entries", "a read", setup{builtIn: "ledger"}, onRequest("GET", "/v1/ledger/2"), "store"},
	{"store Entries", "a backup", setup{builtIn: "ledger"}, onBackup, "store"},
	{"store Find", "a read", setup{builtIn: "ledger"}, onRequest("GET", "/v1/ledger/at/0/1"), "store"},
	{"store Chunk", "an install", setup{}, onInstall(1), "store"},
	{"store Snapshot", "an install", setup{}, onInstall(3), "store"},
	{"store OpenSnapshot", "an install", withStreams, onInstall(3), "store"},
	{"store Close", "Shutdown", setup{}, onShutdown, "store"},
}

// shutdownLimit is how long the tests let Shutdown wait for a callback that hangs.
const shutdownLimit = 200 * time.Millisecond

// everyContext lists how long a callback takes, and the context of Shutdown.
var everyContext = []struct {
	name     string
	takes    time.Duration // 0 if the callback hangs
	deadline time.Duration // 0 for none; negative for a canceled context
	want     error
}{
	{"slow, with a deadline", 50 * time.Millisecond, patience, nil},
	{"slow, without a deadline", 2200 * time.Millisecond, 0, nil}, // longer than a wait for a peer
	{"hung, with a deadline", 0, shutdownLimit, context.DeadlineExceeded},
	{"hung, without a deadline", 0, 0, context.DeadlineExceeded},
	{"hung, canceled", 0, -1, context.Canceled},
}

func TestShutdownWaitsForEveryCallbackUntilItsContextEnds(t *testing.T) {
	testenv.SkipIfShort(t)
	// Single servers mostly sleep, so more cases run at once than t.Parallel would allow. A cluster
	// keeps sending heartbeats. Under the race detector, dozens of clusters take all of a busy
	// machine's time, so that a late member's handshakes time out and it never gets a snapshot.
	var wg sync.WaitGroup
	serverSlots, clusterSlots := make(chan struct{}, 64), make(chan struct{}, 8)
	for _, row := range everyCallback {
		slots := serverSlots
		if row.during == "an install" {
			slots = clusterSlots
		}
		for _, mode := range everyContext {
			slots <- struct{}{}
			wg.Go(func() {
				defer func() { <-slots }()
				t.Run(fmt.Sprint(row.callback, " during ", row.during, "/", mode.name), func(t *testing.T) {
					p := newProgram(t, row.setup)
					if row.occasion(p, row.callback) {
						p.c.until("the callback is called", func() bool { return isClosed(p.entered) })
					}
					if mode.takes == 0 && mode.deadline == 0 {
						p.s.SetShutdownTimeout(shutdownLimit)
					}
					err := p.shutdownWhileBlocked(mode.takes, mode.deadline)
					if !errors.Is(err, mode.want) {
						t.Errorf("Shutdown returned %v, want %v", err, mode.want)
					}
					if err != nil {
						p.expectCleanupAfterHang(row.named)
					}
					p.expectFinished()
					if conn, err := net.Dial("tcp", p.c.members[p.s.Status().ID]); err == nil {
						t.Errorf("the port is still open: %v", conn.Close())
					}
				})
			})
		}
	}
	wg.Wait()
}

// shutdownWhileBlocked calls Shutdown, and unblocks the callback when it has taken the given time.
func (p *program) shutdownWhileBlocked(takes, deadline time.Duration) error {
	ctx := context.Background()
	if deadline > 0 {
		ctx = within(p.t, deadline)
	} else if deadline < 0 {
		ctx = canceled()
	}
	result := shutdownInBackground(ctx, p.s)
	p.c.until("the callback is called", func() bool { return isClosed(p.entered) })
	p.useServer()
	if takes > 0 {
		select {
		case err := <-result:
			p.t.Fatalf("Shutdown returned %v while the callback was running", err)
		case <-time.After(takes):
			p.unblock()
		}
	}
	return receive(p.t, "Shutdown returns", result)
}

// expectCleanupAfterHang checks a server whose Shutdown has given up, and then ends the hang.
func (p *program) expectCleanupAfterHang(named string) {
	p.c.until("Shutdown names "+named, func() bool {
		err := p.s.Shutdown(within(p.t, time.Millisecond))
		return err != nil && strings.Contains(err.Error(), named)
	})
	expectRefusals(p.t, p.s)
	p.unblock()
	p.c.until("the store is closed without another Shutdown", func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.storeClosed > 0
	})
	if err := p.s.Shutdown(within(p.t, patience)); err != nil {
		p.t.Errorf("after the hang, Shutdown returned %v", err)
	}
}
