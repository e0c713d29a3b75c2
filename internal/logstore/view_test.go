package logstore_test

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

// allocated gives how many bytes are allocated while something is done. Nothing else runs.
func allocated(do func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	do()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

// TestAReadNeedsNoMoreThanItGives however long the log is, and however large the batch in which the
// entries were written.
func TestAReadNeedsNoMoreThanItGives(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.WithoutRace(t)
	dir, at := t.TempDir(), raft.Mark{}
	f, err := logstore.OpenFile(dir, self(), unsynced{logstore.OS()})
	if err != nil {
		t.Fatal(err)
	}
	const size, each, batches = 8 << 10, 2048, 4 // 64 MiB
	for range batches {
		es := commands(at, each, size)
		if err := f.Write([]raft.Write{{Entries: es}}); err != nil {
			t.Fatal(err)
		}
		for _, e := range es {
			at = at.After(e)
		}
	}
	load := allocated(func() {
		if im, err := f.Load(); err != nil || im.Last() != at {
			t.Fatalf("the log ends in %+v, %v, want %+v", im.Last(), err, at)
		}
	})
	if n := load / uint64(at.Index); n > 100 {
		t.Errorf("%d bytes an entry were allocated to load the log without its bodies", n)
	}
	read := func() {
		for i := raft.Index(1); i <= at.Index; i += 500 {
			es, err := f.Entries(i, i+20, 4*size)
			if err != nil || len(es) != 4 && i+4 < at.Index {
				t.Fatalf("%d entries from %d, %v", len(es), i, err)
			}
			if got, err := f.Find(es[0].Pos + size/2); got != i || err != nil {
				t.Fatalf("the middle of entry %d is in %d, %v", i, got, err)
			}
		}
	}
	read()
	reads := uint64(at.Index/500 + 1)
	if n := allocated(read) / reads; n > 4*size+2<<10 {
		t.Errorf("%d bytes were allocated to read %d", n, 4*size)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
}

// TestRotIsFoundByReads flips each bit of bodies in an open store. What was read before was good.
func TestRotIsFoundByReads(t *testing.T) {
	l := newLab(t)
	l.grow(1, 9)
	var bodies []logstore.Item
	err := logstore.Walk(home, l.disk, func(it *logstore.Item) error {
		if it.What == "entry" {
			bodies = append(bodies, *it)
		}
		return nil
	})
	if err != nil || len(bodies) != 9 {
		t.Fatal(len(bodies), err)
	}
	for _, b := range bodies {
		for bit := range uint(8 * b.Size) {
			l.disk.Flip(b.File, int(b.Offset)+int(bit/8), bit)
			_, err := l.file.Entries(1, 9, 1000)
			var damage *logstore.DamageError
			if !errors.As(err, &damage) || damage.File != b.File || damage.Offset != b.Offset ||
				!strings.Contains(damage.Found, fmt.Sprintf("entry %d", b.Index)) {
				t.Fatalf("bit %d of entry %d was flipped: %v", bit, b.Index, err)
			}
			if b.Index > 1 {
				if _, err := l.file.Entries(1, b.Index-1, 1000); err != nil {
					t.Fatalf("what stands before is refused, too: %v", err)
				}
			}
			l.disk.Flip(b.File, int(b.Offset)+int(bit/8), bit)
		}
	}
	if why := storetest.Same(l.file, l.model); why != "" {
		t.Error(why)
	}
	name := bodies[8].File
	l.disk.SetBytes(name, l.disk.Bytes(name)[:bodies[8].Offset+3])
	var damage *logstore.DamageError
	if _, err := l.file.Entries(9, 9, 1); !errors.As(err, &damage) || damage.File != name {
		t.Errorf("a file that was cut short: %v", err)
	}
	l.disk.SetBytes(name, nil)
	if _, err := l.file.Entries(9, 9, 1); err == nil || errors.Is(err, logstore.ErrGone) ||
		!strings.Contains(err.Error(), name) {
		t.Errorf("a file that was taken away: %v", err)
	}
}

// hooked is a disk that does something before a segment is opened, or synced, once.
type hooked struct {
	*crashfs.FS
	open, sync func()
}

type hookedFile struct {
	logstore.Handle
	fs *hooked
}

func (h *hooked) Open(name string) (logstore.Handle, error) {
	if do := h.open; do != nil && strings.HasSuffix(name, ".seg") {
		h.open = nil
		do()
	}
	f, err := h.FS.Open(name)
	return hookedFile{f, h}, err
}

func (h *hooked) Create(name string) (logstore.Handle, error) {
	f, err := h.FS.Create(name)
	return hookedFile{f, h}, err
}

func (f hookedFile) Sync() error {
	if do := f.fs.sync; do != nil {
		f.fs.sync = nil
		do()
	}
	return f.Handle.Sync()
}

// newHooked gives a lab on such a disk, with short segments.
func newHooked(t *testing.T) (*lab, *hooked) {
	disk := &hooked{FS: crashfs.New(3)}
	f, err := logstore.OpenFileWith(home, self(), disk, logstore.FileOptions{SegmentSize: 600})
	if err != nil {
		t.Fatal(err)
	}
	return &lab{TB: t, disk: disk.FS, file: f, model: &storetest.Model{}}, disk
}

// TestASegmentGoesWhileItIsRead after a read has seen where the entries stand, and before it opens
// the file.
func TestASegmentGoesWhileItIsRead(t *testing.T) {
	l, disk := newHooked(t)
	l.grow(1, 30)
	names := len(l.files(".seg"))
	disk.open = func() {
		l.save(19)
		l.save(20)
		l.compact(20)
	}
	es, err := l.file.Entries(2, 9, 1000)
	if len(l.files(".seg")) >= names {
		t.Fatal("no segment has gone, so this shows nothing")
	}
	if !errors.Is(err, logstore.ErrGone) {
		t.Errorf("what was dropped meanwhile: %+v, %v", es, err)
	}
	disk.open = func() { // what stood in the removed segments is there again, as something else
		data := []byte("a leader's")
		ref := storetest.Ref(raft.Mark{Index: 21, Term: 2, Pos: 5000}, data)
		l.do(storetest.Step{Writes: []raft.Write{{Chunk: &raft.Chunk{ChunkRef: raft.ChunkRef{
			Snapshot: ref}, Data: data}}, {Finish: &raft.FinishedSave{Snapshot: ref}}}, Data: data})
		l.grow(2, 9)
	}
	es, err = l.file.Entries(25, 26, 1000)
	if err != nil || len(es) != 2 || es[0].Term != 2 {
		t.Errorf("what was written anew: %+v, %v", es, err)
	}
}

// TestReadsWaitForNoSync as they give what was durable before. What is being written is not there
// yet.
func TestReadsWaitForNoSync(t *testing.T) {
	l, disk := newHooked(t)
	l.grow(1, 5)
	during := l.model.Clone()
	reads := 0
	disk.sync = func() {
		reads++
		if es, err := l.file.Entries(1, 9, 1000); err != nil || len(es) != 5 {
			t.Errorf("%d entries, %v", len(es), err)
		}
		if es, err := l.file.Entries(5, 5, 1000); err != nil || es[0].Term != during.Entries[4].Term {
			t.Errorf("entry 5 is %+v, %v", es, err)
		}
	}
	l.do(storetest.Step{Writes: []raft.Write{{TruncateFrom: 4,
		Entries: storetest.Entries(l.model.Mark(3), 2, 5, body)}}})
	if why := storetest.Same(l.file, l.model); why != "" || reads != 1 {
		t.Errorf("after %d reads: %s", reads, why)
	}
}

// TestReadsBesideWrites reads while the log is written, cut and compacted; the race detector looks
// on, and the digest of the log.
func TestReadsBesideWrites(t *testing.T) {
	l, _ := newHooked(t)
	l.grow(1, 9)
	var over atomic.Bool
	var good atomic.Int64
	var all sync.WaitGroup
	for range 3 {
		all.Go(func() {
			for i := raft.Index(1); !over.Load(); {
				es, err := l.file.Entries(i, i+9, 700)
				switch {
				case errors.Is(err, logstore.ErrGone):
					i += 5
				case errors.Is(err, logstore.ErrNotYet):
					i -= min(i-1, 9)
				case err != nil || es[0].Index != i:
					t.Errorf("from %d: %+v, %v", i, es, err)
					over.Store(true)
				default:
					i += raft.Index(len(es))
					good.Add(1)
				}
			}
		})
	}
	g := storetest.NewGenerator(7, l.model)
	for n := 0; (n < 1000 || good.Load() < 1000) && !over.Load(); n++ {
		l.do(g.Next())
	}
	over.Store(true)
	all.Wait()
	if why := storetest.Same(l.file, l.model); why != "" {
		t.Error(why)
	}
}

// BenchmarkRange reads ranges of 64 KiB out of a log of 256 MiB that the system has in its cache, in
// entries of 1 KiB that were written in batches of 64 and alone; and in turns as many bytes of the
// same files, without looking at them.
func BenchmarkRange(b *testing.B) {
	for _, batch := range []int{64, 1} {
		b.Run(fmt.Sprint(batch), func(b *testing.B) { benchmarkRange(b, batch) })
	}
}

func benchmarkRange(b *testing.B, batch int) {
	const size, long = 1 << 10, 256 << 20
	dir, at := b.TempDir(), raft.Mark{}
	f, err := logstore.OpenFile(dir, self(), unsynced{logstore.OS()})
	if err != nil {
		b.Fatal(err)
	}
	for at.Pos < long {
		if err := f.Write([]raft.Write{{Entries: commands(at, batch, size)}}); err != nil {
			b.Fatal(err)
		}
		at = raft.Mark{Index: at.Index + raft.Index(batch), Pos: at.Pos + uint64(batch*size)}
	}
	names, err := logstore.OS().List(dir + "/log")
	if err != nil {
		b.Fatal(err)
	}
	var ours, disks []time.Duration
	for n := 0; b.Loop(); n++ {
		from := 1 + raft.Index(n*7919)%(at.Index-64)
		start := time.Now()
		es, err := f.Entries(from, from+63, 64*size)
		ours = append(ours, time.Since(start))
		if err != nil || len(es) != 64 {
			b.Fatal(len(es), err)
		}
		start = time.Now()
		h, err := logstore.OS().Open(dir + "/log/" + names[n%(len(names)-1)])
		if err != nil {
			b.Fatal(err)
		}
		if _, err := h.ReadAt(make([]byte, 64*size), int64(n*7919*size)%(15<<20)); err != nil {
			b.Fatal(err)
		}
		_ = h.Close() // it was only read
		disks = append(disks, time.Since(start))
	}
	b.ReportMetric(median(ours), "µs/range")
	b.ReportMetric(median(disks), "µs/bare-read")
	if err := f.Close(); err != nil {
		b.Fatal(err)
	}
}
