package etcdrunner

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheDirectoryOfARaftariumClusterIsRefused(t *testing.T) {
	dir := t.TempDir()
	_, unlock, err := openDataDir(dir, 3, 0)
	if err != nil {
		t.Fatal(err)
	}
	unlock()
	if err := os.WriteFile(filepath.Join(dir, "cluster.json"), []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, _, err := openDataDir(dir, 3, 0); err == nil || !strings.Contains(err.Error(),
		"belongs to a cluster of Raftarium's own servers") {
		t.Errorf("a directory with cluster.json: %v", err)
	}
}
