package server_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/node/backup"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// restored restores a backup into a new cluster of n servers, and starts the cluster.
func restored(t *testing.T, file string, n int, adjust func(*server.Config)) *cluster {
	t.Helper()
	c := newCluster(t, 0, adjust)
	c.uuid = uuid.New()
	target := backup.Target{Cluster: c.uuid, FS: store.OS(), Finish: func() error { return nil },
		Disown: func(string, uuid.UUID) error { return nil }}
	for i := range n {
		id := raft.NodeID(i + 1)
		c.listenFor(id)
		c.ran[id] = true
		target.Servers = append(target.Servers, id)
		target.Dirs = append(target.Dirs, filepath.Join(c.dir, id.String()))
	}
	source := func(to backup.Sink) error { return backup.Read(strings.NewReader(file), to) }
	groups, err := backup.Check(source)
	if err != nil {
		t.Fatal(err)
	}
	plan, err := backup.NewPlan([]*backup.Checked{{Source: source, Groups: groups}}, nil)
	if err == nil {
		err = plan.Restore(t.Context(), &target)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, id := range target.Servers {
		c.start(id)
	}
	return c
}

// write is a write that the cluster has acknowledged.
type write struct {
	key, value string
	index      uint64
}

// This test takes a backup from each server of a cluster under load, and restores the backups into
// clusters of different sizes. Each restored cluster must contain exactly the writes up to the
// backup's index.
func TestABackupHasEveryWriteUpToItsIndex(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 3, func(cfg *server.Config) { cfg.SnapshotEvery = 100 })
	leader := c.leader()
	session := []string{wire.HeaderSession, c.uuid.String(), wire.HeaderSeq, "7"}
	c.must(leader, "PUT", "/v1/kv/once", "first", session...)

	const writers, atLeast = 6, 40
	var lock sync.Mutex
	var acked []write
	var load sync.WaitGroup
	over, busy := make(chan struct{}), make(chan struct{}, writers)
	for w := range writers {
		load.Go(func() {
			for i, done, told := 0, 0, false; ; i++ {
				select {
				case <-over:
					return
				default:
				}
				key := fmt.Sprintf("w%d/%d", w, i)
				a := c.ask(raft.NodeID(w%3+1), "PUT", "/v1/kv/"+key, strings.Repeat(key, 50))
				if a.status == http.StatusOK {
					lock.Lock()
					acked = append(acked, write{key, strings.Repeat(key, 50), indexOf(t, a)})
					lock.Unlock()
					done++
				} else if !a.duringElection() {
					t.Errorf("writing %s: %d %s", key, a.status, a.body)
					done++
				}
				if done == atLeast && !told {
					told = true
					busy <- struct{}{}
				}
			}
		})
	}
	for range writers {
		<-busy
	}
	files := map[int]answer{}
	for i, n := range []int{1, 3, 5} {
		lock.Lock()
		before := acked[len(acked)-1].index
		lock.Unlock()
		a := c.must(raft.NodeID(i+1), "GET", "/v1/backup", "")
		if at := indexOf(t, a); at < before {
			t.Errorf("the backup ends at %d, but %d was acknowledged before it", at, before)
		}
		files[n] = a
	}
	close(over)
	load.Wait()
	for n, a := range files {
		r := restored(t, a.body, n, nil)
		at, there := indexOf(t, a), 0
		has := r.values()
		for _, w := range acked {
			value, is := has[w.key]
			if is != (w.index <= at) || is && value != w.value {
				t.Errorf("%d servers, from a backup up to %d: %s of index %d is there: %v", n, at,
					w.key, w.index, is)
			}
			if is {
				there++
			}
		}
		if there < writers*atLeast {
			t.Errorf("only %d writes are there", there)
		}
		r.must(r.leader(), "PUT", "/v1/kv/once", "again", session...)
		if got := r.must(1, "GET", "/v1/kv/once", ""); got.body != "first" {
			t.Errorf("a write that was repeated after the restore has changed the value to %q",
				got.body)
		}
		r.must(1, "PUT", "/v1/kv/new", "1")
	}
}

