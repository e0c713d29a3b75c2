package server_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/store"
)

// lateGroupFS calls beforeCreate before it creates a file of the group "late".
type lateGroupFS struct {
	store.FS
	beforeCreate func()
}

func (f lateGroupFS) Create(path string) (store.Handle, error) {
	if strings.Contains(path, "late") {
		f.beforeCreate()
	}
	return f.FS.Create(path)
}

func TestAMembershipChangeWaitsForAGroupThatIsStillStarting(t *testing.T) {
	t.Parallel()
	starting := make(chan bool)
	disk := lateGroupFS{store.OS(), sync.OnceFunc(func() {
		close(starting)
		time.Sleep(300 * time.Millisecond)
	})}
	c := newCluster(t, 1, func(cfg *server.Config) {
		cfg.Groups, cfg.FS, cfg.Timeout = []string{"late"}, disk, patience
	})
	c.join(2)
	<-starting
	change := fmt.Sprintf(`{"learn":[2],"addresses":{"2":%q}}`, c.members[2])
	a := c.ask(1, "POST", "/v1/admin/change", change, "Authorization", "Bearer a token")
	if a.status != http.StatusOK {
		t.Fatalf("adding S2: %d %s", a.status, a.body)
	}
	a = c.ask(1, "GET", "/v1/groups/late/status", "")
	if !strings.Contains(a.body, `"learners":[2]`) {
		t.Errorf("after S2 was added, the group's status is %d %s", a.status, a.body)
	}
}
