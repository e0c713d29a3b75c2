package server_test

import (
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server"
)

// Additional groups quiesce even if the round-trip time is close to the heartbeat interval. The
// first group never quiesces.
func TestOnlyAdditionalGroupsQuiesce(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, links := newProxiedCluster(t, 3, func(cfg *server.Config) { cfg.Groups = []string{"a"} })
	c.leader()
	for _, w := range links {
		w.delay.Store(int64(15 * time.Millisecond))
	}
	c.must(1, "PUT", "/v1/groups/a/kv/x", "1") // the first group has been idle for longer
	c.awaitQuiescent(1)
	for id := range c.servers {
		first, other := c.metric(id, "resting"), c.metric(id, `resting{group="a"}`)
		if first != "0" || other != "1" {
			t.Errorf("at %v the metric is %s for the first group and %s for the other", id, first,
				other)
		}
	}
}
