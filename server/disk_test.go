package server_test

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/internal/system/chanlock"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/store"
)

// badDisk is a file system whose syncs fail from a moment on, or wait while they are held.
type badDisk struct {
	store.FS
	broken atomic.Bool
	held   chanlock.Mutex
}

type badFile struct {
	store.Handle
	disk *badDisk
}

func (d *badDisk) wrap(h store.Handle, err error) (store.Handle, error) {
	if err != nil {
		return nil, err
	}
	return badFile{h, d}, nil
}

func (d *badDisk) Create(name string) (store.Handle, error) { return d.wrap(d.FS.Create(name)) }
func (d *badDisk) Open(name string) (store.Handle, error)   { return d.wrap(d.FS.Open(name)) }

func (f badFile) Sync() error {
	f.disk.held.Lock()
	defer f.disk.held.Unlock()
	if f.disk.broken.Load() {
		return errors.New("the disk is on fire")
	}
	return f.Handle.Sync()
}

func TestFailingDiskStopsTheNodeLoudly(t *testing.T) {
	t.Parallel()
	disk := &badDisk{FS: store.OS()}
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.FS = disk })
	c.leader()
	c.must(1, "PUT", "/v1/kv/x", "1")
	disk.broken.Store(true)
	a := c.ask(1, "PUT", "/v1/kv/x", "2")
	if a.status != http.StatusGatewayTimeout || a.problem(t).Outcome != "unknown" {
		t.Errorf("a write that the disk may or may not have: %d %s", a.status, a.body)
	}
	<-c.servers[1].Failed()
	if err := c.servers[1].Err(); err == nil || !strings.Contains(err.Error(), "on fire") {
		t.Errorf("the server says %v", err)
	}
	for _, path := range []string{"/healthz", "/v1/kv/x"} {
		if a := c.ask(1, "GET", path, ""); a.status != http.StatusServiceUnavailable ||
			!strings.Contains(a.body, "on fire") {
			t.Errorf("%s: %d %s", path, a.status, a.body)
		}
	}
	a = c.ask(1, "GET", "/healthz", "", "Host", "any.example")
	if a.status != http.StatusServiceUnavailable || strings.Contains(a.body, "on fire") {
		t.Errorf("strangers are told %d %s", a.status, a.body)
	}
	if a := c.ask(1, "GET", "/v1/status", ""); !strings.Contains(a.body, `"alive":false`) {
		t.Errorf("a node that has stopped is alive: %s", a.body)
	}
}

// What cannot be written or read any more ends the server. Others go on without it, and when it is
// started again on a disk that works it has what was durable and gets the rest.
func TestFailingDiskOfTheLeaderGivesWayToAnother(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	disks := map[raft.NodeID]*badDisk{}
	c := newCluster(t, 3, func(cfg *server.Config) {
		if disks[cfg.ID] == nil {
			disks[cfg.ID] = &badDisk{FS: store.OS()}
		}
		cfg.FS = disks[cfg.ID]
	})
	leader := c.leader()
	c.must(leader, "PUT", "/v1/kv/x", "1")
	disks[leader].broken.Store(true)
	c.ask(leader, "PUT", "/v1/kv/y", "2")
	<-c.servers[leader].Failed()
	c.shutdown(leader)
	if got := c.must(c.leader(), "GET", "/v1/kv/x", ""); got.body != "1" {
		t.Errorf("x is %q", got.body)
	}
	c.must(c.leader(), "PUT", "/v1/kv/z", "3")
	at := c.servers[c.leader()].Status().Commit
	disks[leader].broken.Store(false)
	s := c.start(leader)
	c.until("it has caught up", func() bool { return s.Status().Applied >= at })
	for key, want := range map[string]string{"x": "1", "z": "3"} {
		if got := c.must(leader, "GET", "/v1/kv/"+key, ""); got.body != want {
			t.Errorf("%s is %q there", key, got.body)
		}
	}
}

// While the disk syncs an entry, the metrics tell of it.
func TestUnsavedEntriesAreMeasured(t *testing.T) {
	t.Parallel()
	disk := &badDisk{FS: store.OS()}
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.FS = disk })
	c.must(1, "PUT", "/v1/kv/x", "1")
	unsaved := func(want string) func() bool {
		return func() bool { return c.metric(1, "unsaved_entries") == want }
	}
	c.until("all is saved", unsaved("0"))
	disk.held.Lock()
	release := sync.OnceFunc(disk.held.Unlock)
	defer release()
	var write sync.WaitGroup
	write.Go(func() { c.ask(1, "PUT", "/v1/kv/x", "2") })
	c.until("an entry waits for the disk", unsaved("1"))
	release()
	write.Wait()
	c.until("it is saved", unsaved("0"))
}

// A leader whose newest snapshot rots makes another, so that who needs one gets it though nobody
// writes anything; with a ledger it is the same one again.
func TestASnapshotThatRotsOnTheLeaderIsReplaced(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for _, m := range []string{"kv", "ledger"} {
		t.Run(m, func(t *testing.T) {
			c := newCluster(t, 3, func(cfg *server.Config) {
				cfg.Machine, cfg.SnapshotEvery, cfg.Raft.Trailing = m, 8, 2
				if m == "ledger" {
					cfg.RetainBytes = 100
				}
			})
			away := c.follower()
			c.shutdown(away)
			for id, s := range c.servers { // whoever leads when the other one is back
				for s.Status().Base.Index < 10 {
					if m == "kv" {
						c.must(c.leader(), "PUT", "/v1/kv/key", "value")
					} else {
						c.must(c.leader(), "POST", "/v1/ledger", strings.Repeat("b", 50))
					}
				}
				rot(t, c.config(id).Dir)
			}
			s := c.start(away)
			c.until("it has caught up", func() bool {
				return s.Status().Applied >= c.servers[c.leader()].Status().Commit
			})
			if st := s.Status(); st.Snapshot.Index == 0 {
				t.Errorf("it has caught up without a snapshot: %+v", st)
			}
		})
	}
}

// rot damages the newest snapshot in a data directory.
func rot(t *testing.T, dir string) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "snap", "*.snap"))
	if err != nil || len(names) == 0 {
		t.Fatalf("%q in %s, %v", names, dir, err)
	}
	newest := slices.Max(names)
	b, err := os.ReadFile(newest)
	if err == nil {
		b[130] ^= 1
		err = os.WriteFile(newest, b, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
