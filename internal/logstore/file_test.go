package logstore_test

import (
	"errors"
	"io"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

// TestRealDisk writes, locks and opens again on a real file system, with its syncs.
func TestRealDisk(t *testing.T) {
	dir := t.TempDir()
	f, err := logstore.OpenFile(dir, self(), logstore.OS())
	if err != nil {
		t.Fatal(err)
	}
	if !f.Report().Formatted {
		t.Error("a new directory is not said to be formatted")
	}
	_, err = logstore.OpenFile(dir, self(), logstore.OS())
	if want := "store: " + dir + " is in use: its LOCK is held by another process"; err == nil ||
		err.Error() != want {
		t.Errorf("a second open says %v, want %s", err, want)
	}
	at := raft.Mark{}
	for n := range 3 {
		es := storetest.Entries(at, 1, 2, body)
		ws := []raft.Write{{Entries: es, Term: raft.Term(n), Vote: 1, HardState: true}}
		if err := f.Write(ws); err != nil {
			t.Fatal(err)
		}
		at = at.After(es[0]).After(es[1])
	}
	ref := storetest.Ref(at, []byte("six"))
	if err := f.SaveSnapshot(ref, []byte("six")); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	again, err := logstore.OpenFile(dir, self(), logstore.OS())
	if err != nil {
		t.Fatal(err)
	}
	im, err := storetest.Load(again)
	if err != nil || im.Last() != at || im.Term != 2 || im.Vote != 1 || im.Snapshot != ref {
		t.Errorf("%+v, %v", im, err)
	}
	if again.Identity() != f.Identity() || again.Report().Formatted {
		t.Errorf("%v became %v", f.Identity(), again.Identity())
	}
	if err := again.Close(); err != nil {
		t.Fatal(err)
	}
}

// TestNoDirectory asks for a place where none can be.
func TestNoDirectory(t *testing.T) {
	dir := t.TempDir()
	f, err := logstore.OpenFile(dir, self(), logstore.OS())
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close() //nolint:errcheck // nothing was written
	below := filepath.Join(dir, "meta.a", "data")
	if _, err := logstore.OpenFile(below, self(), logstore.OS()); err == nil ||
		!strings.Contains(err.Error(), below) {
		t.Errorf("a directory in a file: %v", err)
	}
}

// TestLargeEntry writes one byte too many.
func TestLargeEntry(t *testing.T) {
	testenv.SkipIfShort(t)
	l := newLab(t)
	big := storetest.Entries(raft.Mark{}, 1, 1, func(int) []byte {
		return make([]byte, logstore.MaxEntry)
	})
	l.do(storetest.Step{Writes: []raft.Write{{Entries: big}}})
	if why := storetest.Same(l.file, l.model); why != "" {
		t.Error(why)
	}
	big = storetest.Entries(l.model.Mark(1), 1, 1, func(int) []byte {
		return make([]byte, logstore.MaxEntry+1)
	})
	if err := l.file.Write([]raft.Write{{Entries: big}}); err == nil {
		t.Error("an entry that is too large was written")
	}
}

// TestGarbage puts noise over files. The store opens or refuses, and does neither panic nor hang.
func TestGarbage(t *testing.T) {
	l := newLab(t)
	l.state(1, 1)
	l.grow(1, 12)
	l.save(5)
	names := l.disk.Names()
	opened, refused := 0, 0
	for seed := range uint64(400) {
		rng := rand.New(rand.NewPCG(seed, 1))
		disk := l.disk.Clone(seed)
		for range 1 + rng.IntN(3) {
			name := names[rng.IntN(len(names))]
			b := disk.Bytes(name)
			if len(b) == 0 {
				continue
			}
			from := rng.IntN(len(b))
			for i := from; i < min(from+rng.IntN(300), len(b)); i++ {
				b[i] = byte(rng.Uint32())
			}
			disk.SetBytes(name, b[:len(b)-rng.IntN(2)*rng.IntN(len(b))])
		}
		look := disk.Clone(seed)
		if err := logstore.Walk(home, look, func(*logstore.Item) error { return nil }); err != nil {
			t.Errorf("seed %d, walking: %v", seed, err)
		}
		_, err := openOn(disk)
		var damage *logstore.DamageError
		switch {
		case err == nil:
			opened++
		case errors.As(err, &damage):
			refused++
		default:
			t.Errorf("seed %d: %v", seed, err)
		}
	}
	if opened == 0 || refused == 0 {
		t.Errorf("%d were opened and %d refused", opened, refused)
	}
}

// TestTogether writes, saves snapshots and reads them at once; the race detector looks on.
func TestTogether(t *testing.T) {
	l := newLab(t)
	l.grow(1, 20)
	ref := l.save(10)
	var all sync.WaitGroup
	at := l.model.Mark(15)
	all.Go(func() {
		if err := l.file.SaveSnapshot(storetest.Ref(at, []byte("15")), []byte("15")); err != nil {
			t.Error(err)
		}
	})
	all.Go(func() {
		for i := range uint64(20) {
			c, err := l.file.Chunk(raft.ChunkRef{Snapshot: ref, Offset: i, Size: 3})
			if err != nil || c.Gone {
				t.Errorf("a chunk: %+v, %v", c, err)
			}
		}
	})
	l.grow(1, 20)
	all.Wait()
	data := []byte("15")
	held := storetest.Ref(at, data)
	l.model.Apply(&storetest.Step{Save: &held, Data: data})
	if why := storetest.Same(l.file, l.model); why != "" {
		t.Error(why)
	}
}

// TestLookingKeepsNobodyOut takes a lock again and again while others ask whether it is held.
func TestLookingKeepsNobodyOut(t *testing.T) {
	path := filepath.Join(t.TempDir(), "LOCK")
	var lookers sync.WaitGroup
	var over atomic.Bool
	take := func(fsys logstore.FS) error {
		lock, err := fsys.Lock(path)
		if err == nil {
			err = lock.Close()
		}
		return err
	}
	if err := take(logstore.OS()); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		lookers.Go(func() {
			for !over.Load() {
				if err := take(logstore.ReadOnly()); err != nil && !errors.Is(err, logstore.ErrHeld) {
					t.Error(err)
				}
			}
		})
	}
	for n := range 2000 {
		if err := take(logstore.OS()); err != nil {
			t.Errorf("the lock is taken for the %d. time: %v", n, err)
			break
		}
	}
	over.Store(true)
	lookers.Wait()
}

// TestOneOfManyHasTheLock lets several take a lock at once: whoever is not first is told so, and so
// is who looks.
func TestOneOfManyHasTheLock(t *testing.T) {
	path := filepath.Join(t.TempDir(), "LOCK")
	for range 200 {
		var all sync.WaitGroup
		locks := make(chan io.Closer, 4)
		for range cap(locks) {
			all.Go(func() {
				lock, err := logstore.OS().Lock(path)
				if err == nil {
					locks <- lock
				} else if !errors.Is(err, logstore.ErrHeld) {
					t.Error(err)
				}
			})
		}
		all.Wait()
		if len(locks) != 1 {
			t.Fatalf("%d have the lock", len(locks))
		}
		if _, err := logstore.ReadOnly().Lock(path); !errors.Is(err, logstore.ErrHeld) {
			t.Errorf("who looks is told %v", err)
		}
		if err := (<-locks).Close(); err != nil {
			t.Fatal(err)
		}
	}
}
