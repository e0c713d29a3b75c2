package server_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
)

// TestLedgerIsReadByPosition at each server: the same bytes, up to the committed position, and over
// the bytes of a configuration, which lie in the log, too.
func TestLedgerIsReadByPosition(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, func(cfg *server.Config) { cfg.Machine = "ledger" })
	if a := c.request(c.leader(), "POST", "/v1/ledger", "hello", wire.HeaderSession, c.uuid.String(),
		wire.HeaderSeq, "1"); a.status != http.StatusBadRequest {
		t.Errorf("an append that may not be repeated has a session: %d %s", a.status, a.body)
	}
	c.must(c.leader(), "POST", "/v1/ledger", "hello")
	c.must(c.follower(), "POST", "/v1/ledger", "world!")
	c.join(4)
	c.changed(1, `{"learn":[4]}`)
	end := c.must(1, "POST", "/v1/ledger", "behind")
	behind := end.header.Get(wire.HeaderPos)
	if behind == "11" {
		t.Fatal("a configuration has no bytes, so this shows nothing")
	}
	for id, s := range c.servers {
		c.until("it is there", func() bool { return applied(s, end) })
		for _, want := range []struct{ path, body, pos string }{
			{"0/5", "hello", "0"}, {"5/6", "world!", "5"}, {"3/4", "lowo", "3"},
			{"0/1000", "helloworld!", "0"}, {"10/99999999", "!", "10"},
			{"11/1000", "behind", behind}, {"12/3", "beh", behind},
		} {
			got := c.must(id, "GET", "/v1/ledger/at/"+want.path, "")
			if got.body != want.body || got.header.Get(wire.HeaderPos) != want.pos {
				t.Errorf("%v has %q at %s for %+v", id, got.body, got.header.Get(wire.HeaderPos), want)
			}
		}
		got := c.request(id, "GET", "/v1/ledger/at/1000000/1", "")
		if got.status != http.StatusNotFound || !strings.Contains(got.body, "has no committed body") ||
			got.header.Get(wire.HeaderPos) == "" {
			t.Errorf("%v answers %d %s for a position after the end", id, got.status, got.body)
		}
	}
	for _, path := range []string{"x/1", "1/0", "-1/1", "1/y"} {
		if got := c.ask(1, "GET", "/v1/ledger/at/"+path, ""); got.status != http.StatusBadRequest {
			t.Errorf("%s is answered with %d %s", path, got.status, got.body)
		}
	}
}

// TestLedgerKeepsWhatRetentionSays by size, on every server, over a restart; and a follower that was
// behind begins where the others do.
func TestLedgerKeepsWhatRetentionSays(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	var log lockedBuffer
	c := newCluster(t, 3, func(cfg *server.Config) {
		cfg.Machine, cfg.RetainBytes, cfg.Log = "ledger", 1000, slog.New(slog.NewTextHandler(&log, nil))
	})
	away := c.follower()
	c.must(c.leader(), "POST", "/v1/ledger", "the first")
	c.shutdown(away)
	last := 0
	for i := range 40 {
		a := c.must(c.leader(), "POST", "/v1/ledger", strings.Repeat("b", 100))
		if last = 9 + 100*i; a.header.Get(wire.HeaderPos) != fmt.Sprint(last) {
			t.Fatalf("append %d is at position %s, want %d", i, a.header.Get(wire.HeaderPos), last)
		}
	}
	for id, s := range c.servers {
		c.until("it has cut its log", func() bool { return id == away || s.Status().Base.Pos > 2500 })
	}
	s := c.start(away)
	c.until("it has caught up", func() bool {
		return s.Status().Applied >= c.servers[c.leader()].Status().Commit
	})
	if !strings.Contains(log.String(), "entries that the ledger no longer keeps") {
		t.Errorf("nobody says that %v begins anew: %s", away, log.String())
	}
	c.shutdown(away)
	c.start(away)
	c.leader()
	for id, s := range c.servers {
		base := s.Status().Base
		if base.Pos == 0 || base.Pos > uint64(last+100-1000) {
			t.Errorf("%v keeps what is behind %+v, of %d bytes", id, base, last+100)
		}
		if a := c.must(id, "GET", fmt.Sprintf("/v1/ledger/at/%d/100", last), ""); len(a.body) != 100 {
			t.Errorf("%v has %q at the end", id, a.body)
		}
		for _, path := range []string{"at/0/9", "2"} {
			a := c.request(id, "GET", "/v1/ledger/"+path, "")
			if a.status != http.StatusGone || !strings.Contains(a.body, "it begins with index") ||
				a.header.Get(wire.HeaderPos) == "" {
				t.Errorf("%v answers %d %s for %s", id, a.status, a.body, path)
			}
		}
		c.until("the status says where the ledger begins", func() bool {
			base := s.Status().Base // it may be cut again meanwhile
			return strings.Contains(c.ask(id, "GET", "/v1/status", "").body,
				fmt.Sprintf(`"firstIndex":%d,"firstPos":"%d"`, base.Index+1, base.Pos))
		})
	}
}

