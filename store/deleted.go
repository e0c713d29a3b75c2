package store

// If the files of a running server are deleted, its process may have the only copy of the data. The
// store of such a server therefore avoids what would fail and stop it: it stays in its open
// segment, reads through package logwatch, and survives a snapshot that cannot be created.

import "github.com/raftarium/raftarium/internal/logwatch"

// maxDeletedSegment is the size up to which a deleted segment is extended. It exceeds maxFile,
// because the segment is never recovered, but leaves space for a batch within the 32 bits that a
// place has for an offset.
const maxDeletedSegment = 3 << 30

// watchHook is an alias, so that the field in which File embeds it is not exported.
type watchHook = logwatch.Hook

// retainOlderSegments registers the segments from earlier runs with package logwatch, so that they
// stay readable if their files are deleted.
func (f *File) retainOlderSegments() {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, older := range f.segs[:len(f.segs)-1] {
		// The server can run without retaining a segment, so errors are ignored.
		if file, err := f.fs.Open(older.path); err == nil {
			f.watch.Retain(older.path, file)
			_ = file.Close()
		}
	}
}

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
