package server_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// onDisksOfASize gives a cluster of which each server has a disk that can be filled.
func onDisksOfASize(t *testing.T, n int, adjust ...func(*server.Config)) (*cluster, map[raft.NodeID]*crashfs.FS) {
	disks := map[raft.NodeID]*crashfs.FS{}
	for id := range raft.NodeID(n) {
		disks[id+1] = crashfs.New(uint64(id))
	}
	c := newCluster(t, n, func(cfg *server.Config) {
		cfg.FS = disks[cfg.ID]
		for _, f := range adjust {
			f(cfg)
		}
	})
	for id, disk := range disks {
		c.until(id.String()+" has a reserve", func() bool { return disk.Used() > 8<<20 })
	}
	return c, disks
}

// saysFull reports whether a server's status says that its disk is full.
func (c *cluster) saysFull(id raft.NodeID) bool {
	var m wire.Metadata
	if err := json.Unmarshal([]byte(c.must(id, "GET", "/v1/status", "").body), &m); err != nil {
		c.t.Fatal(err)
	}
	return m.Nodes[0].DiskFull
}

// Alone, a server on a full disk refuses writes with that reason, can be read, and takes writes
// again as soon as there is room.
func TestFullDiskRefusesWritesUntilThereIsRoom(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, disks := onDisksOfASize(t, 1)
	c.leader()
	disks[1].Room(disks[1].Used() + 500_000)
	value, kept := strings.Repeat("x", 50_000), 0
	a := c.ask(1, "PUT", "/v1/kv/0", value)
	for ; a.status == http.StatusOK; a = c.ask(1, "PUT", fmt.Sprintf("/v1/kv/%d", kept), value) {
		kept++
	}
	if p := a.problem(t); a.status != http.StatusServiceUnavailable || p.Why != "diskFull" ||
		p.Outcome != "refused" || a.header.Get("Retry-After") == "" {
		t.Errorf("%d %v %s", a.status, a.header, a.body)
	}
	if kept == 0 || !c.saysFull(1) {
		t.Errorf("after %d writes the status says full: %v", kept, c.saysFull(1))
	}
	for i := range kept {
		if got := c.must(1, "GET", fmt.Sprintf("/v1/kv/%d", i), ""); got.body != value {
			t.Errorf("write %d of %d is %d bytes", i, kept, len(got.body))
		}
	}
	disks[1].Room(0)
	c.until("it takes writes again", func() bool {
		return c.ask(1, "PUT", "/v1/kv/x", "1").status == http.StatusOK
	})
	if c.saysFull(1) {
		t.Error("the status still says that the disk is full")
	}
}

// When the disk of the leader becomes full another one leads, nothing that was acknowledged is
// lost, and writes go on. The server itself never stops, and catches up when it has room.
func TestFullDiskOfTheLeaderGivesWayAndComesBack(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c, disks := onDisksOfASize(t, 3)
	full := c.leader()
	disks[full].Room(disks[full].Used() + 500_000)
	value, kept := strings.Repeat("x", 50_000), map[string]bool{}
	write := func() {
		key := fmt.Sprintf("/v1/kv/%d", len(kept))
		if a := c.ask(full, "PUT", key, value); a.status == http.StatusOK {
			kept[key] = true
		} else if p := a.problem(t); p.Why != "diskFull" && !a.duringElection() {
			// Of a write that was under way when another took over nobody knows what became.
			t.Errorf("%d %s", a.status, a.body)
		}
	}
	c.until("another leads", func() bool {
		write()
		return c.servers[full].Status().Leader != full && c.leader() != full
	})
	before := len(kept)
	for len(kept) < before+20 {
		write()
	}
	at := c.servers[c.leader()].Status().Commit
	if st := c.servers[full].Status(); !c.saysFull(full) || st.Last.Index >= at {
		t.Errorf("it says full: %v, and has %d of %d", c.saysFull(full), st.Last.Index, at)
	}
	disks[full].Room(0)
	c.until("it has caught up", func() bool { return c.servers[full].Status().Applied >= at })
	if err := c.servers[full].Err(); err != nil || c.saysFull(full) {
		t.Errorf("it says full: %v, and %v", c.saysFull(full), err)
	}
	c.shutdown(c.leader())
	for key := range kept {
		if got := c.must(c.leader(), "GET", key, ""); got.body != value {
			t.Errorf("%s is %d bytes", key, len(got.body))
		}
	}
}

// In memory the log of a key-value machine is dropped before it fills the store.
func TestMemoryDropsItsLogInTime(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.WithoutRace(t)
	t.Parallel()
	c := newCluster(t, 1, inMemory)
	for range 200 { // twice what it may hold
		c.must(1, "PUT", "/v1/kv/x", strings.Repeat("x", 200_000))
	}
}

// Who comes back with an empty memory under its old name begins in doubt, and so do all that may have;
// together they elect, as nobody has anything to lose.
func TestAMemoryStoreBeginsInDoubtUnlessItIsNew(t *testing.T) {
	t.Parallel()
	var told lockedBuffer
	c := newCluster(t, 3, func(cfg *server.Config) {
		inMemory(cfg)
		cfg.New, cfg.Log = false, slog.New(slog.NewTextHandler(&told, nil))
	})
	c.must(c.leader(), "PUT", "/v1/kv/x", "1")
	if n := strings.Count(told.String(), "so it is in doubt"); n != 3 {
		t.Errorf("%d of 3 servers began in doubt", n)
	}
}

