package logstore

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/raftarium/raftarium/internal/logstore/logwatch"
	"github.com/raftarium/raftarium/internal/system/chanlock"
	"github.com/raftarium/raftarium/raft"
)

// A snapshot is a file of its own: a header, the machine's bytes, and the configuration as of its
// last entry. It is written aside, synced, and renamed.
const (
	snapshotMagic = "RFTSNAP1"
	snapshotHead  = 128
	snapshotEnd   = ".snap"
	asideEnd      = ".tmp"
)

// snapshots are those of one directory.
type snapshots struct {
	fs  FS
	dir string
	id  Identity

	watch *logwatch.Watch // see deleted.go

	mu   sync.Mutex
	list []raft.SnapshotRef // oldest first, all of them good when they were opened or written
	// postponed are the paths of snapshots that no longer count, but were open; see removal.go.
	postponed []string

	verified atomic.Pointer[raft.SnapshotRef] // see openReader

	saving chanlock.Mutex // one own snapshot at a time
	yields atomic.Bool    // the log needs the room that an own snapshot is about to take
	coming []*incoming    // oldest first; the writer's alone
	files  int            // how many incoming ones there were, to name the next

	mayWrite                  func(bytes int64) (may, needsReserve bool) // see File.mayWrite
	localBytes, incomingBytes atomic.Int64                               // see Usage.Partial
}

// path gives the file of a snapshot. The CRC is in its name so that two that should be equal, and
// are not, do not take each other's place before that is durable in the log.
func (s *snapshots) path(ref raft.SnapshotRef) string {
	return filepath.Join(s.dir, fmt.Sprintf("%020d-%020d-%08x%s", ref.Index, ref.Term, ref.CRC,
		snapshotEnd))
}

// encodeSnapshotHead gives a header. own says that it is of this node's machine: such a one counts
// as soon as it is there, while one that came in counts when the log says so.
func encodeSnapshotHead(id Identity, ref raft.SnapshotRef, own bool) []byte {
	b := make([]byte, 0, snapshotHead)
	b = append(b, snapshotMagic...)
	b = le.AppendUint32(b, format)
	flags := uint32(0)
	if own {
		flags = 1
	}
	b = le.AppendUint32(b, flags)
	b = append(b, id.Data[:]...)
	b = appendMark(b, ref.Mark)
	b = le.AppendUint64(b, ref.Size)
	b = le.AppendUint32(b, ref.CRC)
	b = le.AppendUint32(b, uint32(len(ref.Config)))
	b = le.AppendUint32(b, mask(crc32.Checksum([]byte(ref.Config), castagnoli)))
	b = append(b, make([]byte, snapshotHead-4-len(b))...)
	return le.AppendUint32(b, mask(crc32.Checksum(b, castagnoli)))
}

// maxConfig is the longest configuration that is read, in bytes.
const maxConfig = 1 << 16

// readConfig reads the configuration behind the machine's bytes, as a header says that it is.
func readConfig(f Handle, head []byte, size uint64) (c raft.Packed, why string, err error) {
	n := le.Uint32(head[76:])
	if n > maxConfig || size > maxSnapshot {
		return "", fmt.Sprintf("impossible lengths: %d bytes of configuration after %d bytes of "+
			"data", n, size), nil
	}
	b := make([]byte, n)
	if err := readFull(f, b, snapshotHead+int64(size)); errors.Is(err, io.ErrUnexpectedEOF) {
		return "", "the snapshot is truncated", nil
	} else if err != nil {
		return "", "", err
	}
	if le.Uint32(head[80:]) != mask(crc32.Checksum(b, castagnoli)) {
		return "", "the configuration in the snapshot has a wrong checksum", nil
	}
	return raft.Packed(b), "", nil
}

