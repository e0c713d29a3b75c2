package saveddisks

import (
	"encoding/binary"
	"hash/crc32"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

// form is the first byte of a file's first record.
const form = 1

// What stands in the flags of a change.
const (
	isDoubtful = 1 << iota
	isOwed
	hasLog
	hasSnapshot
	flagsEnd
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// record frames what body appends.
func record(body func(b []byte) []byte) []byte {
	b := body(make([]byte, 8, 512))
	binary.LittleEndian.PutUint32(b, uint32(len(b)-8))
	binary.LittleEndian.PutUint32(b[4:], crc32.Checksum(b[8:], castagnoli))
	return b
}

// whole is a file's first record.
func whole(generation uint64, disks []sim.Disk) []byte {
	return record(func(b []byte) []byte {
		b = binary.AppendUvarint(append(b, form), generation)
		return appendChanges(b, nil, disks)
	})
}

// changes is the record of what is otherwise than before; nil if nothing is. Both are of one run,
// so that an index and a term name one entry.
func changes(was, is []sim.Disk) []byte {
	b := record(func(b []byte) []byte { return appendChanges(b, was, is) })
	if len(b) == 8 {
		return nil
	}
	return b
}

func appendChanges(b []byte, was, is []sim.Disk) []byte {
	for i := range is {
		old := &sim.Disk{}
		if i < len(was) {
			old = &was[i]
		}
		if i >= len(was) || differs(old, &is[i]) {
			b = appendDisk(binary.AppendUvarint(b, uint64(i)), old, &is[i])
		}
	}
	return b
}

func differs(a, b *sim.Disk) bool {
	return a.Boot != b.Boot || a.Gone != b.Gone || a.Heir != b.Heir || a.Owed != b.Owed ||
		a.Image.Term != b.Image.Term || a.Image.Vote != b.Image.Vote ||
		a.Image.Doubtful != b.Image.Doubtful || a.Image.Snapshot != b.Image.Snapshot ||
		logDiffers(&a.Image, &b.Image)
}

func logDiffers(a, b *raft.Image) bool {
	n := len(a.Entries)
	return a.Base != b.Base || n != len(b.Entries) ||
		n > 0 && a.Entries[n-1].Term != b.Entries[n-1].Term
}

// appendDisk writes a disk as what has changed on it.
func appendDisk(b []byte, old, d *sim.Disk) []byte {
	im := &d.Image
	flags := byte(0)
	for i, is := range [...]bool{im.Doubtful, d.Owed, logDiffers(&old.Image, im),
		old.Image.Snapshot != im.Snapshot} {
		if is {
			flags |= 1 << i
		}
	}
	b = append(b, flags)
	for _, n := range [...]uint64{uint64(d.Boot), uint64(im.Term), uint64(im.Vote),
		uint64(d.Heir)} {
		b = binary.AppendUvarint(b, n)
	}
	b = appendBytes(b, d.Gone)
	if flags&hasLog != 0 {
		b = appendLog(b, &old.Image, im)
	}
	if flags&hasSnapshot != 0 {
		b = appendMark(b, im.Snapshot.Mark)
		b = binary.AppendUvarint(b, uint64(im.Snapshot.CRC))
		b = appendBytes(appendBytes(b, im.Snapshot.Config), d.Snapshot)
	}
	return b
}

// appendLog writes where the log begins, up to where it is as it was, and the entries behind that.
func appendLog(b []byte, old, im *raft.Image) []byte {
	keep := agree(old, im)
	fresh := im.Entries[keep-im.Base.Index:]
	b = binary.AppendUvarint(appendMark(b, im.Base), uint64(keep))
	b = binary.AppendUvarint(b, uint64(len(fresh)))
	for i := range fresh {
		e := &fresh[i]
		b = append(binary.AppendUvarint(b, uint64(e.Term)), byte(e.Kind))
		b = appendBytes(b, e.Data)
	}
	return b
}

// agree gives the last index up to which two logs of one run are equal; the new one's base if there
// is none behind that.
func agree(old, im *raft.Image) raft.Index {
	i := min(old.Base.Index+raft.Index(len(old.Entries)), im.Base.Index+raft.Index(len(im.Entries)))
	for i > max(old.Base.Index, im.Base.Index) &&
		old.Entries[i-old.Base.Index-1].Term != im.Entries[i-im.Base.Index-1].Term {
		i--
	}
	if i <= old.Base.Index {
		return im.Base.Index
	}
	return max(i, im.Base.Index)
}

func appendMark(b []byte, m raft.Mark) []byte {
	for _, n := range [...]uint64{uint64(m.Index), uint64(m.Term), m.Pos} {
		b = binary.AppendUvarint(b, n)
	}
	return binary.LittleEndian.AppendUint64(b, uint64(m.Digest))
}

func appendBytes[T ~string | ~[]byte](b []byte, s T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}
