package server_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/node/datadir"
	"github.com/raftarium/raftarium/store"
)

// gobCluster returns three servers with gobStores, which are not started, and the store that each
// has opened last. S1 becomes the leader.
func gobCluster(t *testing.T) (*cluster, map[raft.NodeID]*gobStore) {
	dirs := []string{t.TempDir(), t.TempDir(), t.TempDir()}
	stores := map[raft.NodeID]*gobStore{}
	c := newCluster(t, 0, func(cfg *server.Config) {
		fixedLeader(cfg)
		stores[cfg.ID] = openGobStore(t, dirs[cfg.ID-1])
		cfg.CustomStore, cfg.SnapshotEvery, cfg.Raft.Trailing = stores[cfg.ID], 10, 0
	})
	c.listenFor(1, 2, 3)
	return c, stores
}

// stopFollowersFirst stops a gobCluster without a leadership transfer, after which the log of S1,
// the only candidate, could be too short to win an election.
func (c *cluster) stopFollowersFirst() {
	for _, id := range []raft.NodeID{3, 2, 1} {
		c.shutdown(id)
	}
}

func TestCustomStoreSurvivesRestartsAndInstallsSnapshots(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, stores := gobCluster(t)
	c.start(1)
	c.start(2)
	value, keys := strings.Repeat("v", 20_000), 0
	for ; keys < 25 || c.servers[1].Status().Base.Index == 0; keys++ {
		c.must(c.leader(), "PUT", fmt.Sprint("/v1/kv/", keys), fmt.Sprint(value, keys))
	}
	check := func(c *cluster, id raft.NodeID) {
		t.Helper()
		commit := c.servers[c.leader()].Status().Commit
		c.until("it has caught up", func() bool { return c.servers[id].Status().Applied >= commit })
		for k := range keys {
			if c.must(id, "GET", fmt.Sprint("/v1/kv/", k, "?stale"), "").body != fmt.Sprint(value, k) {
				t.Fatalf("%v has a wrong value for the key %d", id, k)
			}
		}
	}
	c.start(3)
	check(c, 3)
	c.stopFollowersFirst()
	if s := stores[3]; s.installs == 0 || !errors.Is(s.err, store.ErrClosed) {
		t.Fatalf("%d snapshots installed, and %v after Shutdown", s.installs, s.err)
	}
	for _, id := range []raft.NodeID{3, 1} {
		if st := c.start(id).Status(); st.Doubtful || st.Snapshot.Index == 0 {
			t.Fatalf("%v restarted with %+v", id, st)
		}
	}
	check(c, 1)
	check(c, 3)
	if kind := c.servers[1].Metadata().Store; kind != "gob" {
		t.Errorf("the status names the store %q", kind)
	}
	a := c.ask(1, "POST", "/v1/groups", `{"name":"orders"}`, "Authorization", "Bearer a token")
	if a.status != http.StatusConflict || !strings.Contains(a.body, "custom store") {
		t.Errorf("adding a group: %d %s", a.status, a.body)
	}
	check(restored(t, c.must(1, "GET", "/v1/backup", "").body, 1, nil), 1)
}

func TestCustomStoreStartsInDoubtAfterDataLoss(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, stores := gobCluster(t)
	for id := range c.members {
		if c.start(id).Status().Doubtful {
			t.Errorf("%v is in doubt although New is set", id)
		}
	}
	c.leader()
	c.until("S3 has data", func() bool {
		im, err := stores[3].Load()
		return err == nil && im.Term > 0
	})
	c.stopFollowersFirst()
	if err := errors.Join(os.Remove(stores[2].journal.Name()), os.RemoveAll(c.dir+"/S3")); err != nil {
		t.Fatal(err)
	}
	for run := range 2 { // the doubt must outlast a restart
		c.stop()
		for _, id := range []raft.NodeID{2, 3} {
			if !c.start(id).Status().Doubtful {
				t.Errorf("run %d: %v is not in doubt", run, id)
			}
		}
	}
	c.start(1)
	c.until("the doubt has ended", func() bool {
		return !c.servers[2].Status().Doubtful && !c.servers[3].Status().Doubtful
	})
}

func TestCustomStoreRefusesWrongSettings(t *testing.T) {
	t.Parallel()
	files := newCluster(t, 1, nil)
	files.leader()
	files.stop()
	c, _ := gobCluster(t)
	c.start(1)
	c.stop()
	for want, adjust := range map[string]func(*server.Config){
		"must be empty when CustomStore": func(cfg *server.Config) { cfg.Store = "memory" },
		"identity and boot numbers":      func(cfg *server.Config) { cfg.Dir = "" },
		"holds only one group":           func(cfg *server.Config) { cfg.Groups = []string{"a"} },
		"belongs to S1, not to S2":       func(cfg *server.Config) { cfg.ID = 2 },
		"data is in a custom store":      func(cfg *server.Config) { cfg.CustomStore = nil },
		"has the data of a file store":   func(cfg *server.Config) { cfg.Dir = files.dir + "/S1" },
	} {
		cfg := c.config(1)
		st := cfg.CustomStore
		adjust(&cfg)
		s, err := server.New(cfg)
		if err == nil {
			err = s.Start(t.Context())
			if _, err := st.Load(); cfg.CustomStore != nil && !errors.Is(err, store.ErrClosed) {
				t.Errorf("%s: Start left the store open", want)
			}
			err = errors.Join(err, s.Shutdown(t.Context()))
		}
		if err = errors.Join(err, st.Close()); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	if _, err := datadir.Verify(c.dir + "/S1"); !strings.Contains(fmt.Sprint(err), "custom store") {
		t.Errorf("verifying the directory: %v", err)
	}
	c.start(1) // no failed start has kept the lock
}