// readSnapshotHead reads a header. why says what is wrong with it.
func readSnapshotHead(b []byte, id Identity) (ref raft.SnapshotRef, own bool, why string) {
	switch {
	case string(b[:8]) != snapshotMagic:
		return ref, false, fmt.Sprintf("it begins with %q, but a snapshot begins with %q", b[:8],
			snapshotMagic)
	case le.Uint32(b[snapshotHead-4:]) != mask(crc32.Checksum(b[:snapshotHead-4], castagnoli)):
		return ref, false, "the header of the snapshot has a wrong checksum"
	case le.Uint32(b[8:]) != format:
		return ref, false, fmt.Sprintf("the snapshot has format %d, but this version reads "+
			"format %d", le.Uint32(b[8:]),
			format)
	case !bytes.Equal(b[16:32], id.Data[:]):
		return ref, false, "the snapshot belongs to another data directory"
	}
	ref = raft.SnapshotRef{Mark: readMark(b[32:]), Size: le.Uint64(b[64:]), CRC: le.Uint32(b[72:])}
	return ref, le.Uint32(b[12:])&1 == 1, ""
}

// frame writes what stands around a snapshot's bytes, and makes all of it durable.
func (s *snapshots) frame(f Handle, ref raft.SnapshotRef, own bool) error {
	if _, err := f.WriteAt([]byte(ref.Config), snapshotHead+int64(ref.Size)); err != nil {
		return err
	}
	return fill(f, encodeSnapshotHead(s.id, ref, own), 0)
}

// settle gives a complete, synced file its name, for which some file systems need room, too.
func (s *snapshots) settle(aside string, ref raft.SnapshotRef,
	roomy func(func() error) error) error {
	s.cancelRemoval(s.path(ref))
	if err := roomy(func() error { return s.fs.Rename(aside, s.path(ref)) }); err != nil {
		return fmt.Errorf("renaming snapshot %s: %w", s.path(ref), err)
	}
	if err := roomy(func() error { return s.fs.SyncDir(s.dir) }); err != nil {
		return fmt.Errorf("syncing directory %s: %w", s.dir, err)
	}
	return nil
}

// adopt takes a durable snapshot among those that count, and removes the one that is too many.
func (s *snapshots) adopt(ref raft.SnapshotRef) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	retain(s.watch, s.fs, s.path(ref))
	var gone []raft.SnapshotRef
	s.list, gone = keepNewest(s.list, ref)
	return s.remove(gone, ref)
}

