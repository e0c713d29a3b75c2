// Package atomicfile replaces small files atomically.
package atomicfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/raftarium/raftarium/internal/system/inuse"
)

// Replace writes and fsyncs a temporary file, and renames it to path. created, if not nil, is
// called with that file while it is still empty. The caller must fsync the directory to make the
// rename durable.
func Replace(path string, b []byte, mode os.FileMode, created func(*os.File)) error {
	f, err := os.CreateTemp(filepath.Dir(path), ".new-")
	if err != nil {
		return fmt.Errorf("writing %s: %w", path, err)
	}
	if created != nil {
		created(f)
	}
	_, err = f.Write(b)
	err = errors.Join(err, f.Chmod(mode), f.Sync(), f.Close())
	if err == nil {
		err = inuse.Rename(f.Name(), path)
	}
	if err != nil {
		_ = inuse.Remove(f.Name()) // report the first error
		return fmt.Errorf("writing %s: %w", path, err)
	}
	return nil
}
