package logstore_test

import (
	"hash/crc32"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

// commands makes entries as clients do: all of one kind and size.
func commands(behind raft.Mark, n, size int) []raft.Entry {
	var es []raft.Entry
	for range n {
		e := raft.Entry{Index: behind.Index + 1, Term: 1, Pos: behind.Pos, Data: make([]byte, size)}
		es, behind = append(es, e), behind.After(e)
	}
	return es
}

// TestOverhead holds what an entry costs on the disk beside its body: 32 bytes with 64 a batch, 128
// alone; whether the batch is one write or many makes no difference.
func TestOverhead(t *testing.T) {
	testenv.WithoutRace(t)
	for _, c := range []struct{ writes, entries, most int }{{1, 1, 128}, {1, 64, 32}, {64, 1, 32}} {
		for size := range 300 {
			l := newLab(t)
			l.do(storetest.Step{Writes: []raft.Write{{Entries: commands(raft.Mark{}, 1, 0)}}})
			seg := l.files(".seg")[0]
			before := len(l.disk.Bytes(seg))
			var ws []raft.Write
			es := commands(l.model.Mark(1), c.writes*c.entries, size)
			for ; len(es) > 0; es = es[c.entries:] {
				ws = append(ws, raft.Write{Entries: es[:c.entries]})
			}
			l.do(storetest.Step{Writes: ws})
			n := c.writes * c.entries
			if cost := len(l.disk.Bytes(seg)) - before - n*size; cost > n*c.most {
				t.Fatalf("%d entries of %d bytes in one batch cost %d bytes more", n, size, cost)
			}
		}
	}
}

// TestFormatIsFrozen writes what it always writes. If other bytes come out, directories of before
// can no longer be read: the format needs another number, and doc.go another text.
func TestFormatIsFrozen(t *testing.T) {
	disk := crashfs.New(1)
	id := self()
	id.Data = [16]byte{7}
	f, err := logstore.OpenFileWith(home, id, disk, logstore.FileOptions{Ahead: 100})
	if err != nil {
		t.Fatal(err)
	}
	m := &storetest.Model{}
	l := &lab{TB: t, disk: disk, file: f, model: m}
	l.state(1, 2)
	l.do(storetest.Step{Writes: []raft.Write{{Entries: storetest.Entries(raft.Mark{}, 1, 9, body)}}})
	l.do(storetest.Step{Writes: []raft.Write{{TruncateFrom: 8}}})
	l.save(4)
	l.compact(3)
	sum := uint32(0)
	for _, name := range disk.Names() {
		sum = crc32.Update(sum, crc32.IEEETable, []byte(name))
		sum = crc32.Update(sum, crc32.IEEETable, disk.Bytes(name))
	}
	if want := uint32(0xb22401b0); sum != want {
		t.Errorf("the files have CRC %#08x, and had %#08x", sum, want)
	}
}

// TestOtherFormat opens directories that this version cannot read.
func TestOtherFormat(t *testing.T) {
	for format, want := range map[byte]string{
		1: home + " has format 1, which was never released; this version reads format 2",
		3: home + " has format 3, written by a newer version of this program; this version " +
			"reads format 2",
	} {
		l := newLab(t)
		for _, name := range l.files("meta.") {
			l.disk.SetBytes(name, logstore.Reformat(l.disk.Bytes(name), format))
		}
		before := l.disk.Names()
		_, err := openOn(l.disk.Clone(1))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
		if len(l.disk.Names()) != len(before) {
			t.Errorf("files were made: %q", l.disk.Names())
		}
	}
}
