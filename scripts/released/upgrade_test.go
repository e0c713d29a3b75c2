package released

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server/client"
)

// This test performs a rolling upgrade of three servers from the last release to the current
// version, and then a rolling downgrade, while a client writes. Each version is leader at some
// point. A lock is held and a watch is open throughout.
func TestServersAreUpgradedOneByOne(t *testing.T) {
	t.Run("first group", func(t *testing.T) {
		testenv.SkipIfShort(t)
		old := releasedBinary(t)
		t.Parallel()
		c := newCluster(t, t.TempDir(), 3, 3)
		c.upgradeAndDowngrade(old, "", func(id int, _ string) { c.stop(id) })
	})
	t.Run("second group", upgradeRecorded)
}

// upgradeAndDowngrade starts the cluster with the binary old, upgrades it and downgrades it again.
// The client writes keys with a TTL to the named Raft group, or to the first group if the name is
// empty. stop must stop a server, which is then restarted with the given program.
func (c *cluster) upgradeAndDowngrade(old, group string, stop func(id int, program string)) {
	t := c.t
	keys := "/v1/kv/"
	if group != "" {
		c.flags, keys = []string{"--groups", group}, "/v1/groups/"+group+"/kv/"
	}
	c.startAll(old)
	for id := 1; id <= 3 && group != ""; id++ {
		c.awaitGroup(id, group)
	}
	c.do(1, "PUT", keys+"key0", "0")
	cl, err := client.New(c.addresses, client.Options{Group: group, Token: c.token})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	held := holdAndWatch(t, cl)
	var written atomic.Int64
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() {
		for i := 1; ctx.Err() == nil; i++ {
			_, err := cl.PutTTL(t.Context(), fmt.Sprint("key", i), fmt.Append(nil, i), 24*time.Hour)
			if err != nil {
				done <- fmt.Errorf("write %d: %w", i, err)
				return
			}
			written.Store(int64(i))
		}
		done <- nil
	}()
	replace := func(id int, program string) {
		stop(id, program)
		before := written.Load()
		c.hasTTL(id%3+1, keys+"lock", true) // renews the lock while a member is down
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
	held.check(t, written.Load())
	for i := int64(1); i <= written.Load(); i++ {
		got := c.do(int(i%3)+1, "GET", fmt.Sprintf("%skey%d", keys, i), "")
		if got != fmt.Sprint(i) {
			t.Fatalf("key%d is %q after the upgrade", i, got)
		}
		if i%20 == 1 { // at least 20 keys were written between two restarts
			c.hasTTL(int(i%3)+1, fmt.Sprintf("%skey%d", keys, i), true)
		}
	}
}

// heldThroughout is a lock and a watch that must survive an upgrade.
type heldThroughout struct {
	lock    *client.Lock
	changes chan string // the keys that the watch has reported, or its error
}

// holdAndWatch acquires a lock, and watches all changes after that.
func holdAndWatch(t *testing.T, cl *client.Client) *heldThroughout {
	// The TTL must outlast elections on a slow machine, so the test adds renewals of its own.
	lock, err := cl.Lock(t.Context(), "lock", waitTimeout)
	if err != nil {
		t.Fatal(err)
	}
	h := &heldThroughout{lock: lock, changes: make(chan string, 1<<16)}
	go func() {
		defer close(h.changes)
		for change, err := range cl.Watch(t.Context(), client.WatchOptions{From: lock.Token() + 1}) {
			if err != nil {
				h.changes <- err.Error()
				return
			}
			h.changes <- change.Key
		}
	}()
	return h
}

// check checks that the lock is still held, and that the watch has reported each of the written
// keys once and in order, and no change of the lock before its release.
func (h *heldThroughout) check(t *testing.T, written int64) {
	if err := errors.Join(h.lock.Err(), h.lock.Unlock(t.Context())); err != nil {
		t.Fatalf("the lock after the upgrade: %v", err)
	}
	for i := int64(1); i <= written+1; i++ {
		want := fmt.Sprint("key", i)
		if i > written {
			want = "lock"
		}
		select {
		case got := <-h.changes:
			if got != want {
				t.Fatalf("the watch reported %q, want %q", got, want)
			}
		case <-time.After(waitTimeout):
			t.Fatalf("the watch did not report %s", want)
		}
	}
}
