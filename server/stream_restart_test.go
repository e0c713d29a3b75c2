package server_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
)

// streamedKeys returns the keys of the writes in a server's first key frame, newest first, and the
// total size of its entries. An empty entry is listed as "-".
func (c *cluster) streamedKeys(id raft.NodeID) (keys []string, size int) {
	c.t.Helper()
	for _, e := range c.stream(id).keyFrame().Event.Body.(trace.KeyFrame).Bodies {
		size += len(e.Data)
		if command, err := machine.DecodeCommand(e.Data); err == nil {
			keys = append(keys, command.Key)
		} else if e.Kind == raft.EntryNoop {
			keys = append(keys, "-")
		}
	}
	return keys, size
}

// restartAlone restarts S1 without S2, so that it cannot learn which entries are committed.
func (c *cluster) restartAlone() {
	c.t.Helper()
	c.until("S1 has saved its log", func() bool {
		status := c.servers[1].Status()
		return status.Saved == status.Last.Index
	})
	c.shutdown(2) // first, so that S1 cannot transfer leadership to it
	c.shutdown(1)
	c.start(1)
}

func TestARestartedServerStreamsItsNewestEntries(t *testing.T) {
	t.Parallel()
	for name, keepBytes := range map[string]int{"in memory": 0, "on disk only": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, 2, func(cfg *server.Config) {
				fixedLeader(cfg)
				cfg.Raft.KeepBytes = keepBytes
			})
			c.must(c.leader(), "PUT", "/v1/kv/first", "1")
			c.must(1, "PUT", "/v1/kv/large", strings.Repeat("v", machine.MaxValue))
			c.must(1, "PUT", "/v1/kv/last", "2")
			check := func(when string) {
				t.Helper()
				keys, _ := c.streamedKeys(1)
				hasEmpty := slices.Contains(keys, "-")
				keys = slices.Compact(slices.DeleteFunc(keys, func(k string) bool { return k == "-" }))
				if !hasEmpty || !slices.Equal(keys, []string{"last", "first"}) {
					t.Errorf("%s, the key frame has the writes %q, and an empty entry: %t", when,
						keys, hasEmpty)
				}
			}

			c.restartAlone()
			check("without a leader")
			c.start(2)
			c.must(c.leader(), "GET", "/v1/kv/last", "")
			check("after the election")
		})
	}
}

func TestARestartedServerStreamsABoundedPartOfItsLog(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 2, fixedLeader)
	for i := range 40 {
		c.must(c.leader(), "PUT", fmt.Sprint("/v1/kv/k", i), strings.Repeat("v", 60<<10))
	}
	c.restartAlone()
	keys, size := c.streamedKeys(1)
	if !slices.Contains(keys, "k39") || slices.Contains(keys, "k20") || size > 1<<20 {
		t.Errorf("the key frame has %d bytes, with the writes %q", size, keys)
	}
}

func TestARestartedServerWithholdsItsStoredValues(t *testing.T) {
	t.Parallel()
	withhold := false
	c := newCluster(t, 2, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.Withhold = withhold
	})
	c.must(c.leader(), "PUT", "/v1/kv/x", "secret")
	withhold = true
	c.restartAlone()
	if keys, size := c.streamedKeys(1); size > 0 {
		t.Errorf("the key frame has the writes %q", keys)
	}
}
