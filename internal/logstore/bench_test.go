package logstore_test

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

// A disk's speed changes by the minute. So each benchmark does what the store does and what the disk
// alone must do in turns, and reports the one beside the other.

// bare is a plain file to which bytes are appended and synced.
type bare struct {
	testing.TB
	file store.Handle
	at   int64
}

func newBare(t testing.TB) *bare {
	f, err := store.OS().Create(filepath.Join(t.TempDir(), "bare"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return &bare{TB: t, file: f}
}

func (f *bare) write(b []byte) time.Duration {
	start := time.Now()
	if _, err := f.file.WriteAt(b, f.at); err != nil {
		f.Fatal(err)
	}
	if err := f.file.Sync(); err != nil {
		f.Fatal(err)
	}
	f.at += int64(len(b))
	return time.Since(start)
}

// onDisk opens a store in a directory for temporary files.
func onDisk(t testing.TB) *store.File {
	f, err := store.OpenFile(t.TempDir(), self(), store.OS())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return f
}

func median(ds []time.Duration) float64 {
	slices.Sort(ds)
	return float64(ds[len(ds)/2].Nanoseconds()) / 1000
}

// BenchmarkAppend has one writer, who appends entries of 256 bytes one by one, each synced. In turns
// it appends as many bytes to a plain file, and writes them into one that is long enough already:
// the least that a disk can do.
func BenchmarkAppend(b *testing.B) {
	const long = 32 << 20
	f, plain, full := onDisk(b), newBare(b), newBare(b)
	full.write(make([]byte, long))
	at, same := raft.Mark{}, make([]byte, 256+112)
	var ours, disks, least []time.Duration
	for b.Loop() {
		es := commands(at, 1, 256)
		start := time.Now()
		if err := f.Write([]raft.Write{{Entries: es}}); err != nil {
			b.Fatal(err)
		}
		ours = append(ours, time.Since(start))
		at = at.After(es[0])
		disks = append(disks, plain.write(same))
		full.at = plain.at % (long / 2)
		least = append(least, full.write(same))
	}
	b.ReportMetric(median(ours), "µs/append")
	b.ReportMetric(median(disks), "µs/bare-append")
	b.ReportMetric(median(least), "µs/bare-overwrite")
	b.ReportMetric(median(disks)/median(ours), "of-bare-rate")
}

// BenchmarkAppend64 has 64 writers, each of whom waits until its entry of 256 bytes is durable
// before it appends the next, through the committer; and in turns appends entries to a plain file
// and syncs it for each.
func BenchmarkAppend64(b *testing.B) {
	const writers, each = 64, 50
	f, plain := onDisk(b), newBare(b)
	g := &group{body: make([]byte, 256)}
	c := store.NewCommitter(f, g.done)
	var ours, disks []time.Duration
	for b.Loop() {
		var all sync.WaitGroup
		start := time.Now()
		for range writers {
			all.Go(func() {
				for range each {
					g.append(c)
				}
			})
		}
		all.Wait()
		ours = append(ours, time.Since(start)/(writers*each))
		start = time.Now()
		for range each {
			plain.write(g.body)
		}
		disks = append(disks, time.Since(start)/each)
	}
	c.Close()
	if g.err != nil {
		b.Fatal(g.err)
	}
	b.ReportMetric(1e6/median(ours), "appends/s")
	b.ReportMetric(1e6/median(disks), "bare-appends/s")
	b.ReportMetric(median(disks)/median(ours), "times-bare")
}

// group lets many append to one log.
type group struct {
	body []byte
	mu   sync.Mutex
	at   raft.Mark
	wait []chan struct{} // of the writes that are not durable, oldest first
	last raft.WriteID    // that is durable
	err  error
}

func (g *group) done(id raft.WriteID, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	n := int(id - g.last)
	if g.err = err; err != nil {
		n = len(g.wait)
	}
	for _, c := range g.wait[:n] {
		close(c)
	}
	g.wait, g.last = g.wait[n:], id
}

// append appends an entry and waits until it is durable.
func (g *group) append(c *store.Committer) {
	durable := make(chan struct{})
	g.mu.Lock()
	if g.err != nil {
		g.mu.Unlock()
		return
	}
	e := raft.Entry{Index: g.at.Index + 1, Term: 1, Pos: g.at.Pos, Data: g.body}
	g.at = g.at.After(e)
	g.wait = append(g.wait, durable)
	c.Submit(raft.Write{ID: g.last + raft.WriteID(len(g.wait)), Entries: []raft.Entry{e}})
	g.mu.Unlock()
	<-durable
}

// BenchmarkRecover opens a log of a million entries of 256 bytes that the system has in its cache,
// and loads it; and reads the same files without looking at them.
func BenchmarkRecover(b *testing.B) {
	const entries, batch = 1_000_000, 64
	dir := b.TempDir()
	f, err := store.OpenFile(dir, self(), unsynced{store.OS()})
	if err != nil {
		b.Fatal(err)
	}
	at := raft.Mark{}
	for range entries / batch {
		es := commands(at, batch, 256)
		if err := f.Write([]raft.Write{{Entries: es}}); err != nil {
			b.Fatal(err)
		}
		at = raft.Mark{Index: at.Index + batch, Pos: at.Pos + batch*256}
	}
	if err := f.Close(); err != nil {
		b.Fatal(err)
	}
	var opens, loads, reads []time.Duration
	var heap uint64
	for b.Loop() {
		start := time.Now()
		f, err := store.OpenFile(dir, self(), store.OS())
		if err != nil {
			b.Fatal(err)
		}
		opens = append(opens, time.Since(start))
		heap = max(heap, inUse())
		start = time.Now()
		im, err := f.Load()
		loads = append(loads, time.Since(start))
		if err != nil || len(im.Entries) != int(at.Index) {
			b.Fatalf("%d entries, want %d: %v", len(im.Entries), at.Index, err)
		}
		if err := f.Close(); err != nil {
			b.Fatal(err)
		}
		reads = append(reads, readAll(b, dir))
	}
	b.ReportMetric(median(opens)/1000, "ms/open")
	b.ReportMetric(median(loads)/1000, "ms/load")
	b.ReportMetric(median(reads)/1000, "ms/bare-read")
	b.ReportMetric(float64(heap)/entries, "B/entry-in-memory")
}

// inUse gives how many bytes of the heap are in use.
func inUse() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

// readAll reads a log's files.
func readAll(b *testing.B, dir string) time.Duration {
	start := time.Now()
	names, err := filepath.Glob(filepath.Join(dir, "log", "*"))
	for _, name := range names {
		if err == nil {
			_, err = os.ReadFile(name)
		}
	}
	if err != nil || len(names) == 0 {
		b.Fatal(names, err)
	}
	return time.Since(start)
}
