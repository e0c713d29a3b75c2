package released

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/server/client"
)

// This test performs a rolling upgrade of three servers from a release to the current version, and
// then a rolling downgrade, while a client writes. Each version is leader at some point.
func TestServersAreUpgradedOneByOne(t *testing.T) {
	t.Run("0.1", func(t *testing.T) { upgrade(t, v01, "", 0) })
	t.Run("0.2", func(t *testing.T) { upgrade(t, v02, "", 0) })
	t.Run("0.2 with a second group", func(t *testing.T) { upgrade(t, v02, "orders", 0) })
	t.Run("0.3", func(t *testing.T) { upgrade(t, v03, "", 0) })
	t.Run("0.3 with TTLs in a second group", func(t *testing.T) {
		upgrade(t, v03, "orders", 24*time.Hour)
	})
}

// upgrade upgrades a cluster from a release and downgrades it again. The client writes to the named
// Raft group, or to the first group if the name is empty. Its keys have the given TTL, unless that
// is 0.
func upgrade(t *testing.T, from *release, group string, ttl time.Duration) {
	old := from.program(t)
	t.Parallel()
	c := newCluster(t, t.TempDir(), 3, 3)
	keys := "/v1/kv/"
	if group != "" {
		c.flags, keys = []string{"--groups", group}, "/v1/groups/"+group+"/kv/"
	}
	c.startAll(old)
	for id := 1; id <= 3 && group != ""; id++ {
		c.awaitGroup(id, group)
	}
	c.do(1, "PUT", keys+"key0", "0")
	cl, err := client.New(c.addresses, client.Options{Group: group})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	var written atomic.Int64
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() {
		for i := 1; ctx.Err() == nil; i++ {
			if err := put(cl, fmt.Sprintf("key%d", i), fmt.Append(nil, i), ttl); err != nil {
				done <- fmt.Errorf("write %d: %w", i, err)
				return
			}
			written.Store(int64(i))
		}
		done <- nil
	}()
	replace := func(id int, program string) {
		c.stop(id)
		before := written.Load()
		c.start(program, id)
		// The restarted server has caught up once it can serve a key that was written while it was
		// down.
		c.do(id, "GET", fmt.Sprintf("%skey%d", keys, before), "")
		for written.Load() < before+20 && len(done) == 0 {
			c.do(id, "GET", keys+"key0", "")
		}
	}
	for _, program := range []string{currentBinary, old} {
		for id := 1; id <= 3; id++ {
			replace(id, program)
		}
	}
	cancel()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	for i := int64(1); i <= written.Load(); i++ {
		got := c.do(int(i%3)+1, "GET", fmt.Sprintf("%skey%d", keys, i), "")
		if got != fmt.Sprint(i) {
			t.Fatalf("key%d is %q after the upgrade", i, got)
		}
		if ttl > 0 && i%20 == 1 { // at least 20 keys were written between two restarts
			c.hasTTL(int(i%3)+1, fmt.Sprintf("%skey%d", keys, i), true)
		}
	}
}

// put writes a key with a TTL, or without one if ttl is 0.
func put(cl *client.Client, key string, value []byte, ttl time.Duration) (err error) {
	if ttl > 0 {
		_, err = cl.PutTTL(context.Background(), key, value, ttl)
	} else {
		_, err = cl.Put(context.Background(), key, value)
	}
	return err
}
