package released

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

func TestDataDirectoriesOpenWhole(t *testing.T) {
	t.Parallel()
	dir := unpack(t, "0.1")
	t.Run("key-value cluster with a snapshot and a server that joined", func(t *testing.T) {
		c := newCluster(t, filepath.Join(dir, "kv"), 4, 3)
		c.startAll(currentBinary)
		for i := range 50 {
			want := fmt.Sprintf("last %d", i)
			if got := c.do(1+i%4, "GET", fmt.Sprintf("/v1/kv/key%d", i), ""); got != want {
				t.Errorf("key%d is %q, want %q", i, got, want)
			}
		}
		if got := c.do(4, "GET", "/v1/kv/after", ""); got != "after" {
			t.Errorf("the key after is %q, want the value written after S4 joined", got)
		}
		c.do(2, "PUT", "/v1/kv/new", "written by this version")
	})
	t.Run("ledger", func(t *testing.T) {
		c := newCluster(t, filepath.Join(dir, "ledger"), 1, 1)
		c.flags = []string{"--machine", "ledger"}
		c.start(currentBinary, 1)
		seen := map[string]bool{}
		for index := 2; index <= 61; index++ {
			seen[c.do(1, "GET", fmt.Sprintf("/v1/ledger/%d", index), "")] = true
		}
		for i := range 60 {
			if body := fmt.Sprintf("body %d", i); !seen[body] {
				t.Errorf("%q is not in the ledger any more", body)
			}
		}
	})
}

// The servers are started without flags for the groups, so they must find them in their data
// directories.
func TestDataDirectoriesWithGroupsOpenWhole(t *testing.T) {
	t.Parallel()
	c := newCluster(t, filepath.Join(unpack(t, "0.2"), "groups"), 3, 3)
	c.startAll(currentBinary)
	for id := 1; id <= 3; id++ {
		c.hasFirstGroup(id)
		c.hasLedger(id, "/v1/groups/log")
		c.hasLastValues(id, orders)
	}
	if got := c.do(1, "GET", "/v1/groups/orders/kv?prefix=gone", ""); strings.Contains(got, "soon") {
		t.Errorf("a deleted key is back: %s", got)
	}
	c.do(2, "PUT", "/v1/groups/orders/kv/new", "written by this version")
	c.do(3, "POST", "/v1/groups/log/ledger", "appended by this version")
}

func TestDataDirectoriesWithTTLsOpenWhole(t *testing.T) {
	t.Parallel()
	dir := unpack(t, "0.3")
	c := newCluster(t, filepath.Join(dir, "ttl"), 3, 3)
	c.startAll(currentBinary)
	var want []watchLine
	for text := range strings.Lines(readFile(t, filepath.Join(dir, "watch.ndjson"))) {
		if line := parseWatchLine(t, text); len(line.Changes) > 0 {
			want = append(want, line)
		}
	}
	last := want[len(want)-1].Index
	for id := 1; id <= 3; id++ {
		c.hasAllGroupsWithTTLs(id)
		got := c.watch(id, "/v1", func(line watchLine) bool { return line.Index >= last })
		if !reflect.DeepEqual(got, want) {
			t.Errorf("a watch at S%d returns %+v, but 0.3 sent %+v", id, got, want)
		}
	}
	c.do(2, "PUT", orders+"/kv/new?ttl=1h", "written by this version")
}

func TestDataAndBackupOfRelease04OpenWhole(t *testing.T) {
	t.Parallel()
	dir := unpack(t, "0.4")
	opened := newCluster(t, filepath.Join(dir, "groups"), 3, 3)
	opened.startAll(currentBinary)
	for _, c := range []*cluster{opened, restore(t, filepath.Join(dir, "all.backup.gz"), "kv")} {
		for id := 1; id <= len(c.servers); id++ {
			c.hasFirstGroup(id)
			c.hasLedger(id, "/v1/groups/log")
			c.hasLastValues(id, orders)
			c.remembersSession(id, orders, "2")
			c.hasTTL(id, "/v1/kv/owner", true)
			c.hasTTL(id, orders+"/kv/lease", true)
			c.hasTTL(id, orders+"/kv/key0", false)
		}
	}
}

// Each server starts with its original flags. Those of S4 differ from the voters that it recorded.
func TestFoundersAndAgesOfRelease07OpenWhole(t *testing.T) {
	t.Parallel()
	c := newCluster(t, filepath.Join(unpack(t, "0.7"), "ledger"), 4, 3)
	c.flags = []string{"--machine", "ledger", "--retain-age", "876000h"}
	var peers []string
	for id := 1; id <= 4; id++ {
		peers = append(peers, fmt.Sprintf("%d=%s", id, c.addresses[id-1]))
		if id == 4 {
			c.flags = append(c.flags, "--peers", strings.Join(peers, ","), "--joined=")
		}
		c.start(currentBinary, id)
	}
	for id := 1; id <= 4; id++ {
		for i := range 20 {
			path, want := fmt.Sprint("/v1/ledger/", i+4), fmt.Sprint("body ", i)
			if got := c.do(id, "GET", path, ""); got != want {
				t.Errorf("%s at S%d is %q, want %q", path, id, got, want)
			}
		}
		var status wire.Metadata
		err := json.Unmarshal([]byte(c.do(id, "GET", "/v1/status", "")), &status)
		if err != nil || status.Record == nil || fmt.Sprint(status.Record.Voters) != "[S1 S2 S3]" {
			t.Errorf("the record of S%d is %+v, want the voters S1 to S3: %v", id, status.Record, err)
		}
		if strings.Contains(c.servers[id-1].Output(), "could not read the ages") {
			t.Errorf("S%d could not read the file ages", id)
		}
	}
	c.do(4, "POST", "/v1/ledger", "appended by this version")
}

