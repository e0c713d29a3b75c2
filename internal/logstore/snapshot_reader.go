package logstore

import (
	"errors"
	"hash/crc32"
	"io"

	"github.com/raftarium/raftarium/raft"
)

// openReader verifies a snapshot and opens its data. Recovery has just read and verified the
// snapshot from which a server starts, so the first call skips the verification if it opens that
// snapshot.
func (s *snapshots) openReader(ref raft.SnapshotRef) (*snapshotReader, error) {
	file, err := s.open(ref)
	if err != nil {
		return nil, err
	}
	if verified := s.verified.Swap(nil); verified == nil || *verified != ref {
		if err := checkBody(file, s.path(ref), ref, len(ref.Config)); err != nil {
			return nil, errors.Join(err, file.Close())
		}
	}
	return &snapshotReader{Closer: file, ref: ref, path: s.path(ref),
		data: io.NewSectionReader(file, snapshotHead, int64(ref.Size))}, nil
}

// snapshotReader reads the data of a snapshot file. If the file has changed since it was verified,
// the reader returns a DamageError instead of the last bytes.
type snapshotReader struct {
	io.Closer
	ref  raft.SnapshotRef
	path string
	data io.Reader
	read uint64 // the number of bytes so far
	sum  uint32 // their checksum
}

// Read implements io.Reader.
func (r *snapshotReader) Read(b []byte) (int, error) {
	n, err := r.data.Read(b)
	r.read, r.sum = r.read+uint64(n), crc32.Update(r.sum, castagnoli, b[:n])
	if r.read == r.ref.Size || errors.Is(err, io.EOF) {
		if damage := checkSum(r.path, r.ref, r.sum); damage != nil {
			return 0, damage
		}
	}
	return n, err
}
