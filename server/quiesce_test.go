package server_test

import (
	"testing"
	"time"

	"github.com/raftarium/raftarium/server"
)

// The round trip takes most of the time between two heartbeats.
func TestOnlyAdditionalGroupsQuiesce(t *testing.T) {
	t.Parallel()
	c, wires := behindWires(t, 3, func(cfg *server.Config) { cfg.Groups = []string{"a"} })
	c.leader()
	for _, w := range wires {
		w.delay.Store(int64(15 * time.Millisecond))
	}
	c.must(1, "PUT", "/v1/groups/a/kv/x", "1") // the first group has been idle for longer
	c.groupsRest(1)
	for id := range c.servers {
		first, other := c.metric(id, "resting"), c.metric(id, `resting{group="a"}`)
		if first != "0" || other != "1" {
			t.Errorf("at %v the metric is %s for the first group and %s for the other", id, first,
				other)
		}
	}
}
