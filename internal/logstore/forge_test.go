package logstore

import (
	"hash/crc32"

	"github.com/raftarium/raftarium/raft"
)

// Forged is a record for ForgeBatch: its kind as the file says it, its flags and its payload.
type Forged struct {
	Kind, Flags byte
	Payload     []byte
}

// ForgeBatch makes a batch for where the log goes on that has all its checks right, whatever the
// records in it say: what a fuzzer cannot find by itself.
func (f *File) ForgeBatch(last raft.Index, rs []Forged) []byte {
	f.mu.Lock()
	defer f.mu.Unlock()
	var b batch
	segment := f.segs[len(f.segs)-1].id
	b.begin(seedOf(f.id, segment), segment, f.end, f.chain)
	for _, r := range rs {
		at := b.open(r.Kind, r.Flags)
		b.buf = append(b.buf, r.Payload...)
		b.seal(at, b.bodies(at))
	}
	b.end(f.seq+1, last)
	return b.buf
}

// bodies puts the right CRCs into the rows of a forged entries record, as far as they name bodies
// that are there, and gives where the bodies begin.
func (b *batch) bodies(at int) int {
	r := record{kind: b.buf[at+4], payload: b.buf[at+recordHead:]}
	end := r.checked()
	if r.kind != recordEntries || end < 0 {
		return len(b.buf)
	}
	rest := r.payload[end:]
	for row := r.payload[runHead:end]; len(row) > 0; row = row[runRow:] {
		n := min(int(le.Uint32(row)), len(rest))
		le.PutUint32(row[4:], bodyCheck(rest[:n], b.seed))
		rest = rest[n:]
	}
	return at + recordHead + end
}

// Newest tells where the log goes on: its file and the place in it.
func (f *File) Newest() (path string, place int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	s := f.segs[len(f.segs)-1]
	return s.path, f.end
}

// Reformat gives an identity the number of another format.
func Reformat(b []byte, format byte) []byte {
	b[8] = format
	le.PutUint32(b[metaUsed-4:], mask(crc32.Checksum(b[:metaUsed-4], castagnoli)))
	return b
}

// ForgeSnapshot gives the name of an own snapshot's file, and what stands in it before and behind
// the machine's bytes.
func (f *File) ForgeSnapshot(ref raft.SnapshotRef) (path string, head, end []byte) {
	return f.snaps.path(ref), encodeSnapshotHead(f.id, ref, true), []byte(ref.Config)
}
