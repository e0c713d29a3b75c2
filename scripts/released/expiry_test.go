package released

import (
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
)

// A server of release 0.2 would skip a write with a TTL, or store the key without the TTL.
// While such a server is a member, the write must be rejected regardless of which version leads.
// Writes with retry protection and the released client must keep working.
func TestTTLsWaitForTheLastUpgrade(t *testing.T) {
	old := v02.program(t)
	t.Parallel()
	c := newCluster(t, t.TempDir(), 2, 2)
	c.start(currentBinary, 1)
	c.start(old, 2)
	for _, leader := range []int{2, 1} {
		c.makeLeader(leader)
		for _, request := range []string{"PUT /v1/kv/k?ttl=1h", "PATCH /v1/kv/k?ttl=1h"} {
			method, path, _ := strings.Cut(request, " ")
			a := c.api.Do(method, "http://"+c.addresses[0]+path, "")
			if a.Status != http.StatusConflict || !strings.Contains(a.Body, "S2 has an older") {
				t.Errorf("%s while S%d leads: %d %s", request, leader, a.Status, a.Body)
			}
		}
		put := machine.Command{Op: machine.OpPut, Key: "guarded", Value: fmt.Sprint(leader)}
		c.api.Must("POST", "http://"+c.addresses[0]+"/v1/kv", string(machine.Guard(1, put.Encode())),
			"Content-Type", "application/octet-stream")
		for id := 1; id <= 2; id++ {
			if got := c.do(id, "GET", "/v1/kv/guarded", ""); got != put.Value {
				t.Errorf("S%d has %q of a guarded write while S%d leads", id, got, leader)
			}
		}
		cl := dial(t, c.addresses...)
		var refused *client.RefusedError
		if _, err := cl.PutTTL(t.Context(), "k", nil, time.Hour); !errors.As(err, &refused) ||
			!strings.Contains(refused.Text, "older version") {
			t.Errorf("PutTTL while S%d leads: %v", leader, err)
		}
		if _, err := cl.Create(t.Context(), fmt.Sprint("new", leader), nil); err != nil {
			t.Errorf("Create while S%d leads: %v", leader, err)
		}
		if _, _, err := cl.Get(t.Context(), "k"); !errors.Is(err, client.ErrNotFound) {
			t.Errorf("the key of the refused writes: %v", err)
		}
	}
	c.stop(2)
	c.start(currentBinary, 2)
	c.do(2, "PUT", "/v1/kv/ready", "")
	c.do(1, "PUT", "/v1/kv/k?ttl=1h", "1")
	out, err := exec.Command(old, "put", "k", "2", "--endpoints", c.addresses[0]).CombinedOutput()
	if got := c.do(2, "GET", "/v1/kv/k", ""); err != nil || got != "2" {
		t.Errorf("the client of %s: %v, %s; the key has %q", v02.version, err, out, got)
	}
}

// makeLeader transfers the leadership to a server.
func (c *cluster) makeLeader(id int) {
	c.t.Helper()
	for end := time.Now().Add(waitTimeout); time.Now().Before(end); time.Sleep(pollInterval) {
		c.do(id, "PUT", "/v1/kv/ready", "")
		if strings.Contains(c.do(1, "GET", "/v1/status", ""), fmt.Sprintf(`"leader":%d`, id)) {
			return
		}
		c.request("POST", "/v1/admin/transfer", fmt.Sprintf(`{"node":%d}`, id))
	}
	c.t.Fatalf("S%d does not become the leader", id)
}

func dial(t *testing.T, addresses ...string) *client.Client {
	t.Helper()
	c, err := client.New(addresses, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// Servers of release 0.2 ignore the cluster ID in a request, so the client must check the ID in
// the response.
func TestAClientNoticesThatAReleasedClusterWasReplaced(t *testing.T) {
	old := v02.program(t)
	t.Parallel()
	c := newCluster(t, t.TempDir(), 1, 1)
	c.start(old, 1)
	cl := dial(t, c.addresses...)
	if _, err := cl.Put(t.Context(), "k", nil); err != nil {
		t.Fatal(err)
	}
	c.stop(1)
	c.flags = []string{"--cluster", "0e1c6a52-7d0b-4c55-9d0e-3f8a2b6c9d11", "--data", t.TempDir()}
	c.start(old, 1)
	c.do(1, "GET", "/v1/kv", "")
	var other *client.ClusterError
	if _, err := cl.Put(t.Context(), "k", nil); !errors.As(err, &other) {
		t.Errorf("Put returned %v", err)
	}
	if keys := c.do(1, "GET", "/v1/kv", ""); strings.Contains(keys, `"k"`) {
		t.Errorf("the new cluster has %s", keys)
	}
	c.stop(1) // stop it before its directory is removed
}
