package logstore

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"path/filepath"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// smallSnapshot is the size in bytes up to which a local snapshot is buffered in memory and may use
// the reserved disk space. Using the reserve is worthwhile, because the log can be compacted
// afterwards, which frees far more space. For the ledger state machine, which has no deletes, this
// is the only way to recover from a full disk.
const smallSnapshot = 64 << 10

// syncStep is the number of bytes of a large snapshot that are written between two fsyncs. It is
// small because an fsync of the log may have to wait for an fsync of the snapshot.
const syncStep = 1 << 20

// localSnapshot is a snapshot of this node's own state machine that is being written, as opposed to
// one received from the leader.
type localSnapshot struct {
	s      *snapshots
	path   string
	file   Handle // nil while the whole snapshot fits into buf
	buf    []byte // the bytes that have not been written to file yet
	size   uint64
	synced uint64
	crc    uint32
	err    error // the first I/O error

	reserved func(func() error) error // see saveLocal
}

// saveLocal writes a snapshot of this node's state machine to a temporary file, fsyncs it and
// renames it into place. It returns ErrFull if the disk is full, and ErrMisuse if the write
// callback fails or the snapshot is invalid; in both cases the temporary file is removed. The
// reserved argument is the method File.reserved, which runs an operation that may use the reserved
// disk space.
func (s *snapshots) saveLocal(at raft.Mark, config raft.Packed, write func(to io.Writer) error,
	reserved func(func() error) error) (ref raft.SnapshotRef, err error) {
	s.saving.Lock()
	defer s.saving.Unlock()
	o := &localSnapshot{s: s, path: filepath.Join(s.dir, "own"+asideEnd), reserved: reserved}
	err = write(o)
	ref = raft.SnapshotRef{Mark: at, Size: o.size, CRC: o.crc, Config: config}
	held := false
	switch {
	case o.err != nil:
		err = o.err
	case err != nil:
		err = sourceError(at, err)
	default:
		held, err = s.holds(ref)
	}
	if err == nil && !held {
		err = o.finish(ref)
	}
	if err != nil || held {
		err = errors.Join(orFull(err), o.drop())
	}
	return ref, err
}

// holds reports whether the snapshot that ref describes is already on disk and readable.
func (s *snapshots) holds(ref raft.SnapshotRef) (bool, error) {
	refs := s.refs()
	if err := checkOther(refs, ref); err != nil || !slices.Contains(refs, ref) {
		return false, err
	}
	_, unread := s.read(ref, 0, 0)
	return unread == nil, nil
}

// abortLocal aborts the local snapshot that is being written, if any, and waits until its disk
// space has been freed.
func (s *snapshots) abortLocal() bool {
	s.yields.Store(true)
	s.saving.Lock()
	s.yields.Store(false)
	s.saving.Unlock()
	return true
}

// Write implements io.Writer.
func (o *localSnapshot) Write(b []byte) (n int, err error) {
	for n < len(b) {
		if len(o.buf) == smallSnapshot {
			o.err = o.flushIfAllowed()
			if o.err == nil && o.size-o.synced >= syncStep {
				o.err = o.sync()
			}
			if o.err != nil {
				return n, o.err
			}
			o.buf = o.buf[:0]
		}
		piece := b[n:min(len(b), n+smallSnapshot-len(o.buf))]
		o.buf = append(o.buf, piece...)
		o.crc = crc32.Update(o.crc, castagnoli, piece)
		o.size += uint64(len(piece))
		n += len(piece)
	}
	return n, nil
}

// flushIfAllowed calls flush, unless the log needs the remaining space.
func (o *localSnapshot) flushIfAllowed() error {
	switch may, needsReserve := o.s.mayWrite(int64(len(o.buf))); {
	case !may || o.s.yields.Load():
		return fmt.Errorf("%w, and the log needs the space that is left", ErrFull)
	case needsReserve:
		// On NFS, a write can report the failure of an earlier one. Only buf can be written again,
		// so sync first to confirm that the earlier writes have succeeded.
		if o.file != nil {
			if err := o.sync(); err != nil {
				return err
			}
		}
		return o.reserved(o.flush)
	}
	return o.flush()
}

// flush writes buf to the file at the right offset. It is safe to call again after a failure.
func (o *localSnapshot) flush() (err error) {
	if o.file == nil {
		if o.file, err = o.s.fs.Create(o.path); err != nil {
			return fmt.Errorf("creating %s: %w", o.path, err)
		}
	}
	_, err = o.file.WriteAt(o.buf, snapshotHead+int64(o.size)-int64(len(o.buf)))
	o.s.localBytes.Store(int64(o.size))
	if err != nil {
		return fmt.Errorf("writing %s: %w", o.path, err)
	}
	return nil
}

func (o *localSnapshot) sync() error {
	o.synced = o.size
	if err := o.file.Sync(); err != nil {
		return fmt.Errorf("syncing %s: %w", o.path, err)
	}
	return nil
}

// finish fsyncs the complete snapshot and renames it into place.
func (o *localSnapshot) finish(ref raft.SnapshotRef) error {
	withReserve := o.reserved
	if o.size > smallSnapshot {
		// A failed fsync loses data that is no longer in buf, so it must not be repeated. Only the
		// last write, which includes the configuration, may use the reserve.
		withReserve = func(do func() error) error { return do() }
		o.buf = append(o.buf, ref.Config...)
		o.size += uint64(len(ref.Config))
		if err := o.flushIfAllowed(); err != nil {
			return err
		}
	}

	err := withReserve(func() error {
		if err := o.flush(); err != nil {
			return err
		}
		if err := o.s.frame(o.file, ref, true); err != nil {
			return fmt.Errorf("writing %s: %w", o.path, err)
		}
		return nil
	})

	if err == nil {
		err = o.close()
	}
	if err == nil {
		err = o.s.settle(o.path, ref, withReserve)
	}
	if err == nil {
		o.s.localBytes.Store(0)
		err = o.s.adopt(ref)
	}
	return err
}

func (o *localSnapshot) close() error {
	if o.file == nil {
		return nil
	}
	err := o.file.Close()
	o.file = nil
	if err != nil {
		return fmt.Errorf("closing %s: %w", o.path, err)
	}
	return nil
}

// drop closes and removes the temporary file.
func (o *localSnapshot) drop() error {
	o.s.localBytes.Store(0)
	return errors.Join(o.close(), removeNow(o.s.fs, o.path))
}
