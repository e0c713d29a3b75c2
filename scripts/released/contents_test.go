package released

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/server/client"
)

// This file checks the keys, ledgers and sessions in the sample directories and backups.

// orders is the prefix of the routes of the Raft group "orders".
const orders = "/v1/groups/orders"

// hasFirstGroup checks that a server has exactly the keys that releases 0.2 and 0.4 wrote to the
// first Raft group.
func (c *cluster) hasFirstGroup(id int) {
	c.t.Helper()
	const want = `{"keys":[{"key":"colour","value":"blue"},{"key":"jobs/1","value":"done"},` +
		`{"key":"jobs/2","value":"new"},{"key":"owner","value":"bob"}]}`
	if got := strings.TrimSpace(c.do(id, "GET", "/v1/kv", "")); got != want {
		c.t.Errorf("the keys at S%d are %s, want %s", id, got, want)
	}
}

// hasLedger checks that a server has the ledger entries that releases 0.2 to 0.4 appended, at
// their original indexes.
func (c *cluster) hasLedger(id int, prefix string) {
	c.t.Helper()
	for i := range 20 {
		path, want := fmt.Sprintf("%s/ledger/%d", prefix, i+2), fmt.Sprintf("body %d", i)
		if got := c.do(id, "GET", path, ""); got != want {
			c.t.Errorf("%s at S%d is %q, want %q", path, id, got, want)
		}
	}
}

// hasLastValues checks the 50 keys to which every release made its 10,000 writes.
func (c *cluster) hasLastValues(id int, prefix string) {
	c.t.Helper()
	for i := range 50 {
		path, want := fmt.Sprintf("%s/kv/key%d", prefix, i), fmt.Sprintf("last %d", i)
		if got := c.do(id, "GET", path, ""); got != want {
			c.t.Errorf("%s at S%d is %q, want %q", path, id, got, want)
		}
	}
}

// hasAllGroupsWithTTLs checks that a server has what release 0.3 wrote to its three groups.
func (c *cluster) hasAllGroupsWithTTLs(id int) {
	c.t.Helper()
	const want = `{"keys":[{"key":"colour","value":"blue"},{"key":"jobs/1","value":"done"},` +
		`{"key":"jobs/2","value":"permanent"},{"key":"lease","value":"held"},` +
		`{"key":"renewed","value":"in time"}]}`
	c.remembersSession(id, "/v1", "4")
	c.hasOrdersWithTTLs(id, orders)
	// The key "renewed" first had the same TTL as the key that has just expired in "orders".
	if got := strings.TrimSpace(c.do(id, "GET", "/v1/kv", "")); got != want {
		c.t.Errorf("the keys at S%d are %s, want %s", id, got, want)
	}
	for key, want := range map[string]bool{"jobs/1": true, "jobs/2": false, "lease": true,
		"renewed": true} {
		c.hasTTL(id, "/v1/kv/"+key, want)
	}
	c.hasLedger(id, "/v1/groups/log")
}

// hasOrdersWithTTLs checks that a server has what release 0.3 wrote to the group "orders", whose
// routes start with prefix. It waits for the expiry of the key "brief", which has a TTL of 2 s.
func (c *cluster) hasOrdersWithTTLs(id int, prefix string) {
	c.t.Helper()
	c.remembersSession(id, prefix, "9853")
	c.watch(id, prefix, func(line watchLine) bool {
		return slices.Contains(line.Changes, keyChange{Type: "expire", Key: "brief"})
	})
	c.hasLastValues(id, prefix)
	c.hasTTL(id, prefix+"/kv/lease", true)
	c.hasTTL(id, prefix+"/kv/key0", false)
}

// hasBackupOfRelease012 checks that every server has the keys, the lock and the ledger of that
// release's backup. It releases the lock, and checks the fencing token of the next holder.
func (c *cluster) hasBackupOfRelease012() {
	c.t.Helper()
	const (
		lockKey      = "jobs/report"
		lockPath     = "/v1/kv/" + lockKey
		holder       = "a07de4ef-6a94-42f1-afc4-e9a175caf5f8 host=vm pid=18407"
		holdersToken = 9
	)
	for id := 1; id <= len(c.servers); id++ {
		if got := c.do(id, "GET", lockPath, ""); got != holder {
			c.t.Errorf("the lock at S%d is held by %q, want %q", id, got, holder)
		}
		c.hasTTL(id, lockPath, true)
		c.hasLedger(id, "/v1/groups/log")
	}

	c.do(1, "DELETE", lockPath, "")
	for id := 1; id <= len(c.servers); id++ {
		c.hasFirstGroup(id)
	}

	cl, err := client.New(c.addresses, client.Options{})
	if err != nil {
		c.t.Fatal(err)
	}
	defer cl.Close()
	lock, err := cl.Lock(c.t.Context(), lockKey, waitTimeout)
	if err != nil {
		c.t.Fatal(err)
	}
	if lock.Token() <= holdersToken {
		c.t.Errorf("the next fencing token is %d, want more than %d", lock.Token(), holdersToken)
	}
}

// remembersSession retries a write that a release applied at index, and later overwrote. The
// server must return that index, and must not apply the write again.
func (c *cluster) remembersSession(id int, prefix, index string) {
	c.t.Helper()
	path := prefix + "/kv/colour"
	r := c.api.Must("PUT", "http://"+c.addresses[id-1]+path, "red",
		"X-Raftarium-Session", "00000000-0000-4000-8000-000000000001", "X-Raftarium-Seq", "1",
		"X-Raftarium-Since", "0")
	if got := r.Header.Get("X-Raftarium-Index"); got != index {
		c.t.Errorf("the retry of %s at S%d returns the index %s, want %s", path, id, got, index)
	}
	if got := c.do(id, "GET", path, ""); got != "blue" {
		c.t.Errorf("after the retry, %s at S%d is %q, want blue", path, id, got)
	}
}

// hasTTL checks whether a key has a TTL. Only such a key can be renewed.
func (c *cluster) hasTTL(id int, path string, want bool) {
	c.t.Helper()
	status := http.StatusConflict
	if want {
		status = http.StatusOK
	}
	r := c.api.Do("PATCH", "http://"+c.addresses[id-1]+path, "", "Authorization", "Bearer "+c.token)
	if r.Status != status {
		c.t.Errorf("renewing %s at S%d: %d %s, want %d", path, id, r.Status, r.Body, status)
	}
}
