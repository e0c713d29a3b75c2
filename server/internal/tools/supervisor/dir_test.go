package supervisor

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// An existing cluster still starts after unrelated files were added to its directory, and an
// interrupted first start can be repeated.
func TestOnlyNewFoldersAreCheckedForOtherFiles(t *testing.T) {
	cfg := Config{Dir: t.TempDir(), Nodes: 1, Store: "file", Machine: "kv"}
	put := func(name string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(cfg.Dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	open := func() error {
		_, unlock, err := openCluster(cfg)
		if err == nil {
			unlock()
		}
		return err
	}
	put("notes.txt")
	if err := open(); err == nil || !strings.Contains(err.Error(), "(notes.txt)") {
		t.Errorf("a folder with somebody's notes: %v", err)
	}
	if left, err := os.ReadDir(cfg.Dir); err != nil || len(left) != 1 {
		t.Errorf("the refused folder now holds %v: %v", left, err)
	}
	cfg.Dir = t.TempDir()
	for _, name := range []string{"run.lock", ".new-1234", "lost+found"} {
		put(name)
	}
	if err := open(); err != nil {
		t.Errorf("a folder that an interrupted start has left: %v", err)
	}
	put("notes.txt")
	if err := open(); err != nil {
		t.Errorf("a cluster's own folder, with notes in it: %v", err)
	}
}
