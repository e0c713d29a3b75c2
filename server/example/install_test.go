//go:build unix

package main

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/example/boltkv"
)

// Server 3 runs in the test's process, so that readers can use its database during the install.
func TestReadersNeverSeeHalfOfASnapshot(t *testing.T) {
	testenv.Slow(t)
	c := startCluster(t, 3)
	c.put("a", []byte("old"))
	c.put("z", []byte("old"))
	c.wantValue(3, "z", "old")
	c.kill(3)
	// A snapshot has "a" first and "z" last, but no state of the log has a new "a" and an old "z".
	c.put("z", []byte("new"))
	c.put("a", []byte("new"))
	missed := max(c.status(1).LastApplied, c.status(2).LastApplied)
	for i := range 4 {
		c.put(fmt.Sprint("large", i), make([]byte, 512<<10))
	}
	waitFor(t, "compaction", func() bool {
		c.put("filler", make([]byte, 128<<10))
		return min(c.status(1).FirstIndex, c.status(2).FirstIndex) > missed
	})

	db, err := boltkv.Open(c.path("3.db"))
	must(t, err)
	defer db.Close()
	m := &observedMachine{Machine: db}
	var readers sync.WaitGroup
	defer readers.Wait()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for range 2 {
		readers.Go(func() { m.readUntilDone(ctx, t) })
	}

	s, err := server.New(server.Config{ID: 3, Members: numberMembers(c.addresses), Cluster: c.uuid,
		Dir: c.path("raft3"), SecretFile: c.path("secret"), Timeout: time.Minute,
		Log: slog.New(slog.NewTextHandler(t.Output(), nil))})
	must(t, err)
	must(t, s.RegisterStateMachine(m))
	must(t, s.Start(ctx))
	defer func() { must(t, s.Shutdown(context.Background())) }()
	_, err = s.Barrier(ctx)
	must(t, err)
	if got := string(m.Read([]byte("a"))); got != "new" {
		t.Errorf("read %q after the barrier", got)
	}
	if m.readsDuringInstall.Load() == 0 {
		t.Error("no read ran during a snapshot install")
	}
}

// put repeats the write after an unknown outcome, which is safe while the key has no other writer.
func (c *cluster) put(key string, value []byte) {
	waitFor(c.t, "a write", func() bool {
		_, err := c.client.Call(c.t.Context(), "write", boltkv.Put([]byte(key), value))
		return err == nil
	})
}

type observedMachine struct {
	*boltkv.Machine
	reads, readsDuringInstall atomic.Int64
}

func (m *observedMachine) PrepareWithRelease(snapshot io.Reader) (_, _ func(), _ error) {
	before := m.reads.Load()
	restore, release, err := m.Machine.PrepareWithRelease(snapshot)
	return func() {
		restore()
		m.readsDuringInstall.Add(m.reads.Load() - before)
	}, release, err
}

func (m *observedMachine) readUntilDone(ctx context.Context, t *testing.T) {
	for ctx.Err() == nil {
		a, errA := m.Get([]byte("a"))
		z, errZ := m.Get([]byte("z"))
		if a == nil || z == nil || string(a) == "new" && string(z) != "new" {
			t.Errorf("read a = %q (%v), and then z = %q (%v)", a, errA, z, errZ)
			return
		}
		m.reads.Add(1)
	}
}
