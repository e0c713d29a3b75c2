package logstore

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/raftarium/raftarium/internal/system/atomicfile"
	"github.com/raftarium/raftarium/internal/system/fileowner"
)

// WriteWhole atomically replaces a small file and fsyncs it. After a crash, the file has either its
// old or its new content. Its owner is chosen as in OS.
func WriteWhole(path string, b []byte, mode os.FileMode) error {
	if err := atomicfile.Replace(path, b, mode, fileowner.Inherit); err != nil {
		return err
	}
	if err := OS().SyncDir(filepath.Dir(path)); err != nil {
		return fmt.Errorf("making %s durable: %w", path, err)
	}
	return nil
}