// A ledger that keeps all becomes full in memory, too: it refuses what is new and can be read.
func TestFullMemoryRefusesWrites(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) {
		cfg.Machine = "ledger"
		inMemory(cfg)
	})
	c.leader()
	body, last := strings.Repeat("x", 200_000), ""
	a := c.ask(1, "POST", "/v1/ledger", body)
	for ; a.status == http.StatusOK; a = c.ask(1, "POST", "/v1/ledger", body) {
		last = a.header.Get(wire.HeaderIndex)
	}
	if p := a.problem(t); p.Why != "diskFull" || !c.saysFull(1) {
		t.Errorf("%d %s", a.status, a.body)
	}
	if got := c.must(1, "GET", "/v1/ledger/"+last, ""); got.body != body {
		t.Errorf("entry %s has %d bytes", last, len(got.body))
	}
}

// inMemory gives a server a store in memory that is soon full.
func inMemory(cfg *server.Config) {
	cfg.Store, cfg.Memory, cfg.Raft.Trailing = store.KindMemory, 20<<20, 2
}

// When the disks of a majority are full, writes are refused, but deletes and renewals are not,
// also after a restart. After enough of them there is room for writes again. Nothing that was acknowledged is
// lost, and no server stops.
func TestDeletesMakeRoomOnFullDisks(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for name, room := range map[string]int{"by their data": 28 << 20, "by others": 1 << 20} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, disks := onDisksOfASize(t, 3)
			f := filled{c, strings.Repeat("x", 200_000), 0}
			for room < 20<<20 && f.kept < 100 {
				f.write()
			}
			c.must(1, "PUT", "/v1/kv/lease?ttl=1h", "mine")
			for id, disk := range disks {
				disk.Room(disk.Used() + room + int(id)<<18)
			}
			limit := f.kept + 2*(room+8<<20)/len(f.value) // twice the free space and the reserve
			untilDone(t, "no majority has room", func() int { return f.kept }, func() bool {
				if f.kept > limit {
					t.Fatalf("%d writes were accepted, more than the disks can hold", f.kept)
				}
				return f.write() == "diskFull" && f.full() > 1 // the third has no use for its own
			})
			for id := range disks {
				c.shutdown(id)
			}
			for id := range disks {
				c.start(id)
			}
			f.awaitAccepted("PATCH", "/v1/kv/lease")
			gone := 0
			for ; gone < f.kept*3/4; gone++ {
				f.remove(gone)
			}
			untilDone(t, "writes are taken again", func() int { return gone }, func() bool {
				// The servers must write snapshots now. Large writes that they can only refuse would
				// take the processors from that.
				if f.full() < 2 && f.write() == "" {
					return true
				}
				if gone < f.kept { // it was not enough
					f.remove(gone)
					gone++
				}
				return false
			})
			f.check(gone)
		})
	}
}

// filled is a cluster with keys that take room.
type filled struct {
	*cluster
	value string
	kept  int // so many were acknowledged
}

func (f *filled) key(i int) string { return fmt.Sprintf("/v1/kv/%d", i) }

// write puts the next key, and gives why it was refused.
func (f *filled) write() string {
	f.t.Helper()
	a := f.ask(f.leader(), "PUT", f.key(f.kept), f.value)
	if a.status == http.StatusOK {
		f.kept++
		return ""
	}
	why := a.problem(f.t).Why
	if why != "diskFull" && !a.duringElection() {
		f.t.Fatalf("writing key %d: %d %s", f.kept, a.status, a.body)
	}
	return cmp.Or(why, "unknown")
}

// remove deletes a key.
func (f *filled) remove(i int) {
	f.t.Helper()
	f.awaitAccepted("DELETE", f.key(i))
}

// awaitAccepted repeats a request until it is no longer refused because of a full disk. All
// attempts use the same session and sequence number, so the request is applied only once, even if an
// attempt that timed out took effect.
func (f *filled) awaitAccepted(method, path string) {
	f.t.Helper()
	session := []string{wire.HeaderSession, uuid.NewString(), wire.HeaderSeq, "1"}
	f.until(method+" is accepted", func() bool {
		// The reserve may be used up until the servers have compacted their logs.
		a := f.request(f.leader(), method, path, "", session...)
		if a.status != http.StatusOK && a.problem(f.t).Why != "diskFull" {
			f.t.Fatalf("%s %s: %d %s", method, path, a.status, a.body)
		}
		return a.status == http.StatusOK
	})
}

// full counts the servers that say that their disk is full.
func (f *filled) full() (n int) {
	for id := range f.servers {
		if f.saysFull(id) {
			n++
		}
	}
	return n
}

// check looks whether the first keys are gone, and the others and all servers still there.
func (f *filled) check(gone int) {
	f.t.Helper()
	for id, s := range f.servers {
		if err := s.Err(); err != nil {
			f.t.Errorf("%v has stopped: %v", id, err)
		}
	}
	for i := range f.kept {
		a := f.request(f.leader(), "GET", f.key(i), "")
		if i < gone && a.status != http.StatusNotFound || i >= gone && a.body != f.value {
			f.t.Errorf("key %d of %d, %d of them deleted: %d, %d bytes", i, f.kept, gone, a.status,
				len(a.body))
		}
	}
}
