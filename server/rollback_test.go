package server_test

import (
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/server"
)

// A follower cannot detect that it was rolled back to a file system snapshot, because the files
// look like the originals. The leader must detect it.
func TestTheLeaderNoticesAFollowerWithOlderData(t *testing.T) {
	t.Parallel()
	logs := &logLines{}
	c := newCluster(t, 3, func(cfg *server.Config) {
		fixedLeader(cfg) // a new leader would not know what the follower had acknowledged
		cfg.Log = slog.New(slog.NewTextHandler(logs, nil))
	})
	leader := c.leader()
	follower := leader%3 + 1
	c.must(leader, "PUT", "/v1/kv/old", "1")
	c.shutdown(follower)
	dir := c.config(follower).Dir
	if out, err := exec.Command("cp", "-a", dir, dir+"-copy").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	// Only Linux writes this file, by which the follower would detect the copy.
	if err := os.RemoveAll(filepath.Join(dir+"-copy", "origin")); err != nil {
		t.Fatal(err)
	}
	c.start(follower)
	for i := range 20 {
		c.must(leader, "PUT", fmt.Sprintf("/v1/kv/%d", i), "1")
	}
	last := c.servers[leader].Status().Commit
	c.until("the follower has all", func() bool {
		return c.servers[follower].Status().Applied >= last
	})
	c.shutdown(follower)
	c.loseData(follower)
	if err := os.Rename(dir+"-copy", dir); err != nil {
		t.Fatal(err)
	}
	c.start(follower)
	c.until("both say it", func() bool {
		return logs.has("a member has lost entries", "member="+follower.String()) &&
			logs.has("this server has lost entries", "node="+follower.String())
	})
	c.until("the follower has all again", func() bool {
		st := c.servers[follower].Status()
		return st.Applied >= last && !st.Doubtful
	})
}
