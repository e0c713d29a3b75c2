package server_test

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// awaitAdvice waits until the status of a server in the group orders contains a text.
func (c *edited) awaitAdvice(id raft.NodeID, text string) {
	c.t.Helper()
	c.until("the status says "+text, func() bool {
		return strings.Contains(c.ask(id, http.MethodGet, "/v1/groups/orders/status", "").body, text)
	})
}

// awaitObstacle repeats a change until its unknown outcome names an obstacle.
func (c *edited) awaitObstacle(id raft.NodeID, change, obstacle string) {
	c.t.Helper()
	c.until("the change waits, because "+obstacle, func() bool {
		a := c.ask(id, http.MethodPost, "/v1/admin/change?brief", change, "Authorization", "Bearer a token")
		if a.status == http.StatusOK {
			c.t.Fatalf("%v reports the success of %s", id, change)
		}
		return a.status == http.StatusGatewayTimeout && strings.Contains(a.body, obstacle)
	})
}

func TestAGroupThatIsLeftOnARemovedServerWaitsForIt(t *testing.T) {
	testenv.SkipIfShort(t)
	c := newEdited(t)
	c.lists[2] = 1
	c.start(2)
	c.groups = []string{"orders"}
	c.start(1)
	c.must(1, http.MethodPut, "/v1/groups/orders/kv/k", "paid")
	replace := `{"vote":[2],"remove":[1],"addresses":{"2":"` + c.members[2] + `"}}`
	c.awaitObstacle(1, replace, "S2 does not run the group orders")
	c.awaitObstacle(1, replace, "S2 does not run the group orders") // S1 is no member now
	c.shutdown(1)
	c.groups = nil
	c.restart(2)
	c.awaitObstacle(2, replace, "S2 does not run the group orders")

	c.groups = []string{"orders"}
	c.restart(2)
	c.awaitObstacle(2, replace, "does not start the group orders empty, because the group has had data")
	c.start(1)
	c.change(replace)
	c.shutdown(1)
	if a := c.must(2, http.MethodGet, "/v1/groups/orders/kv/k", ""); a.body != "paid" {
		t.Errorf("the group has %q", a.body)
	}
}

func TestWithoutAFounderOrAnInventoryAGroupNeedsAConfirmation(t *testing.T) {
	c := newEdited(t)
	c.lists[2], c.lists[3] = 1, 1
	for id := range c.lists {
		c.start(id)
	}
	c.change(`{"vote":[2,3],"remove":[1],"addresses":{"2":"` + c.members[2] + `","3":"` + c.members[3] + `"}}`)
	for id := range c.lists {
		c.shutdown(id)
		text, err := os.ReadFile(c.file(id))
		if err == nil { // as release 0.8 writes it
			err = os.WriteFile(c.file(id), []byte(strings.ReplaceAll(string(text), "all-groups:yes\n", "")), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	c.groups = []string{"orders"}
	c.start(2)
	c.start(3)
	c.awaitAdvice(2, "raftarium groups add orders --new")
	c.awaitAdvice(3, "possibly S1")
	c.must(3, http.MethodPost, "/v1/groups", `{"name":"orders","new":true}`, "Authorization", "Bearer a token")
	c.must(2, http.MethodPut, "/v1/groups/orders/kv/k", "v")
}

func TestALearnerWaitsForTheVolumeOfItsVoter(t *testing.T) {
	c := newEdited(t)
	c.lists[2] = 1
	c.start(1)
	c.start(2)
	c.add(5)()
	c.change(`{"learn":[2],"addresses":{"2":"` + c.members[2] + `"}}`)
	c.until("S2 has caught up", func() bool { return c.isReady(2) })
	c.expect(2, "5")
	c.shutdown(1)
	c.wiped = 1
	dir := filepath.Dir(c.file(1))
	if err := os.Rename(dir, dir+".volume"); err != nil {
		t.Fatal(err)
	}
	c.lists[1] = 2 // so that S1 cannot lead alone if S2 is slow to connect
	c.start(1)
	for id, s := range c.servers {
		c.until("the status names both remedies", func() bool {
			status := c.ask(id, http.MethodGet, "/v1/status", "").body
			return strings.Contains(status, "mount the volume") && strings.Contains(status, "restore --from-node")
		})
		if leader := s.Groups()[0].Leader; leader != nil {
			t.Errorf("%v names the leader %v", id, *leader)
		}
	}
	c.shutdown(1)
	if err := errors.Join(os.RemoveAll(dir), os.Rename(dir+".volume", dir)); err != nil {
		t.Fatal(err)
	}
	c.lists[1] = 1
	c.start(1)
	c.until("S1 leads again", func() bool { return c.servers[1].Status().Role == raft.Leader })
	c.expect(1, "5")
}
