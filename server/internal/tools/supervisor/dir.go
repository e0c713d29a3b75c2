package supervisor

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/hints"
	"github.com/raftarium/raftarium/server/internal/node/unfinished"
)

// ownFiles matches the names of the files that the supervisor creates in its data directory.
var ownFiles = regexp.MustCompile(`^(cluster\.json|run\.lock|secret|token|read-token|S\d+)$`)

// checkRestoreFinished returns an error if dir, or the directory of a server in it, belongs to a
// restore that has not finished.
func checkRestoreFinished(dir string) error {
	entries, _ := os.ReadDir(dir) // opening the directory reports the error
	for _, e := range entries {
		if !ownFiles.MatchString(e.Name()) {
			continue
		}
		if err := unfinished.Check(logstore.ReadOnly(), filepath.Join(dir, e.Name())); err != nil {
			return err
		}
	}
	return unfinished.Check(logstore.ReadOnly(), dir)
}

// checkDir returns an error if dir contains unrelated files instead of a local Raftarium cluster.
// It does not modify dir.
func checkDir(dir string) error {
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	switch {
	case has("cluster.json"):
		return nil // an existing cluster may share its directory with other files
	case has("etcd.json"):
		return fmt.Errorf("--data %s: the directory belongs to a cluster of etcd; start it with "+
			"--engine etcd, or use another one", dir)
	case has("meta.a") || has("meta.b"):
		return fmt.Errorf("--data %s: the directory belongs to a server of 'raftarium serve'; "+
			"use another one", dir)
	}
	return hints.Folder(dir, ownFiles.MatchString)
}
