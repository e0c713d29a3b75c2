package supervisor

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/logstore"
)

// TestANodeWithoutItsDataIsNoVoter holds that a node whose folder is missing or empty is not let in
// again under its old name.
func TestANodeWithoutItsDataIsNoVoter(t *testing.T) {
	cfg := Config{Dir: t.TempDir(), Nodes: 3, Store: "file", Machine: "kv"}
	open := func() (c cluster, err error) {
		c, unlock, err := openCluster(cfg)
		if err == nil {
			unlock()
		}
		return c, err
	}
	refused := func(what, want string) {
		t.Helper()
		if _, err := open(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", what, err)
		}
	}
	if c, err := open(); err != nil || !c.fresh {
		t.Fatalf("a new cluster: fresh is %v, %v", c.fresh, err)
	}
	if c, err := open(); err != nil || c.fresh {
		t.Errorf("a cluster that may have run: fresh is %v, %v", c.fresh, err)
	}
	s2 := filepath.Join(cfg.Dir, "S2")
	if err := os.RemoveAll(s2); err != nil {
		t.Fatal(err)
	}
	refused("without the folder of S2", "the data of S2 is missing")
	if err := os.MkdirAll(filepath.Join(s2, "lost+found"), 0o700); err != nil {
		t.Fatal(err)
	}
	refused("with an empty folder of S2", "the data of S2 is missing")
	if err := os.RemoveAll(filepath.Join(cfg.Dir, "S1")); err != nil {
		t.Fatal(err)
	}
	refused("without two of three", "the data of S1, S2 is missing")
	if err := os.Remove(filepath.Join(cfg.Dir, "cluster.json")); err != nil {
		t.Fatal(err)
	}
	refused("without cluster.json", "cluster.json is missing, which names its cluster")
	cfg.Store = "memory"
	refused("with the memory store", "cluster.json is missing, which names its cluster")
}

// TestAnInterruptedFirstStartIsFinished cuts the making of a new cluster short.
func TestAnInterruptedFirstStartIsFinished(t *testing.T) {
	cfg := Config{Dir: t.TempDir(), Nodes: 3, Store: "file", Machine: "kv"}
	first, err := keepCluster(cfg.Dir, cluster{UUID: uuid.New(), Nodes: 3, Machine: "kv",
		Store: "file"})
	if err != nil {
		t.Fatal(err)
	}
	first.dir = cfg.Dir
	if err := first.createStore(1); err != nil {
		t.Fatal(err)
	}
	c, unlock, err := openCluster(cfg)
	if err != nil {
		t.Fatal(err)
	}
	unlock()
	if c.UUID != first.UUID || !c.fresh || c.Making {
		t.Errorf("it goes on with %+v", c)
	}
	for _, id := range c.ids() {
		if there, err := logstore.Holds(c.path(id.String()), logstore.ReadOnly()); !there || err != nil {
			t.Errorf("the store of %v is there: %v, %v", id, there, err)
		}
	}
}

// TestAMemoryClusterTakesNobodysPlace starts clusters one after the other in a directory.
func TestAMemoryClusterTakesNobodysPlace(t *testing.T) {
	dir := t.TempDir()
	ask := func(store string, nodes int) (cluster, error) {
		return keepCluster(dir, cluster{UUID: uuid.New(), Nodes: nodes, Machine: "kv", Store: store})
	}
	first, err := ask("memory", 3)
	if err != nil {
		t.Fatal(err)
	}
	second, err := ask("memory", 5)
	if err != nil || second.UUID == first.UUID || second.Nodes != 5 {
		t.Errorf("a second cluster on memory is %+v: %v", second, err)
	}
	if _, err := ask("file", 5); err == nil || !strings.Contains(err.Error(), "with --store memory, not file") {
		t.Errorf("one on files in its place: %v", err)
	}
	dir = t.TempDir()
	kept, err := ask("file", 3)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := ask("memory", 3); err == nil || !strings.Contains(err.Error(), "with --store file, not memory") {
		t.Errorf("one on memory in the place of one on files: %v", err)
	}
	if again, err := ask("file", 3); err != nil || again.UUID != kept.UUID {
		t.Errorf("the cluster on files is %+v: %v", again, err)
	}
}
