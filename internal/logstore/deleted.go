package logstore

// If the files of a running server are deleted, its process may have the only copy of the data. The
// store of such a server therefore avoids what would fail and stop it: it stays in its open
// segment, reads through package logwatch, and survives a snapshot that cannot be created.

import (
	"io"

	"github.com/raftarium/raftarium/internal/logstore/logwatch"
)

// maxDeletedSegment is the size up to which a deleted segment is extended. It exceeds maxFile,
// because the segment is never recovered, but leaves space for a batch within the 32 bits that a
// place has for an offset.
const maxDeletedSegment = 3 << 30

// WatchDeletion makes the store notice and survive the deletion of its files, and returns the Watch
// that reports it. The store must be idle.
func (f *File) WatchDeletion() *logwatch.Watch {
	f.watch.Activate()

	// Register the segments and snapshots from earlier runs.
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, older := range f.segs[:len(f.segs)-1] {
		retain(&f.watch, f.fs, older.path)
	}
	for _, ref := range f.snaps.refs() {
		retain(&f.watch, f.fs, f.snaps.path(ref))
	}
	return &f.watch
}

// retain keeps a complete file readable in case it is deleted. The server can run without that, so
// errors are ignored.
func retain(watch *logwatch.Watch, fsys FS, path string) {
	if !watch.IsActive() {
		return
	}
	if file, err := fsys.Open(path); err == nil {
		watch.Retain(path, file)
		_ = file.Close()
	}
}

// openFile opens a snapshot for reading, even if it was deleted together with the log.
func (s *snapshots) openFile(path string) (Handle, error) {
	file, err := s.fs.Open(path)
	if !gone(err) {
		return file, err
	}
	if size, ok := s.watch.DeletedSize(path); ok {
		return deletedFile{s.watch, path, size}, nil
	}
	return nil, err
}

// deletedFile is a read-only Handle for a file that package logwatch has retained.
type deletedFile struct {
	watch *logwatch.Watch
	path  string
	size  int64
}

func (d deletedFile) ReadAt(b []byte, at int64) (int, error) {
	if !d.watch.ReadDeleted(d.path, b, at) {
		return 0, io.ErrUnexpectedEOF
	}
	return len(b), nil
}

func (d deletedFile) Size() (int64, error)             { return d.size, nil }
func (deletedFile) WriteAt([]byte, int64) (int, error) { return 0, logwatch.ErrDeleted }
func (deletedFile) Sync() error                        { return logwatch.ErrDeleted }
func (deletedFile) Close() error                       { return nil }

// mustStayInSegment reports whether the store must not start a new segment, because its log was
// deleted. Even if one could be created, it would be useless without the earlier ones.
func (f *File) mustStayInSegment() bool { return f.end < maxDeletedSegment && f.watch.Deleted() }

// readSegment is a pieceReader that also reads a log that was deleted.
func (f *File) readSegment(path string, b []byte, at int64) error {
	err := readPiece(f.fs, path, b, at)
	if gone(err) && f.watch.ReadDeleted(path, b, at) {
		return nil
	}
	return err
}
