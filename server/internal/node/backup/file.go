package backup

import (
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/raftarium/raftarium/internal/system/inuse"
	"github.com/raftarium/raftarium/store"
)

// File is a backup file that is being written. It has a temporary name until Commit. If its name
// ends in .gz it is gzipped, with one gzip member for each group, so that it can be truncated at
// the beginning of a group.
type File struct {
	path   string
	temp   *os.File
	gzip   *gzip.Writer // nil for a plain file
	member bool         // a gzip member is open
	marked int64        // the offset that rewind returns to
}

// Create starts a backup file that only its owner can read. The caller must call Commit or Discard.
func Create(path string) (*File, error) {
	removeAbandoned(path)
	temp, err := createTemp(path)
	if err != nil {
		return nil, err
	}
	f := &File{path: path, temp: temp}
	if strings.EqualFold(filepath.Ext(path), ".gz") {
		f.gzip = gzip.NewWriter(temp)
	}
	return f, nil
}

// Write implements io.Writer.
func (f *File) Write(b []byte) (int, error) {
	if f.gzip == nil {
		return f.temp.Write(b)
	}
	if !f.member {
		f.gzip.Reset(f.temp)
		f.member = true
	}
	return f.gzip.Write(b)
}

// mark flushes the file and records its length.
func (f *File) mark() (err error) {
	if f.member {
		f.member = false
		if err := f.gzip.Close(); err != nil {
			return err
		}
	}
	f.marked, err = f.temp.Seek(0, io.SeekCurrent)
	return err
}

// rewind discards what was written after the last mark.
func (f *File) rewind() error {
	f.member = false
	if err := f.temp.Truncate(f.marked); err != nil {
		return err
	}
	_, err := f.temp.Seek(f.marked, io.SeekStart)
	return err
}

// Commit makes the file durable under its name, and returns its size. After an error the temporary
// file is removed.
func (f *File) Commit() (size int64, err error) {
	if err = f.mark(); err == nil {
		err = f.temp.Sync()
	}
	if err = errors.Join(err, f.temp.Close()); err == nil {
		err = inuse.Rename(f.temp.Name(), f.path)
	}
	if err != nil {
		f.Discard()
		return 0, err
	}
	return f.marked, store.OS().SyncDir(filepath.Dir(f.path))
}

// Discard removes the temporary file. An existing file with the final name is left as it is.
func (f *File) Discard() {
	_ = f.temp.Close() // the caller reports the error that led here
	_ = inuse.Remove(f.temp.Name())
}
