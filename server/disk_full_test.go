package server_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/store/crashfs"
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

// quotaDisk reports far more free space than it has.
type quotaDisk struct{ *crashfs.FS }

func (quotaDisk) Space(string) (size, free uint64, err error) { return 1 << 40, 1 << 40, nil }

func TestDeletesRecoverFromAnUnreportedQuota(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, disks := onDisksOfASize(t, 1, func(cfg *server.Config) { cfg.FS = quotaDisk{cfg.FS.(*crashfs.FS)} })
	disks[1].Room(20 << 20)
	f := filled{c, strings.Repeat("x", 500_000), 0}
	c.until("the disk is full", func() bool { return f.write() == "diskFull" })
	deleted := f.kept
	for i := range deleted {
		f.remove(i)
	}
	c.until("writes resume", func() bool { return f.write() == "" })
	f.check(deleted)
}
