package server_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/store"
)

// countedDisk counts how often a segment of the log is opened to be read.
type countedDisk struct {
	store.FS
	opened atomic.Int64
}

func (d *countedDisk) Open(name string) (store.Handle, error) {
	if strings.HasSuffix(name, ".seg") {
		d.opened.Add(1)
	}
	return d.FS.Open(name)
}

// TestAStartReadsWhatItNeeds from the store, whatever of it is in memory.
func TestAStartReadsWhatItNeeds(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for _, keep := range []int{1, 500, 1 << 20} {
		c := newCluster(t, 1, func(cfg *server.Config) { cfg.Raft.KeepBytes = keep })
		for i := range 100 {
			c.must(1, "PUT", fmt.Sprintf("/v1/kv/%d", i), fmt.Sprintf("value %d", i))
		}
		c.shutdown(1)
		c.start(1)
		for i := range 100 {
			if got := c.must(1, "GET", fmt.Sprintf("/v1/kv/%d", i), ""); got.body !=
				fmt.Sprintf("value %d", i) {
				t.Errorf("with %d bytes in memory, %d is %q", keep, i, got.body)
			}
		}
		c.stop()
	}
}

// wholeLedger gives all bodies that a server has.
func wholeLedger(c *cluster, id raft.NodeID) string {
	return c.must(id, "GET", "/v1/ledger/at/0/999999", "").body
}

// TestAFollowerFarBehindIsSentWhatOnlyTheDiskHas byte for byte, whatever the machine and the store.
func TestAFollowerFarBehindIsSentWhatOnlyTheDiskHas(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for _, kind := range []string{"file", "memory"} {
		disks := map[raft.NodeID]*countedDisk{}
		c := newCluster(t, 3, func(cfg *server.Config) {
			disks[cfg.ID] = &countedDisk{FS: store.OS()}
			cfg.Machine, cfg.Store, cfg.FS = "ledger", kind, disks[cfg.ID]
			fixedLeader(cfg)
			cfg.Raft.KeepBytes, cfg.Raft.MaxBytes = 3000, 2000
		})
		away := c.follower()
		c.must(c.leader(), "POST", "/v1/ledger", "first")
		c.shutdown(away)
		for i := range 300 {
			c.must(c.leader(), "POST", "/v1/ledger", fmt.Sprintf("%03d", i)+strings.Repeat("b", 100))
		}
		leader := c.leader()
		before := disks[leader].opened.Load()
		s := c.start(away)
		c.until("it has caught up", func() bool {
			return s.Status().Applied >= c.servers[leader].Status().Commit
		})
		if kind == "file" && disks[leader].opened.Load() == before {
			t.Error("the leader has read nothing, so this shows nothing")
		}
		got := wholeLedger(c, away)
		if got != wholeLedger(c, leader) {
			t.Errorf("%v has %d bytes, and %v others", away, len(got), leader)
		}
		want := "first"
		for i := range 300 {
			want += fmt.Sprintf("%03d", i) + strings.Repeat("b", 100)
		}
		if got != want {
			t.Errorf("%v has %d bytes that differ from the %d appended", away, len(got), len(want))
		}
		c.stop()
	}
}

// TestWhoLacksWhatHasRottedKnowsItsLeader and passes requests on to it, though it cannot catch up.
func TestWhoLacksWhatHasRottedKnowsItsLeader(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.Machine, cfg.Raft.KeepBytes = "ledger", 500
	})
	away := c.follower()
	c.shutdown(away)
	c.must(c.leader(), "POST", "/v1/ledger", "a body that rots")
	for range 30 {
		c.must(c.leader(), "POST", "/v1/ledger", strings.Repeat("b", 100))
	}
	for id := range c.servers {
		if id != away {
			c.rot(id, "a body")
		}
	}
	s := c.start(away)
	c.until("it follows a leader", func() bool { return s.Status().Leader == c.leader() })
	c.must(away, "POST", "/v1/ledger", "by way of it")
	if st := s.Status(); st.Last.Index > 3 {
		t.Errorf("it has caught up, so this shows nothing: %+v", st)
	}
}
