package backup

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
)

var rewrite = flag.Bool("rewrite", false, "write the sample anew; released ones must stay readable")

// memorySink is a Sink that stores one group in memory.
type memorySink struct {
	header  Header
	state   []byte
	entries []raft.Entry
}

func (k *memorySink) Begin(h *Header) error    { k.header = *h; return nil }
func (k *memorySink) State(piece []byte) error { k.state = append(k.state, piece...); return nil }
func (k *memorySink) Entries(es []raft.Entry) error {
	for _, e := range es {
		e.Data = bytes.Clone(e.Data)
		k.entries = append(k.entries, e)
	}
	return nil
}

// example returns a group with a snapshot and log entries of every kind.
func example() *memorySink {
	k := &memorySink{state: []byte("the state of a machine")}
	at := raft.Mark{Index: 7, Term: 2, Pos: 100, Digest: 1 << 63}
	k.header = HeaderOf(at, 11)
	k.header.Cluster = uuid.MustParse("5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a11")
	k.header.Machine, k.header.Build = "ledger", "sample"
	k.header.Time = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for i, data := range []string{"", "body", "\x03\x01\x02\x03", "\x00\xff"} {
		e := raft.Entry{Index: at.Index + 1, Term: 3, Pos: at.Pos, Data: []byte(data),
			Kind: [...]raft.EntryKind{raft.EntryNoop, raft.EntryCommand, raft.EntryConfig,
				raft.EntryCommand}[i]}
		k.entries = append(k.entries, e)
		at = raft.Mark{Index: e.Index, Term: e.Term, Pos: e.Pos + uint64(len(data))}
	}
	return k
}

func (k *memorySink) bytes(t *testing.T) []byte {
	t.Helper()
	var b bytes.Buffer
	w := NewWriter(&b)
	if err := errors.Join(w.Begin(&k.header), w.State(k.state), w.Entries(k.entries),
		w.End()); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// TestABackupComesBack round-trips a backup. It also reads the format 1 sample in testdata, which
// all future versions must support.
func TestABackupComesBack(t *testing.T) {
	want, sample := example(), filepath.Join("testdata", "format1.backup")
	b := want.bytes(t)
	if *rewrite {
		if err := os.WriteFile(sample, b, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	released, err := os.ReadFile(sample)
	if err != nil {
		t.Fatal(err)
	}
	for name, b := range map[string][]byte{"now": b, "sample": released} {
		got := &memorySink{}
		if err := Read(bytes.NewReader(b), got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %v\n%+v\n%+v", name, err, got, want)
		}
	}
}

// TestNoPartAndNoChangeIsTaken checks that Read rejects a backup that is truncated or corrupted at
// any byte.
func TestNoPartAndNoChangeIsTaken(t *testing.T) {
	b := example().bytes(t)
	refused := func(b []byte, what, says string) {
		t.Helper()
		var damage *DamageError
		if err := Read(bytes.NewReader(b), &memorySink{}); !errors.As(err, &damage) ||
			!strings.Contains(err.Error(), says) {
			t.Errorf("%s: %v", what, err)
		}
	}
	refused(nil, "nothing", "it is empty")
	for n := 1; n < len(b); n++ {
		refused(b[:n], fmt.Sprintf("the first %d bytes", n), "cut short")
	}
	for i := range b {
		changed := bytes.Clone(b)
		changed[i] ^= 0x10
		refused(changed, fmt.Sprintf("byte %d is another one", i), "")
	}
	refused(append(bytes.Clone(b), 0), "a longer one", "1 bytes follow after its end")
	refused([]byte("colour: blue\n"), "a text", "not a backup of Raftarium")
	refused([]byte("RFTBACK3 and more"), "a later format", "later one")

	var failed bytes.Buffer
	w := NewWriter(&failed)
	k := example()
	if err := errors.Join(w.Begin(&k.header), w.Fail("the disk broke")); err != nil {
		t.Fatal(err)
	}
	refused(failed.Bytes(), "one that failed", "it is not complete: the disk broke")
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(magicOne))
	f.Add([]byte(magicMany))
	f.Fuzz(func(_ *testing.T, b []byte) {
		_ = Read(bytes.NewReader(b), &memorySink{}) // must neither panic nor hang
	})
}
