package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// WriteWhole atomically replaces a small file and fsyncs it. After a crash, the file has either its
// old or its new content.
func WriteWhole(path string, b []byte, mode os.FileMode) error {
	f, err := os.CreateTemp(filepath.Dir(path), ".new-")
	if err != nil {
		return fmt.Errorf("writing %s: %w", path, err)
	}
	_, err = f.Write(b)
	err = errors.Join(err, f.Chmod(mode), f.Sync(), f.Close())
	if err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		_ = os.Remove(f.Name()) // report the first error
		return fmt.Errorf("writing %s: %w", path, err)
	}
	if err := OS().SyncDir(filepath.Dir(path)); err != nil {
		return fmt.Errorf("making %s durable: %w", path, err)
	}
	return nil
}
