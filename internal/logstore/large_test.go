package logstore_test

import (
	"hash/crc32"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/store/storetest"
)

// sparse is a disk whose snapshots have so many zeros behind their headers that nobody keeps.
type sparse struct {
	logstore.FS
	zeros int64
}

type sparseFile struct {
	logstore.Handle
	zeros int64
}

func (s sparse) Open(name string) (logstore.Handle, error) {
	f, err := s.FS.Open(name)
	if err != nil || !strings.HasSuffix(name, ".snap") {
		return f, err
	}
	return sparseFile{f, s.zeros}, nil
}

func (s sparseFile) Size() (int64, error) {
	n, err := s.Handle.Size()
	return n + s.zeros, err
}

func (s sparseFile) ReadAt(b []byte, at int64) (int, error) {
	const head = 128
	switch {
	case at < head:
		return s.Handle.ReadAt(b, at)
	case at >= head+s.zeros:
		return s.Handle.ReadAt(b, at-s.zeros)
	}
	clear(b)
	return len(b), nil
}

// TestLargeSnapshot starts on a snapshot that is larger than any segment.
func TestLargeSnapshot(t *testing.T) {
	const size = 1<<30 + 7
	l := newLab(t)
	l.grow(1, 3)
	ref := storetest.Ref(l.model.Mark(2), nil)
	ref.Size = size
	for left, piece := size, make([]byte, 1<<20); left > 0; left -= len(piece) {
		piece = piece[:min(left, len(piece))]
		ref.CRC = crc32.Update(ref.CRC, crc32.MakeTable(crc32.Castagnoli), piece)
	}
	path, head, end := l.file.ForgeSnapshot(ref)
	l.disk = l.disk.Restart(crashfs.KeepNone)
	l.disk.SetBytes(path, slices.Concat(head, end))
	f, err := logstore.OpenFile(home, self(), sparse{l.disk, size})
	if err != nil {
		t.Fatal(err)
	}
	if im, err := f.Load(); err != nil || im.Snapshot != ref {
		t.Errorf("the snapshot is %+v, %v, %q", im.Snapshot, err, f.Report().Notes)
	}
}