// indexOf returns the log index from a response's header or JSON body.
func indexOf(t testing.TB, a answer) uint64 {
	t.Helper()
	if n, err := strconv.ParseUint(a.header.Get(wire.HeaderIndex), 10, 64); err == nil {
		return n
	}
	var w wire.Written
	if err := json.Unmarshal([]byte(a.body), &w); err != nil {
		t.Errorf("%q has no index: %v", a.body, err)
	}
	return uint64(w.Index)
}

// values returns all keys and their values.
func (c *cluster) values() map[string]string {
	c.t.Helper()
	has := map[string]string{}
	for path := "/v1/kv"; path != ""; {
		var page struct {
			Keys []struct{ Key, Value string }
			Next string
		}
		a := c.must(1, "GET", path, "")
		if err := json.Unmarshal([]byte(a.body), &page); err != nil {
			c.t.Fatal(err)
		}
		for _, k := range page.Keys {
			has[k.Key] = k.Value
		}
		path = page.Next
	}
	return has
}

// A ledger that is restored from a backup keeps its indexes and byte positions, even if the
// original had a membership change and its oldest entries were removed by retention.
func TestALedgerIsRestored(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	ledger := func(cfg *server.Config) { cfg.Machine, cfg.RetainBytes = "ledger", 20_000 }
	c := newCluster(t, 1, ledger)
	c.leader()
	appended := func(n int) (last answer) {
		for i := range n {
			last = c.must(1, "POST", "/v1/ledger", strings.Repeat(strconv.Itoa(i), 500))
		}
		return last
	}
	appended(3)
	whole := c.must(1, "GET", "/v1/backup", "")
	appended(60)
	c.until("the beginning is removed", func() bool {
		return c.servers[1].Status().Base.Index > 0
	})
	c.join(2)
	c.changed(1, `{"vote":[2]}`)
	last := appended(5)
	cut := c.must(1, "GET", "/v1/backup", "")
	if indexOf(t, cut) < indexOf(t, last) {
		t.Errorf("the backup ends at %d, before %s", indexOf(t, cut), last.body)
	}
	for n, file := range map[int]string{1: whole.body, 3: cut.body} {
		r := restored(t, file, n, ledger)
		leader, same := r.leader(), 0
		for i := range indexOf(t, last) {
			path := fmt.Sprintf("/v1/ledger/%d", i+1)
			a := r.request(leader, "GET", path, "")
			if a.status != http.StatusOK {
				continue
			}
			was := c.request(1, "GET", path, "")
			if was.status == http.StatusOK && (a.body != was.body ||
				a.header.Get(wire.HeaderPos) != was.header.Get(wire.HeaderPos)) {
				t.Errorf("%s is another body", path)
			}
			same++
		}
		if n == 1 && same != 3 || n == 3 && same < 20 {
			t.Errorf("a cluster of %d has %d bodies", n, same)
		}
		r.must(leader, "POST", "/v1/ledger", "after")
		r.voters([]raft.NodeID{1, 2, 3}[:n]...)
	}
}

// A backup request that arrives through a proxy needs the token.
func TestABackupIsNotForEverybody(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.AllowHosts = []string{"far.example"} })
	c.must(c.leader(), "PUT", "/v1/kv/x", "1")
	if a := c.ask(1, "GET", "/v1/backup", "", "X-Forwarded-For", "10.0.0.9"); a.status !=
		http.StatusUnauthorized {
		t.Errorf("without a token: %d", a.status)
	}
	a := c.must(1, "GET", "/v1/backup", "", "X-Forwarded-For", "10.0.0.9", "Authorization",
		"Bearer a token")
	if !bytes.HasPrefix([]byte(a.body), []byte("RFTBACK1")) {
		t.Errorf("it begins with %q", a.body[:8])
	}
}
