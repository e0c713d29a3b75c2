package server_test

import (
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/store"
)

// slowSyncFS is the real file system with a hook before each fsync of a file.
type slowSyncFS struct {
	store.FS
	beforeSync func()
}

func (f slowSyncFS) Create(path string) (store.Handle, error) {
	h, err := f.FS.Create(path)
	if err != nil {
		return nil, err
	}
	return slowSyncFile{h, f.beforeSync}, nil
}

type slowSyncFile struct {
	store.Handle
	beforeSync func()
}

func (f slowSyncFile) Sync() error {
	f.beforeSync()
	return f.Handle.Sync()
}

func (c *cluster) seconds(id raft.NodeID, metric string) float64 {
	c.t.Helper()
	seconds, err := strconv.ParseFloat(c.metric(id, metric), 64)
	if err != nil {
		c.t.Fatal(err)
	}
	return seconds
}

func TestAClusterWithSlowDisksElectsAndNamesTheCause(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	var delay atomic.Int64
	c := newCluster(t, 3, func(cfg *server.Config) {
		cfg.FS = slowSyncFS{store.OS(), func() { time.Sleep(time.Duration(delay.Load())) }}
	})
	c.must(c.leader(), "PUT", "/v1/kv/x", "1")
	delay.Store(int64(400 * time.Millisecond))
	c.shutdown(c.leader())
	leader := c.leader()
	c.until("the metrics name the slow disk", func() bool {
		c.must(leader, "PUT", "/v1/kv/x", "2")
		return c.seconds(leader, "slow_fsync_seconds") >= 0.3 &&
			c.seconds(leader, "election_timeout_seconds") >= 0.8
	})
	delay.Store(0)
	c.until("the timeout has shrunk", func() bool {
		c.must(leader, "PUT", "/v1/kv/x", "3")
		return c.seconds(leader, "slow_fsync_seconds") == 0 &&
			c.seconds(leader, "election_timeout_seconds") < 0.8
	})
}

// slowWriteStore is a custom store that wraps a file store, and is slow before it calls that store.
type slowWriteStore struct {
	*store.File
	delay *atomic.Int64
}

func (s slowWriteStore) Write(ws []raft.Write) error {
	time.Sleep(time.Duration(s.delay.Load()))
	return s.File.Write(ws)
}

// slowWriteFS is the real file system with a delay before each write to a file.
type slowWriteFS struct {
	store.FS
	delay *atomic.Int64
}

func (f slowWriteFS) Create(path string) (store.Handle, error) {
	h, err := f.FS.Create(path)
	if err != nil {
		return nil, err
	}
	return slowWriteFile{h, f.delay}, nil
}

type slowWriteFile struct {
	store.Handle
	delay *atomic.Int64
}

func (f slowWriteFile) WriteAt(b []byte, at int64) (int, error) {
	time.Sleep(time.Duration(f.delay.Load()))
	return f.Handle.WriteAt(b, at)
}

func TestADiskThatIsSlowOutsideFsyncIsReported(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for _, where := range []string{"leader", "follower", "group", "custom store"} {
		t.Run(where, func(t *testing.T) {
			t.Parallel()
			var delay atomic.Int64
			size, slow, path, label := 1, raft.NodeID(1), "/v1/kv/x", ""
			switch where {
			case "follower":
				size, slow = 2, 2
			case "group":
				path, label = "/v1/groups/orders/kv/x", `{group="orders"}`
			}
			c := newCluster(t, size, func(cfg *server.Config) {
				fixedLeader(cfg)
				if where == "group" {
					cfg.Groups = []string{"orders"}
				}
				if where == "custom store" {
					id := store.Identity{Cluster: cfg.Cluster, Node: cfg.ID}
					file, err := store.OpenFile(t.TempDir(), id, store.OS())
					if err != nil {
						t.Fatal(err)
					}
					cfg.CustomStore = slowWriteStore{file, &delay}
				} else if cfg.ID == slow {
					cfg.FS = slowWriteFS{store.OS(), &delay}
				}
			})
			c.until("a write succeeds", func() bool { return c.ask(1, "PUT", path, "1").status < 300 })

			delay.Store(int64(300 * time.Millisecond))
			defer delay.Store(0)
			c.until("the metrics name the slow writes", func() bool {
				c.must(1, "PUT", path, "2")
				return c.seconds(slow, "slow_fsync_seconds"+label) >= 0.25 &&
					c.seconds(slow, "slow_write_seconds"+label) >= 0.25
			})
		})
	}
}

func TestALeaderWhoseDiskHangsIsReplaced(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	var hung atomic.Uint32
	released := make(chan struct{})
	defer close(released)
	c := newCluster(t, 3, func(cfg *server.Config) {
		id := cfg.ID
		cfg.FS = slowSyncFS{store.OS(), func() {
			if raft.NodeID(hung.Load()) == id {
				<-released
			}
		}}
	})
	c.must(c.leader(), "PUT", "/v1/kv/x", "1")
	old := c.leader()
	hung.Store(uint32(old))
	c.must(old%3+1, "PUT", "/v1/kv/x", "2")
	if leader := c.servers[old%3+1].Status().Leader; leader == old {
		t.Errorf("%v still leads", old)
	}
}