// TestLedgerForgetsWhatIsOld but not what is new.
func TestLedgerForgetsWhatIsOld(t *testing.T) {
	t.Parallel()
	var ahead atomic.Int64
	c := newCluster(t, 1, func(cfg *server.Config) {
		start := time.Now()
		cfg.Machine, cfg.RetainAge = "ledger", time.Hour
		cfg.Clock = func() raft.Time {
			return raft.Time(start.UnixMicro() + time.Since(start).Microseconds() + ahead.Load())
		}
	})
	later := func(minutes raft.Time) { ahead.Add(int64(minutes * 60 * raft.Second)) }
	for _, body := range []string{"old", "mid", "new"} {
		c.must(1, "POST", "/v1/ledger", body)
		if base := c.servers[1].Status().Base; base.Pos != 0 {
			t.Fatalf("what is no hour old is gone: %+v", base)
		}
		later(20)
	}
	c.must(1, "POST", "/v1/ledger", "end") // after an hour
	later(25)
	c.until("what is old is gone", func() bool { return c.servers[1].Status().Base.Pos >= 3 })
	if a := c.must(1, "GET", "/v1/ledger/at/6/6", ""); a.body != "newend" {
		t.Errorf("there is %q", a.body)
	}
}

// TestABodyMayHoldItsOwnPlace as the leader writes it there before it is stored, whoever leads, and
// all servers have the same.
func TestABodyMayHoldItsOwnPlace(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, func(cfg *server.Config) {
		cfg.Machine = "ledger"
		cfg.Raft.Patch = func(pos uint64, body []byte) { copy(body, fmt.Sprintf("%04d", pos)) }
	})
	for i := range 6 {
		if i == 3 {
			c.until("another server leads", func() bool { return c.transferred(c.leader(), `{}`) })
		}
		a := c.must(c.follower(), "POST", "/v1/ledger", "????"+strings.Repeat("x", i))
		want := fmt.Sprintf("%04s", a.header.Get(wire.HeaderPos)) + strings.Repeat("x", i)
		for id := range c.servers {
			if got := c.must(id, "GET", "/v1/ledger/"+a.header.Get(wire.HeaderIndex), ""); got.body != want {
				t.Errorf("%v has %q, not %q", id, got.body, want)
			}
		}
	}
}

// TestLagIsMeasured by the leader, of a follower that is away and comes back.
func TestLagIsMeasured(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, func(cfg *server.Config) { cfg.Machine = "ledger" })
	away := c.follower()
	c.shutdown(away)
	for range 5 {
		c.must(c.leader(), "POST", "/v1/ledger", "12345678")
	}
	name := fmt.Sprintf("raftarium_follower_lag_entries{peer=%q} ", away)
	c.until("the leader tells of the entries that it has missed", func() bool {
		_, rest, _ := strings.Cut(c.ask(c.leader(), "GET", "/metrics", "").body, name)
		missed := 0
		_, _ = fmt.Sscan(rest, &missed)
		return missed >= 5
	})
	if n := c.number(c.leader(), "last_position"); n != 40 {
		t.Errorf("40 bytes were appended, and the log ends at %v", n)
	}
	c.start(away)
	c.until("it has caught up, and only the leader tells of others", func() bool {
		leader, follower := c.ask(c.leader(), "GET", "/metrics", ""), c.ask(c.follower(), "GET",
			"/metrics", "")
		return strings.Count(leader.body, "raftarium_follower_lag_entries{peer=") == 2 &&
			!strings.Contains(follower.body, "raftarium_follower_lag_entries{") &&
			(strings.Contains(leader.body, name+"0\n") || c.leader() == away)
	})
}

// lockedBuffer takes the log of several servers.
type lockedBuffer struct {
	mu sync.Mutex
	b  strings.Builder
}

func (l *lockedBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *lockedBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// TestLedgerReadsDoNotWaitForTheNode as they come from the store: also while the node loop is busy.
func TestLedgerReadsDoNotWaitForTheNode(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"file", "memory"} {
		busy, free := make(chan struct{}), make(chan struct{})
		c := newCluster(t, 1, func(cfg *server.Config) {
			cfg.Machine, cfg.Store = "ledger", kind
			cfg.Raft.Patch = func(_ uint64, body []byte) { // on the loop
				if string(body) == "busy" {
					close(busy)
					<-free
				}
			}
		})
		a := c.must(1, "POST", "/v1/ledger", "hello")
		c.until("it is there", func() bool { return applied(c.servers[1], a) })
		var all sync.WaitGroup
		all.Go(func() { c.ask(1, "POST", "/v1/ledger", "busy") })
		<-busy
		for _, path := range []string{"at/0/5", a.header.Get(wire.HeaderIndex)} {
			if got := c.ask(1, "GET", "/v1/ledger/"+path, ""); got.body != "hello" {
				t.Errorf("%s, from %s: %d %s", path, kind, got.status, got.body)
			}
		}
		close(free)
		all.Wait()
	}
}

// TestRotInTheLedgerIsToldAndNotServed by the server whose disk it is, which goes on.
func TestRotInTheLedgerIsToldAndNotServed(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.Machine = "ledger" })
	a := c.must(1, "POST", "/v1/ledger", "a body that rots")
	file := c.rot(1, "a body")
	for _, path := range []string{"at/3/5", a.header.Get(wire.HeaderIndex)} {
		if got := c.ask(1, "GET", "/v1/ledger/"+path, ""); got.status != http.StatusServiceUnavailable ||
			!strings.Contains(got.body, "damage in "+file) {
			t.Errorf("%s: %d %s", path, got.status, got.body)
		}
	}
	c.must(1, "POST", "/v1/ledger", "a good one")
	if got := c.must(1, "GET", "/v1/ledger/at/16/99", ""); got.body != "a good one" {
		t.Errorf("behind it there is %q", got.body)
	}
}

// rot changes the first letter of some bytes in the log of a server that runs, and gives the file.
func (c *cluster) rot(id raft.NodeID, what string) string {
	t := c.t
	t.Helper()
	files, err := filepath.Glob(filepath.Join(c.config(id).Dir, "log", "*"))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	b, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(files[0], os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.WriteAt([]byte("r"), int64(bytes.Index(b, []byte(what)))); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	return files[0]
}
