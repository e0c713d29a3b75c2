package logstore

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// OpenIncoming implements Receiver.
func (f *File) OpenIncoming(ref raft.SnapshotRef, size uint64) (io.ReadCloser, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.usable(); err != nil {
		return nil, err
	}
	i := f.snaps.find(ref)
	if i < 0 {
		return nil, fmt.Errorf("store: incoming snapshot %d: %w", ref.Index, ErrGone)
	}
	path := f.snaps.coming[i].path
	file, err := f.fs.Open(path)
	if err != nil {
		return nil, fmt.Errorf("store: opening %s: %w", path, err)
	}
	return struct {
		io.Reader
		io.Closer
	}{io.NewSectionReader(file, snapshotHead, int64(size)), file}, nil
}

// incoming is a snapshot that comes in pieces.
type incoming struct {
	ref      raft.SnapshotRef
	path     string
	file     Handle
	unsynced int  // bytes
	lossy    bool // a write or a sync has failed, so earlier writes may be lost
}

// chunk puts a piece of an incoming snapshot aside.
func (s *snapshots) chunk(c *raft.Chunk) error {
	if err := checkChunk(c); err != nil {
		return err
	}
	if c.Offset == 0 {
		if err := s.drop(s.find(c.Snapshot)); err != nil {
			return err
		}
	}
	if s.find(c.Snapshot) < 0 {
		if err := s.begin(c.Snapshot); err != nil {
			return err
		}
	}
	in := s.coming[s.find(c.Snapshot)]
	s.incomingBytes.Store(int64(c.Offset))
	if len(c.Data) == 0 {
		return nil
	}
	if _, err := in.file.WriteAt(c.Data, snapshotHead+int64(c.Offset)); err != nil {
		in.lossy = in.lossy || in.unsynced > 0 // on NFS, it may be an earlier write that has failed
		return fmt.Errorf("writing %d bytes at %d of %s: %w", len(c.Data), c.Offset, in.path, err)
	}
	if in.unsynced += len(c.Data); in.unsynced < syncStep {
		return nil
	}
	in.unsynced = 0
	if err := in.file.Sync(); err != nil {
		in.lossy = true
		return fmt.Errorf("syncing %s: %w", in.path, err)
	}
	return nil
}

func (s *snapshots) find(ref raft.SnapshotRef) int {
	return slices.IndexFunc(s.coming, func(in *incoming) bool { return in.ref == ref })
}

// begin makes the file that an incoming snapshot is put in.
func (s *snapshots) begin(ref raft.SnapshotRef) error {
	if len(s.coming) == maxIncoming {
		if err := s.drop(0); err != nil {
			return err
		}
	}
	s.files++
	in := &incoming{ref: ref, path: filepath.Join(s.dir, fmt.Sprintf("in-%d%s", s.files, asideEnd))}
	f, err := s.fs.Create(in.path)
	if err != nil {
		return fmt.Errorf("creating %s: %w", in.path, err)
	}
	in.file = f
	s.coming = append(s.coming, in)
	return nil
}

// drop forgets an incoming snapshot; -1 is none.
func (s *snapshots) drop(i int) error {
	if i < 0 {
		return nil
	}
	in := s.coming[i]
	s.coming = slices.Delete(s.coming, i, i+1)
	err := in.file.Close()
	if err != nil {
		err = fmt.Errorf("closing %s: %w", in.path, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(err, s.removeFile(in.path))
}

// finish checks an incoming snapshot and makes its file durable under its name. It counts only when
// it is adopted, after the log's word is durable as well. roomy is as in File.
func (s *snapshots) finish(ref raft.SnapshotRef, withReserve func(func() error) error) error {
	i := s.find(ref)
	if i < 0 {
		return misusef("snapshot %d was finished, but no chunk of it was received", ref.Index)
	}
	in := s.coming[i]
	err := checkBody(in.file, in.path, ref, 0)
	var bad *DamageError
	if errors.As(err, &bad) {
		return misusef("snapshot %d is incomplete: %s", ref.Index, bad.Found)
	}
	if err != nil {
		return err
	}
	if slices.Contains(s.refs(), ref) {
		return s.drop(i) // the very same is durable already, perhaps as an own one
	}
	s.coming = slices.Delete(s.coming, i, i+1)
	do := func() error { return s.frame(in.file, ref, false) }
	if in.lossy {
		do = func() error { return s.again(in) }
	}
	err = withReserve(func() error {
		err := do()
		do = func() error { return s.again(in) }
		return err
	})
	if e := in.file.Close(); err == nil {
		err = e
	}
	if err != nil {
		return fmt.Errorf("writing %s: %w", in.path, err)
	}
	return s.settle(in.path, ref, withReserve)
}

// again makes an incoming snapshot durable whose sync found no room. What that has lost can be
// read, and no other sync writes it: so all is written once more.
func (s *snapshots) again(in *incoming) error {
	sum, err := eachPiece(in.file, in.ref.Size, func(b []byte, at int64) error {
		_, err := in.file.WriteAt(b, at)
		return err
	})
	if err == nil && sum != in.ref.CRC {
		err = fmt.Errorf("a part of snapshot %d was lost, because the disk was full when it was "+
			"synced", in.ref.Index)
	}
	if err != nil {
		return err
	}
	return s.frame(in.file, in.ref, false)
}
