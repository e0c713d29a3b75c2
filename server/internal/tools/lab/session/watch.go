package session

import (
	"context"
	"fmt"
	"hash/fnv"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// sourceEndings lists the extensions of the files that --watch monitors. Other files are ignored,
// because a program may write files such as logs while it is being tested.
var sourceEndings = []string{".go", ".mod", ".py", ".js", ".mjs", ".cjs"}

const (
	watchInterval = 250 * time.Millisecond
	maxWatched    = 20_000 // files and directories
)

// fingerprint hashes the names, sizes and modification times of the given files, and of all source
// files in the given directories.
func fingerprint(paths []string) uint64 {
	sum, left := fnv.New64a(), maxWatched
	for _, root := range paths {
		if resolved, err := filepath.EvalSymlinks(root); err == nil {
			root = resolved
		}
		_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
			left--
			switch {
			case left < 0:
				return fs.SkipAll
			case err != nil: // an editor may be replacing the file
			case d.IsDir() && path != root && (strings.HasPrefix(d.Name(), ".") ||
				d.Name() == "node_modules"):
				return fs.SkipDir
			case !d.IsDir() && (path == root || slices.Contains(sourceEndings, filepath.Ext(path))):
				if info, err := d.Info(); err == nil {
					fmt.Fprintln(sum, path, info.Size(), info.ModTime().UnixNano())
				}
			}
			return nil
		})
	}
	return sum.Sum64()
}

// awaitChange blocks until the fingerprint of paths differs from was and is stable for one polling
// interval, or until ctx is cancelled.
func awaitChange(ctx context.Context, paths []string, was uint64) {
	tick := time.NewTicker(watchInterval)
	defer tick.Stop()
	for previous := was; ; {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		now := fingerprint(paths)
		if now != was && now == previous {
			return
		}
		previous = now
	}
}