func TestHoldersOfRelease08AreRemembered(t *testing.T) {
	t.Parallel()
	c := newCluster(t, filepath.Join(unpack(t, "0.8"), "holders"), 3, 3)
	c.start(currentBinary, 3)
	c.do(3, "GET", "/v1/status", "") // waits for the start
	file := readFile(t, filepath.Join(c.servers[2].Data, "founders"))
	if !strings.Contains(file, "holders:1,2\nbest:1,1,7\n") {
		t.Errorf("S3 no longer records which servers have its data:\n%s", file)
	}
	c.start(currentBinary, 1)
	c.start(currentBinary, 2)
	c.awaitGroup(3, "orders")
	for path, want := range map[string]string{"/v1/kv/colour": "blue", orders + "/kv/order": "1"} {
		if got := c.do(3, "GET", path, ""); got != want {
			t.Errorf("%s at S3 is %q, want %q", path, got, want)
		}
	}
}

func TestInventoryOfRelease09IsRemembered(t *testing.T) {
	t.Parallel()
	c := newCluster(t, filepath.Join(unpack(t, "0.9"), "inventory"), 3, 3)
	c.flags = []string{"--machine", "ledger"}
	c.start(currentBinary, 3)
	status := c.do(3, "GET", "/v1/status", "")
	if !strings.Contains(status, `"groups":["orders"],"allGroups":true`) {
		t.Errorf("S3 no longer knows of the group orders: %s", status)
	}
	c.stop(3)
	c.flags = append(c.flags, "--groups", "orders")
	c.startAll(currentBinary)
	if got := c.do(3, "GET", orders+"/ledger/4", ""); got != "paid" {
		t.Errorf("the entry of the group orders is %q, want paid", got)
	}
}

func TestPositionOfRelease09Resumes(t *testing.T) {
	dir := filepath.Join(unpack(t, "0.9"), "database")
	im := loadStore(t, filepath.Join(dir, "1"), 1)
	position := machine.Position(readFile(t, filepath.Join(dir, "position")))
	if at, reason := host.CheckPosition(position, clusterID, &im); at.Index != 4 || reason != "" {
		t.Errorf("got index %d and the reason %q, want to resume at index 4", at.Index, reason)
	}
}

func TestStrandedLearnerOfRelease010WaitsForARestore(t *testing.T) {
	t.Parallel()
	c := newCluster(t, filepath.Join(unpack(t, "0.10"), "stranded"), 2, 1)
	c.startAll(currentBinary)
	for end := time.Now().Add(waitTimeout); ; time.Sleep(pollInterval) {
		status := c.do(1, "GET", "/v1/status", "")
		if strings.Contains(status, "restore --from-node") {
			break
		}
		if time.Now().After(end) {
			t.Fatalf("the empty voter does not advise a restore from the learner: %s", status)
		}
	}
	c.stopAll()
	restored := restore(t, "--from-node="+c.servers[1].Data, "kv", "--lost", "1")
	if got := restored.do(1, "GET", "/v1/kv/colour", ""); got != "blue" {
		t.Errorf("colour is %q, want blue", got)
	}
}

func TestDirectoriesThatRelease012RestoredOpenWhole(t *testing.T) {
	t.Parallel()
	c := newCluster(t, filepath.Join(unpack(t, "0.12"), "restored"), 3, 3)
	c.flags = []string{"--cluster", "2617b3a1-4980-48f3-b362-6bbfcae641ea"}
	c.startAll(currentBinary)
	c.hasBackupOfRelease012()
}

func TestTornWriteOfRelease012KeepsItsCause(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(unpack(t, "0.12"), "torn")
	// With this file, the store would detect the copy, which is a worse loss than the torn write.
	if err := os.Remove(filepath.Join(dir, "3", "origin")); err != nil {
		t.Fatal(err)
	}

	im := loadStore(t, filepath.Join(dir, "3"), 3)
	if !im.Doubtful || im.Forgot || len(im.Entries) != 4 {
		t.Errorf("S3 has %d entries, Doubtful %v and Forgot %v, want 4 entries and only Doubtful",
			len(im.Entries), im.Doubtful, im.Forgot)
	}

	c := newCluster(t, dir, 3, 3)
	c.startAll(currentBinary)
	if got := c.do(3, "GET", "/v1/kv/last", ""); got != "written" {
		t.Errorf("the key of the torn write is %q at S3, want written", got)
	}
}

// loadStore returns the contents of the file store in a server's data directory.
func loadStore(t *testing.T, dir string, id raft.NodeID) raft.Image {
	t.Helper()
	f, err := store.OpenFile(dir, store.Identity{Cluster: uuid.MustParse(clusterID), Node: id},
		store.OS())
	if err != nil {
		t.Fatal(err)
	}
	im, err := f.Load()
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
	return im
}
