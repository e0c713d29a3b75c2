package server_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// A follower whose disk is full falls behind the others, so it forwards reads to the leader.
func TestAFullFollowerForwardsReads(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, disks := onDisksOfASize(t, 3, fixedLeader)
	full := c.follower()
	disks[full].Room(disks[full].Used() + 500_000)
	value, last := strings.Repeat("x", 50_000), 0
	c.until("the disk is full", func() bool {
		last++
		c.must(c.leader(), "PUT", fmt.Sprintf("/v1/kv/%d", last), value)
		return c.saysFull(full)
	})
	last++
	c.must(c.leader(), "PUT", fmt.Sprintf("/v1/kv/%d", last), value)
	for i := 1; i <= last; i++ {
		a := c.request(full, "GET", fmt.Sprintf("/v1/kv/%d", i), "")
		if a.status != http.StatusOK || a.body != value {
			t.Errorf("write %d of %d is answered with %d and %d bytes", i, last, a.status, len(a.body))
		}
	}
}
