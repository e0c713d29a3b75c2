package logstore

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// A segment is a file of the log: a header, then batches. Its name is its first index and its id,
// of which each is greater than those before.
const (
	segmentMagic = "RFTSEG01"
	segmentHead  = 192
	segmentEnd   = ".seg"
)

// filler stands behind the last batch, where none was written yet: as the file is that long
// already, a sync need not write its length. It is not zero, for lost sectors read as that.
const filler = 0xa5

// fewChanged is how many bytes of filler may have changed without a batch having been there: the
// head of a record alone has more that are no filler.
const fewChanged = 7

// header is the beginning of a segment. It says all that is needed to go on without the segments
// before it.
type header struct {
	id      uint64
	prev    uint64 // the segment before; 0 for none
	prevLen int64  // where its last valid batch ends; what stands behind is dead
	anew    bool   // the log begins anew at mark; those before are not needed
	seq     uint64 // of the last batch before
	state   hardState
	at      raft.Mark // the last mark of the log here
	base    raft.Mark // the log's base here
	ahead   int64     // how far it is filled behind small batches; 0 for not at all, or not known
	full    int64     // how long it is when the next one is begun
}

// segment is one that the log holds.
type segment struct {
	header
	path string
	live raft.Index // the last index that still stands in it; 0 for none
}

// segmentName gives the name of a segment's file.
func segmentName(h *header) string {
	return fmt.Sprintf("%020d-%016x%s", h.at.Index+1, h.id, segmentEnd)
}

// segmentID gives the id in a file's name.
func segmentID(name string) (uint64, bool) {
	stem, ok := strings.CutSuffix(name, segmentEnd)
	if !ok || len(stem) != 20+1+16 || stem[20] != '-' {
		return 0, false
	}
	id, err := strconv.ParseUint(stem[21:], 16, 64)
	return id, err == nil && id > 0
}

// encode gives the header's bytes.
func (h *header) encode(id Identity) []byte {
	b := make([]byte, 0, segmentHead)
	b = append(b, segmentMagic...)
	b = le.AppendUint32(b, format)
	flags := uint32(0)
	if h.anew {
		flags = 1
	}
	b = le.AppendUint32(b, flags)
	b = append(b, id.Data[:]...)
	b = le.AppendUint64(b, h.id)
	b = le.AppendUint64(b, h.prev)
	b = le.AppendUint64(b, uint64(h.prevLen))
	b = le.AppendUint64(b, h.seq)
	b = appendState(b, h.state)
	b = appendMark(b, h.at)
	b = appendMark(b, h.base)
	b = le.AppendUint32(b, uint32(h.ahead))
	b = le.AppendUint32(b, uint32(h.full))
	b = append(b, make([]byte, segmentHead-4-len(b))...)
	return le.AppendUint32(b, mask(crc32.Checksum(b, castagnoli)))
}

// readHeader reads a segment's header. why says what is wrong with it.
func readHeader(b []byte, id Identity, segment uint64) (h header, why string) {
	switch {
	case len(b) < segmentHead:
		return h, fmt.Sprintf("the file has %d bytes, too few for the header of a segment", len(b))
	case string(b[:8]) != segmentMagic:
		return h, fmt.Sprintf("it begins with %q, but a segment begins with %q", b[:8],
			segmentMagic)
	case le.Uint32(b[segmentHead-4:]) != mask(crc32.Checksum(b[:segmentHead-4], castagnoli)):
		return h, "the header of the segment has a wrong checksum"
	case le.Uint32(b[8:]) != format:
		return h, fmt.Sprintf("the segment has format %d, but this version reads format %d",
			le.Uint32(b[8:]), format)
	case !bytes.Equal(b[16:32], id.Data[:]):
		return h, "the segment belongs to another data directory"
	case le.Uint64(b[32:]) != segment:
		return h, fmt.Sprintf("the header belongs to segment %x", le.Uint64(b[32:]))
	case le.Uint64(b[48:]) > maxFile:
		return h, fmt.Sprintf("the header has an impossible length of the segment before: %d bytes",
			le.Uint64(b[48:]))
	}
	return header{id: segment, anew: le.Uint32(b[12:])&1 == 1, prev: le.Uint64(b[40:]),
		prevLen: int64(le.Uint64(b[48:])), seq: le.Uint64(b[56:]),
		state: readState(b[64:]), at: readMark(b[80:]), base: readMark(b[112:]),
		ahead: int64(le.Uint32(b[144:])), full: int64(le.Uint32(b[148:]))}, ""
}

// createSegment makes a segment whose header is durable, with filler behind it, and its name too.
func createSegment(fs FS, dir string, h *header, id Identity) (Handle, *segment, error) {
	path := filepath.Join(dir, segmentName(h))
	f, err := fs.Create(path)
	if err != nil {
		return nil, nil, fmt.Errorf("creating segment %s: %w", path, err)
	}
	b := append(h.encode(id), bytes.Repeat([]byte{filler}, int(h.ahead))...)
	if err := fill(f, b, 0); err != nil {
		_ = f.Close() // the first error is the one to tell
		return nil, nil, fmt.Errorf("writing the header of segment %s: %w", path, err)
	}
	if err := fs.SyncDir(dir); err != nil {
		_ = f.Close() // the first error is the one to tell
		return nil, nil, fmt.Errorf("syncing directory %s: %w", dir, err)
	}
	return f, &segment{header: *h, path: path}, nil
}

// fill writes a part of a file and syncs the file.
func fill(f Handle, b []byte, at int64) error {
	if _, err := f.WriteAt(b, at); err != nil {
		return err
	}
	return f.Sync()
}
