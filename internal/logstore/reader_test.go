package logstore_test

import (
	"encoding/binary"
	"hash/crc32"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

// stranger reads a segment by what doc.go says, and by nothing else.
type stranger struct {
	testing.TB
	prefix  []byte // of all that a CRC in a batch is taken of
	heads   []byte // of all records but for batch ends
	term    uint64
	vote    uint64
	entries []raft.Entry
}

var little = binary.LittleEndian

// stored gives what is stored of the CRC of some bytes.
func stored(parts ...[]byte) uint32 {
	sum := uint32(0)
	for _, p := range parts {
		sum = crc32.Update(sum, crc32.MakeTable(crc32.Castagnoli), p)
	}
	return (sum>>15 | sum<<17) + 0xa282ead8
}

// same holds a stored CRC against the bytes that it is of.
func (s *stranger) same(what string, have uint32, parts ...[]byte) {
	s.Helper()
	if want := stored(parts...); have != want {
		s.Fatalf("the CRC of %s is %08x, want %08x", what, have, want)
	}
}

func (s *stranger) read(b []byte) {
	s.same("the header", little.Uint32(b[188:]), b[:188])
	s.prefix = append(append(s.prefix, b[16:32]...), b[32:40]...)
	segment := b[32:36]
	batch := 0
	for b = b[192:]; len(b) > 0 && b[0] != 0xa5; {
		size, kind := int(little.Uint32(b)), b[4]
		end := 16 + size
		if kind == 1 {
			end = 16 + 28 + 8*int(little.Uint32(b[16+24:]))
		}
		s.same("a record", little.Uint32(b[8:]), s.prefix, b[:8], b[12:end])
		check := stored(s.prefix, b[:6], b[12:16])
		if string(b[12:16]) != string(segment) || little.Uint16(b[6:]) != uint16(check>>8) {
			s.Fatalf("the head % x", b[:16])
		}
		p := b[16 : 16+size]
		switch kind {
		case 1:
			s.run(p, b[5])
		case 2:
			s.term, s.vote = little.Uint64(p), little.Uint64(p[8:])
		case 3:
			s.entries = s.entries[:little.Uint64(p)]
		case 7:
			s.same("all heads", little.Uint32(p[24:]), s.prefix, s.heads)
			if int(little.Uint32(p[16:])) != batch || int(little.Uint64(p[8:])) != len(s.entries) {
				s.Fatalf("the batch end % x behind %d bytes and %d entries", p, batch, len(s.entries))
			}
			batch = 0
		}
		all := 16 + (size+7)/8*8
		if kind != 7 {
			s.heads = append(s.heads, b[:16]...)
			batch += all
		}
		b = b[all:]
	}
}

// run reads an entries record.
func (s *stranger) run(p []byte, kind byte) {
	count := int(little.Uint32(p[24:]))
	e := raft.Entry{Index: raft.Index(little.Uint64(p)), Term: raft.Term(little.Uint64(p[8:])),
		Kind: raft.EntryKind(kind), Pos: little.Uint64(p[16:])}
	bodies := p[28+8*count:]
	for i := range count {
		n := little.Uint32(p[28+8*i:])
		e.Data = bodies[:n]
		s.same("a body", little.Uint32(p[28+8*i+4:]), s.prefix, e.Data)
		s.entries, bodies = append(s.entries, e), bodies[n:]
		e.Index, e.Pos = e.Index+1, e.Pos+uint64(n)
	}
}

// TestAnotherProgramCanReadIt reads a log as its documentation says.
func TestAnotherProgramCanReadIt(t *testing.T) {
	disk := crashfs.New(1)
	f, err := logstore.OpenFile(home, self(), disk)
	if err != nil {
		t.Fatal(err)
	}
	l := &lab{TB: t, disk: disk, file: f, model: &storetest.Model{}}
	l.grow(1, 3)
	l.state(2, 3)
	l.do(storetest.Step{Writes: []raft.Write{{TruncateFrom: 3,
		Entries: storetest.Entries(l.model.Mark(2), 2, 9, body)}}})
	l.do(storetest.Step{Writes: []raft.Write{{Entries: commands(l.model.Mark(11), 20, 33)}}})
	s := &stranger{TB: t}
	s.read(disk.Bytes(l.files(".seg")[0]))
	im := raft.Image{Term: raft.Term(s.term), Vote: raft.NodeID(s.vote), Entries: s.entries}
	if why := storetest.Differ(l.model.Image(), im); why != "" {
		t.Error(why)
	}
}
