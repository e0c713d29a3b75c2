package server_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/internal/testenv/memnet"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/store"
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
	testenv.WithoutRace(t)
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

// sizelessDisk reports the same number as its size and its free space.
type sizelessDisk struct {
	store.FS
	bytes uint64
}

func (d sizelessDisk) Space(string) (size, free uint64, err error) { return d.bytes, d.bytes, nil }

func TestADiskOfUnknownSizeAcceptsWritesAndSnapshots(t *testing.T) {
	t.Parallel()
	for _, bytes := range []uint64{0, math.MaxUint64} {
		c := newCluster(t, 1, func(cfg *server.Config) { cfg.FS, cfg.AllowFaults = sizelessDisk{store.OS(), bytes}, true })
		c.must(c.leader(), "PUT", "/v1/kv/x", strings.Repeat("x", 200_000))
		c.admin(1, "snapshot", "")
		c.until("it has a snapshot", func() bool { return c.servers[1].Status().Snapshot.Index > 0 })
	}
}

// withStuckWrite returns a server with a write that finds no space, not even in the reserve.
func withStuckWrite(t *testing.T) (c *cluster, disk *crashfs.FS, stuck <-chan answer) {
	c, disks := onDisksOfASize(t, 1, func(cfg *server.Config) {
		cfg.FS, cfg.Timeout = quotaDisk{cfg.FS.(*crashfs.FS)}, patience
	})
	c.must(c.leader(), "PUT", "/v1/kv/x", "1")
	disks[1].Room(1)
	t.Cleanup(func() { disks[1].Room(0) })
	answered := make(chan answer, 1)
	go func() { answered <- c.ask(1, "PUT", "/v1/kv/stuck", strings.Repeat("x", 500_000)) }()
	c.until("the disk is full", func() bool { return c.saysFull(1) })
	return c, disks[1], answered
}

func TestWritesAfterOneThatIsStuckInTheStoreAreRefused(t *testing.T) {
	t.Parallel()
	c, disk, stuck := withStuckWrite(t)
	for _, method := range []string{"PUT", "DELETE"} {
		if p := c.ask(1, method, "/v1/kv/x", "").problem(t); p.Outcome != "refused" || p.Why != "diskFull" {
			t.Errorf("%s: %+v", method, p)
		}
	}
	disk.Room(0)
	if a := <-stuck; a.status != http.StatusOK {
		t.Errorf("the stuck write: %d %s", a.status, a.body)
	}
	c.until("writes resume", func() bool { return c.ask(1, "PUT", "/v1/kv/y", "").status == http.StatusOK })
	if got := c.must(1, "GET", "/v1/kv/x", "").body; got != "1" {
		t.Errorf("x is %q", got)
	}
}

// The test runs in virtual time. In real time, a stalled machine can keep the node loop from
// withdrawing a write in time, and the server then rightly reports an unknown outcome.
func TestAWriteThatTimesOutIsUnknownOnlyIfItWasAppended(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const address = "127.0.0.1:1"
		disk := &badDisk{FS: store.OS()}
		host := memnet.New(1, 0, time.Millisecond).Boot("127.0.0.1")
		defer host.Kill()
		s, err := server.New(server.Config{ID: 1, Members: map[raft.NodeID]string{1: address},
			Listener: host.Listen(address), Cluster: uuid.New(), Secret: "members only", New: true,
			Dir: t.TempDir(), FS: disk, Machine: "ledger", Timeout: time.Second,
			Log: slog.New(slog.DiscardHandler)})
		if err == nil {
			err = s.Start(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		defer s.Shutdown(t.Context())
		time.Sleep(5 * time.Second) // it elects itself
		before := s.Status().Last.Index

		client := http.Client{Transport: &http.Transport{DialContext: host.DialContext, DisableKeepAlives: true}}
		disk.held.Lock()
		var outcomes []string
		for _, path := range []string{"/v1/ledger", "/v1/ledger", "/v1/ledger/batch"} {
			var problem struct{ Outcome string }
			response, err := client.Post("http://"+address+path, "", strings.NewReader(`{"body":"a"}{"body":"b"}`))
			if err == nil {
				err = errors.Join(json.NewDecoder(response.Body).Decode(&problem), response.Body.Close())
			}
			if err != nil {
				t.Errorf("%s: %v", path, err)
			}
			outcomes = append(outcomes, problem.Outcome)
		}
		disk.held.Unlock()

		time.Sleep(time.Second)
		if appended := s.Status().Last.Index - before; appended != 1 || fmt.Sprint(outcomes) != "[unknown refused refused]" {
			t.Errorf("the outcomes are %v, and %d entries were appended", outcomes, appended)
		}
	})
}
