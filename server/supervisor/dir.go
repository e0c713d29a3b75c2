package supervisor

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/raftarium/raftarium/server/internal/admin/hints"
)

// ofCluster matches the names of what a supervisor writes into the directory of its cluster.
var ofCluster = regexp.MustCompile(`^(cluster\.json|run\.lock|secret|token|read-token|S\d+)$`)

// checkDir returns an error for a directory that has no cluster but other files. It writes nothing.
func checkDir(dir string) error {
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	switch {
	case has("cluster.json"):
		return nil // it is in use already, so other files in it do no harm
	case has("etcd.json"):
		return fmt.Errorf("--data %s: the directory belongs to a cluster of etcd; start it with "+
			"--engine etcd, or use another one", dir)
	case has("meta.a") || has("meta.b"):
		return fmt.Errorf("--data %s: the directory belongs to a server of 'raftarium serve'; "+
			"use another one", dir)
	}
	return hints.Folder(dir, ofCluster.MatchString)
}
