package released

import (
	"crypto/tls"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/store"
)

func TestInventoryOfRelease09IsRemembered(t *testing.T) {
	t.Parallel()
	c := newCluster(t, filepath.Join(v09.unpack(t), "inventory"), 3, 3)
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
	dir := filepath.Join(v09.unpack(t), "database")
	f, err := store.OpenFile(filepath.Join(dir, "1"),
		store.Identity{Cluster: uuid.MustParse(clusterID), Node: 1}, store.OS())
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	im, err := f.Load()
	if err != nil {
		t.Fatal(err)
	}
	position := machine.Position(readFile(t, filepath.Join(dir, "position")))
	if at, reason := host.CheckPosition(position, clusterID, &im); at.Index != 4 || reason != "" {
		t.Errorf("got index %d and the reason %q, want to resume at index 4", at.Index, reason)
	}
}

func TestCertificateNamesOfRelease09SurviveARenewal(t *testing.T) {
	dir := t.TempDir()
	run(t, "certs", dir, "other.example")
	sample := filepath.Join(v09.unpack(t), "names.txt")
	if err := os.Rename(sample, filepath.Join(dir, "names.txt")); err != nil {
		t.Fatal(err)
	}
	run(t, "certs", dir, "db1.example")
	path := filepath.Join(dir, "db1.example")
	pair, err := tls.LoadX509KeyPair(path+".crt", path+".key")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"10.0.0.1", "any.db.example"} {
		if err := pair.Leaf.VerifyHostname(name); err != nil {
			t.Error(err)
		}
	}
}
