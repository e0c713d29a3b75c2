package released

import (
	"fmt"
	"net/http"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// This file tests the samples of release 0.3, which added TTLs, retry guards, watches and backups
// of several groups.

const orders = "/v1/groups/orders"

func TestDataDirectoriesWithTTLsOpenWhole(t *testing.T) {
	t.Parallel()
	dir := v03.unpack(t)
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

func TestBackupsWithTTLsAreRestored(t *testing.T) {
	t.Parallel()
	dir := v03.unpack(t)
	all := restore(t, filepath.Join(dir, "all.backup.gz"), "kv")
	single := restore(t, filepath.Join(dir, "orders.backup"), "kv")
	all.hasAllGroupsWithTTLs(1)
	single.hasOrdersWithTTLs(1, "/v1")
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

// A server of release 0.3 rejects a query for TTLs. The commands must still print the keys.
func TestJSONOutputWorksWithAServerThatDoesNotReportTTLs(t *testing.T) {
	old := v03.program(t)
	t.Parallel()
	c := newCluster(t, t.TempDir(), 1, 1)
	c.start(old, 1)
	c.do(1, "PUT", "/v1/kv/lock?ttl=1h", "held")
	for _, command := range []string{"get lock", "list --values"} {
		out := run(t, append(strings.Fields(command), "--json", "--endpoints", c.addresses[0])...)
		if !strings.Contains(out, `"held"`) || !strings.Contains(out, "does not report TTLs") {
			t.Errorf("%s prints %s", command, out)
		}
	}
}
