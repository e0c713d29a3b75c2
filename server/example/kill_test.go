//go:build unix

package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/example/boltkv"
)

func TestKilledServersLoseAndRepeatNothing(t *testing.T) {
	testenv.Slow(t)
	c := startCluster(t, 3)
	w := startWriters(c)
	defer w.stop()
	for _, victims := range [][]int{{1}, {2}, {3}, {1, 2, 3}, {1, 2}, {2, 3}, {1, 3}, {1, 2, 3}} {
		w.waitForWrites(snapshotEvery)
		for id := 1; id <= 3; id++ {
			c.get(id, "any") // wait until the server has caught up
		}
		c.kill(victims...)
		for _, id := range victims {
			c.start(id)
		}
		resumes := 0
		for _, id := range victims {
			c.get(id, "any")
			// A kill between saving the leader's snapshot and the next batch leaves an outdated
			// database, or one without a position. That cannot happen to the leader.
			if !strings.Contains(c.log(id), string(machine.ResetOutdated)) &&
				!strings.Contains(c.log(id), string(machine.ResetNoPosition)) {
				c.wantLog(id, resumed)
				resumes++
			}
		}
		if len(victims) == 3 && resumes == 0 {
			t.Fatal("no server has resumed")
		}
		t.Logf("killed %v after %d writes; %d resumed", victims, w.acknowledged.Load(), resumes)
	}
	w.waitForWrites(snapshotEvery)
	w.stop()
	for key, count := range w.counts {
		for id := 1; id <= 3; id++ {
			got, _ := strconv.Atoi(c.get(id, key))
			if got < count.acknowledged || got > count.sent {
				t.Errorf("%s is %d on server %d, after these increments: %+v", key, got, id, count)
			}
		}
	}
}

// writers increment keys until they are stopped. Each one changes to a new key after a failed
// request, so at most one increment of each key has an unknown outcome.
type writers struct {
	c            *cluster
	acknowledged atomic.Int64
	stopped      atomic.Bool
	running      sync.WaitGroup

	mu     sync.Mutex
	counts map[string]count
}

type count struct{ sent, acknowledged int }

func startWriters(c *cluster) *writers {
	w := &writers{c: c, counts: map[string]count{}}
	for writer := range 8 {
		w.running.Go(func() {
			for n := 0; !w.stopped.Load(); n++ {
				key := fmt.Sprint("key-", writer, "-", n)
				count := w.incrementUntilError(key)
				w.mu.Lock()
				w.counts[key] = count
				w.mu.Unlock()
			}
		})
	}
	return w
}

// incrementUntilError also returns after a few increments, so that most keys have an exact count.
func (w *writers) incrementUntilError(key string) (n count) {
	for n.sent < 20 && !w.stopped.Load() {
		n.sent++
		result, err := w.c.client.Call(context.Background(), "write", boltkv.Increment([]byte(key)))
		if err != nil {
			break
		}
		n.acknowledged++
		w.acknowledged.Add(1)
		if string(result) != strconv.Itoa(n.sent) {
			w.c.t.Errorf("increment %d of %s returned %s", n.sent, key, result)
		}
	}
	return n
}

func (w *writers) waitForWrites(n int64) {
	goal := w.acknowledged.Load() + n
	waitFor(w.c.t, "writes", func() bool { return w.acknowledged.Load() >= goal })
}

func (w *writers) stop() {
	w.stopped.Store(true)
	w.running.Wait()
}
