package saveddisks

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

// file is what was read of one.
type file struct {
	generation uint64 // 0 if there is none: not even its first record was written
	disks      []sim.Disk
	cut        bool // something behind that cannot be read
}

// read reads a file up to the first record that is not whole. The error says that it holds disks
// that cannot be read at all.
func read(b []byte) (f file, err error) {
	body, b, ok := next(b)
	if !ok {
		if body != nil {
			return f, fmt.Errorf("its first record is damaged")
		}
		return f, nil
	}
	if len(body) == 0 || body[0] != form {
		return f, fmt.Errorf("another version of this page has written it")
	}
	r := reader{b: body[1:]}
	generation := r.number()
	f.disks = r.changes(nil)
	for r.err == nil && len(b) > 0 {
		if body, b, ok = next(b); !ok {
			f.cut = true
			break
		}
		r.b = body
		f.disks = r.changes(f.disks)
	}
	f.generation = generation
	return f, r.err
}

// next takes the first record: what it holds, damaged or not, and nothing if it is not all there.
func next(b []byte) (body, rest []byte, ok bool) {
	if len(b) < 8 {
		return nil, nil, false
	}
	n := uint64(binary.LittleEndian.Uint32(b))
	if n > uint64(len(b)-8) {
		return nil, nil, false
	}
	body, rest = b[8:8+n], b[8+n:]
	return body, rest, crc32.Checksum(body, castagnoli) == binary.LittleEndian.Uint32(b[4:])
}

// reader reads a record. The first error stays; everything behind it is zero.
type reader struct {
	b   []byte
	err error
}

func (r *reader) fail() {
	if r.err == nil {
		r.err, r.b = fmt.Errorf("a record of it makes no sense"), nil
	}
}

func (r *reader) number() uint64 {
	v, n := binary.Uvarint(r.b)
	if n <= 0 {
		r.fail()
		return 0
	}
	r.b = r.b[n:]
	return v
}

func (r *reader) take(n uint64) []byte {
	if n > uint64(len(r.b)) {
		r.fail()
		return nil
	}
	b := r.b[:n:n]
	r.b = r.b[n:]
	return b
}

func (r *reader) bytes() []byte { return r.take(r.number()) }

func (r *reader) byte() byte {
	if b := r.take(1); b != nil {
		return b[0]
	}
	return 0
}

func (r *reader) mark() raft.Mark {
	m := raft.Mark{Index: raft.Index(r.number()), Term: raft.Term(r.number()), Pos: r.number()}
	if b := r.take(8); b != nil {
		m.Digest = raft.Digest(binary.LittleEndian.Uint64(b))
	}
	return m
}

// changes does to disks what a record says. Disks are added one behind the other.
func (r *reader) changes(disks []sim.Disk) []sim.Disk {
	for len(r.b) > 0 {
		i := r.number()
		if i > uint64(len(disks)) {
			r.fail()
			break
		}
		if i == uint64(len(disks)) {
			disks = append(disks, sim.Disk{})
		}
		r.disk(&disks[i])
	}
	return disks
}

func (r *reader) disk(d *sim.Disk) {
	flags, im := r.byte(), &d.Image
	if flags >= flagsEnd {
		r.fail()
	}
	im.Doubtful, d.Owed = flags&isDoubtful != 0, flags&isOwed != 0
	d.Boot = uint32(r.number())
	im.Term, im.Vote = raft.Term(r.number()), raft.NodeID(r.number())
	d.Heir, d.Gone = raft.NodeID(r.number()), string(r.bytes())
	if flags&hasLog != 0 {
		r.log(im)
	}
	if flags&hasSnapshot != 0 {
		im.Snapshot = raft.SnapshotRef{Mark: r.mark(), CRC: uint32(r.number()),
			Config: raft.Packed(r.bytes())}
		d.Snapshot = r.bytes()
		im.Snapshot.Size = uint64(len(d.Snapshot))
	}
}

func (r *reader) log(im *raft.Image) {
	base, keep := r.mark(), raft.Index(r.number())
	was := im.Base.Index
	if keep < base.Index || keep > base.Index && (base.Index < was ||
		keep-was > raft.Index(len(im.Entries))) {
		r.fail()
		return
	}
	var entries []raft.Entry
	if keep > base.Index {
		entries = im.Entries[base.Index-was : keep-was]
	}
	end := raft.Mark{Index: base.Index, Pos: base.Pos}
	if n := len(entries); n > 0 {
		end.Index, end.Pos = entries[n-1].Index, entries[n-1].Pos+uint64(len(entries[n-1].Data))
	}
	for n := r.number(); n > 0 && r.err == nil; n-- {
		e := raft.Entry{Index: end.Index + 1, Term: raft.Term(r.number()),
			Kind: raft.EntryKind(r.byte()), Pos: end.Pos}
		e.Data = r.bytes()
		entries = append(entries, e)
		end.Index, end.Pos = e.Index, e.Pos+uint64(len(e.Data))
	}
	im.Base, im.Entries = base, entries
}
