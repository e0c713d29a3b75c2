// Package metafile reads and replaces the small files that a server keeps in its data directory
// next to the store.
package metafile

import (
	"errors"
	"io"
	"io/fs"
	"path/filepath"

	"github.com/raftarium/raftarium/store"
)

// Read returns at most limit bytes of a file, or nil if the file does not exist.
func Read(fsys store.FS, path string, limit int64) ([]byte, error) {
	file, err := fsys.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	size, err := file.Size()
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	text, err := io.ReadAll(io.NewSectionReader(file, 0, min(size, limit)))
	return text, errors.Join(err, file.Close())
}

// Replace writes a file atomically and durably.
func Replace(fsys store.FS, path string, text []byte) error {
	file, err := fsys.Create(path + ".tmp")
	if err != nil {
		return err
	}
	_, err = file.WriteAt(text, 0)
	if err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err == nil {
		err = fsys.Rename(path+".tmp", path)
	}
	if err == nil {
		err = fsys.SyncDir(filepath.Dir(path))
	}
	return err
}
