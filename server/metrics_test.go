package server_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
)

// This test sends successful and failing requests through a follower, and enough writes to trigger
// a snapshot. It then checks the metrics.
func TestMetricsCountRequestsAndSnapshots(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.SnapshotEvery, cfg.Build = 5, "v1.2.3"
	})
	leader, id := c.leader(), c.follower()
	for i := range 10 {
		c.must(id, "PUT", fmt.Sprint("/v1/kv/", i), "v")
	}
	c.must(id, "PUT", "/v1/kv/large", strings.Repeat("v", machine.MaxValue))
	c.must(id, "GET", "/v1/kv/large", "")
	c.ask(id, "GET", "/v1/kv/none", "")
	c.ask(id, "BREW", "/v1/kv/none", "")
	c.until("both have saved a snapshot", func() bool {
		return c.metric(leader, `snapshot_duration_seconds_count{step="save"}`) > "0" &&
			c.metric(id, `snapshot_duration_seconds_count{step="make"}`) > "0" &&
			c.metric(id, "snapshot_size_bytes") > "0"
	})
	for _, labels := range []string{`kind="put",result="ok",size="large"`,
		`kind="get",result="ok",size="large"`, `kind="get",result="missing",size="small"`,
		`kind="other",result="invalid",size="small"`} {
		if n := c.metric(id, "request_duration_seconds_count{"+labels+"}"); n != "1" {
			t.Errorf("of one request with %s it counts %s", labels, n)
		}
	}
	all := c.ask(leader, "GET", "/metrics", "").body
	if strings.Contains(all, "raftarium_request_duration_seconds_count") {
		t.Error("the leader counts requests that a follower was asked")
	}
	for _, name := range []string{"go_goroutines ", "raftarium_loop_turn_duration_seconds_count ",
		"raftarium_disk_free_bytes ", "raftarium_build_info{"} {
		if !strings.Contains(all, "\n"+name) {
			t.Errorf("there is no %s:\n%s", name, all)
		}
	}
}