// thin removes all snapshots but the newest one, unless that cannot be read.
func (s *snapshots) thin() error {
	refs := s.refs()
	if len(refs) < 2 {
		return nil
	}
	if _, err := s.read(refs[len(refs)-1], 0, 0); err != nil {
		return nil //nolint:nilerr // the older one is there for that
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	k := len(s.list) - 1
	if k < 1 {
		return nil
	}
	gone := s.list[:k]
	s.list = s.list[k:]
	return s.remove(gone, s.list[0])
}

// remove removes the files of snapshots that no longer count, but not that of the newest one.
func (s *snapshots) remove(gone []raft.SnapshotRef, newest raft.SnapshotRef) error {
	for _, g := range gone {
		if g != newest && s.path(g) == s.path(newest) {
			continue // it has been written over
		}
		if err := s.removeFile(s.path(g)); err != nil {
			return err
		}
	}
	return nil
}

// refs gives the snapshots that count, oldest first.
func (s *snapshots) refs() []raft.SnapshotRef {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.list
}

// checkBody says whether the bytes behind a snapshot's header are those that its ref names, with
// more of them behind.
func checkBody(f Handle, path string, ref raft.SnapshotRef, more int) error {
	n, err := f.Size()
	if err != nil {
		return fmt.Errorf("reading the size of %s: %w", path, err)
	}
	n -= int64(more)
	if have := max(n-snapshotHead, 0); uint64(have) != ref.Size {
		return &DamageError{File: path, Offset: n,
			Found: fmt.Sprintf("the file has %d bytes of a snapshot of %d bytes", have, ref.Size)}
	}
	sum, err := eachPiece(f, ref.Size, func([]byte, int64) error { return nil })
	if err != nil {
		return fmt.Errorf("reading %s: %w", path, err)
	}
	return checkSum(path, ref, sum)
}

// checkSum returns a DamageError unless sum is the checksum of a snapshot's data.
func checkSum(path string, ref raft.SnapshotRef, sum uint32) error {
	if sum != ref.CRC {
		return &DamageError{File: path, Offset: snapshotHead,
			Found: fmt.Sprintf("the snapshot has checksum %08x, but %08x was expected", sum,
				ref.CRC)}
	}
	return nil
}

// eachPiece reads a snapshot's bytes piece by piece, and gives their CRC. A piece is valid until
// the next one.
func eachPiece(f Handle, size uint64, take func(b []byte, at int64) error) (sum uint32,
	err error) {
	at, end := int64(snapshotHead), int64(snapshotHead+size)
	for buf := make([]byte, min(size, 256<<10)); at < end; at += int64(len(buf)) {
		buf = buf[:min(int64(len(buf)), end-at)]
		if err := readFull(f, buf, at); err != nil {
			return 0, err
		}
		if err := take(buf, at); err != nil {
			return 0, err
		}
		sum = crc32.Update(sum, castagnoli, buf)
	}
	return sum, nil
}

// open opens a snapshot that counts. It gives ErrGone when it does not.
func (s *snapshots) open(ref raft.SnapshotRef) (Handle, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Contains(s.list, ref) {
		return nil, ErrGone
	}
	f, err := s.openFile(s.path(ref))
	if err != nil {
		return nil, fmt.Errorf("opening snapshot %s: %w", s.path(ref), err)
	}
	return f, nil
}

// read gives a piece of a snapshot. When it is asked for the beginning it checks the whole first,
// so that no follower is sent what will not fit together.
func (s *snapshots) read(ref raft.SnapshotRef, offset, size uint64) (b []byte, err error) {
	f, err := s.open(ref)
	if err != nil {
		return nil, err
	}
	defer func() {
		if e := f.Close(); err == nil && e != nil {
			err = fmt.Errorf("closing %s: %w", s.path(ref), e)
		}
	}()
	if offset == 0 {
		if err := checkBody(f, s.path(ref), ref, len(ref.Config)); err != nil {
			return nil, err
		}
	}
	from := min(offset, ref.Size)
	b = make([]byte, min(size, ref.Size-from))
	if err := readFull(f, b, snapshotHead+int64(from)); err != nil {
		return nil, fmt.Errorf("reading %s: %w", s.path(ref), err)
	}
	return b, nil
}

// found is a snapshot file that was read at the start.
type found struct {
	ref  raft.SnapshotRef
	own  bool
	path string
}

// scan reads the headers in the directory, newest first, and gives what was left aside, too.
// A file that is no good is named in the report and left alone.
func (s *snapshots) scan(rep *Report) (good []found, aside []string, err error) {
	names, err := s.fs.List(s.dir)
	if err != nil {
		return nil, nil, fmt.Errorf("listing %s: %w", s.dir, err)
	}
	for _, name := range slices.Backward(names) {
		path := filepath.Join(s.dir, name)
		switch {
		case strings.HasSuffix(name, asideEnd):
			aside = append(aside, path)
		case strings.HasSuffix(name, snapshotEnd):
			f, err := s.inspect(path)
			var bad *DamageError
			switch {
			case errors.As(err, &bad):
				rep.Spoilt = true
				rep.note("%v; it is not used", bad)
			case err != nil:
				return nil, nil, err
			default:
				good = append(good, f)
			}
		}
	}
	return good, aside, nil
}

// inspect reads one file wholly.
func (s *snapshots) inspect(path string) (found, error) {
	f, err := s.fs.Open(path)
	if err != nil {
		return found{}, fmt.Errorf("opening %s: %w", path, err)
	}
	defer f.Close() //nolint:errcheck // it was only read
	n, err := f.Size()
	if err != nil {
		return found{}, fmt.Errorf("reading the size of %s: %w", path, err)
	}
	if n < snapshotHead {
		return found{}, &DamageError{File: path,
			Found: fmt.Sprintf("the file has %d bytes, too few for a snapshot", n)}
	}
	head := make([]byte, snapshotHead)
	if err := readFull(f, head, 0); err != nil {
		return found{}, fmt.Errorf("reading %s: %w", path, err)
	}
	ref, own, why := readSnapshotHead(head, s.id)
	if why != "" {
		return found{}, &DamageError{File: path, Found: why}
	}
	if ref.Config, why, err = readConfig(f, head, ref.Size); err != nil {
		return found{}, fmt.Errorf("reading %s: %w", path, err)
	}
	if why != "" {
		return found{}, &DamageError{File: path, Found: why}
	}
	if s.path(ref) != path {
		return found{}, &DamageError{File: path, Found: "the snapshot of " + s.path(ref)}
	}
	return found{ref: ref, own: own, path: path}, checkBody(f, path, ref, len(ref.Config))
}
