package logstore_test

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/store/storetest"
)

// history is a long run of random steps on a disk. Before each call that changes the disk, and after
// each step, it asks what would be found if the disk was hurt there, and counts the answers.
type history struct {
	testing.TB
	disk   *crashfs.FS
	model  *storetest.Model // what was acknowledged
	before *storetest.Model // the same before the last step that wrote to the log
	step   *storetest.Step  // under way, or nil
	part   int              // every so many torn lengths and flipped bits are tried

	jobs   chan func()
	mu     sync.Mutex
	counts map[string]*[4]int
}

// How a start ended.
const (
	clean    = iota // all was there, and nothing had to be said
	repaired        // all was there, and something of no use was left out or removed
	doubtful        // the log's last batch was left out
	refused         // damage was found
)

// seed is where the steps of the history, and the chance in what a power loss leaves, come from.
const seed = 1

func openHistory(disk logstore.FS) (*logstore.File, error) {
	return logstore.OpenFileWith(home, self(), disk, logstore.FileOptions{SegmentSize: 3000, Ahead: 700})
}

// TestHistory loses power before each call of a history, tears each of its writes and flips the bits
// of its files. HISTORY=1000 (make crash) makes it that long and leaves nothing out.
func TestHistory(t *testing.T) {
	testenv.SkipIfShort(t)
	steps, part := 100, 53
	if n, err := strconv.Atoi(os.Getenv("HISTORY")); err == nil {
		steps, part = n, 1
	}
	h := &history{TB: t, disk: crashfs.New(seed), model: &storetest.Model{}, part: part,
		before: &storetest.Model{}, jobs: make(chan func(), 64), counts: map[string]*[4]int{}}
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for job := range h.jobs {
				job()
			}
		})
	}
	h.run(steps)
	close(h.jobs)
	workers.Wait()
	t.Logf("%d steps of seed %d; one in %d torn lengths and flipped bits", steps, seed, part)
	for _, what := range []string{"power lost", "torn write", "flipped bit"} {
		n := h.counts[what]
		if n == nil || n[clean] == 0 || n[doubtful] == 0 {
			t.Fatalf("%s: %v", what, n)
		}
		t.Logf("%-12s %8d times: %8d clean, %7d repaired, %7d doubtful, %7d refused", what,
			n[0]+n[1]+n[2]+n[3], n[clean], n[repaired], n[doubtful], n[refused])
	}
}

func (h *history) run(steps int) {
	f, err := openHistory(watched{h.disk, h})
	if err != nil {
		h.Fatal(err)
	}
	g := storetest.NewGenerator(seed, h.model)
	for n := range steps {
		s := g.Next()
		h.step = &s
		file, place := f.Newest()
		if err := s.Do(f); err != nil {
			h.Fatalf("step %d, %s: %v", n, &s, err)
		}
		h.step = nil
		if nowFile, now := f.Newest(); nowFile != file || now != place {
			h.before = h.model.Clone()
		}
		g.Model.Apply(&s)
		if n == steps-1 || h.part == 1 && n%(steps/10) == 0 {
			h.flips()
		}
	}
}

// loses asks what a power loss now leaves, and with a write under way each part of that.
func (h *history) loses(name string, at int64, b []byte) {
	was, step := h.model.Clone(), h.step
	for _, keep := range []crashfs.Keep{crashfs.KeepNone, crashfs.KeepAll, crashfs.KeepSome} {
		disk := h.disk.IfLost(keep)
		h.jobs <- func() { h.recovers("power lost", disk, was, step) }
	}
	if len(b) == 0 {
		return
	}
	image := h.disk.IfLost(crashfs.KeepAll)
	file, b := image.Bytes(name), slices.Clone(b)
	h.jobs <- func() {
		for n := 1 + int(at)%h.part; n < len(b); n += h.part {
			disk := image.Clone(1)
			torn := make([]byte, max(len(file), int(at)+n))
			copy(torn, file)
			copy(torn[at:], b[:n])
			disk.SetBytes(name, torn)
			h.recovers("torn write", disk, was, step)
		}
	}
}

func (h *history) count(what string, f *logstore.File, err error) {
	how := clean
	switch {
	case err != nil:
		how = refused
	case f.Report().Doubtful:
		how = doubtful
	case len(f.Report().Notes) > 0:
		how = repaired
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.counts[what] == nil {
		h.counts[what] = &[4]int{}
	}
	h.counts[what][how]++
}

// recovers starts a store after a power loss: it must start, with all that was acknowledged.
func (h *history) recovers(what string, disk *crashfs.FS, was *storetest.Model,
	step *storetest.Step) {
	f, err := openHistory(disk)
	h.count(what, f, err)
	if err != nil {
		h.Errorf("%s, %v under way: %v", what, step, err)
		return
	}
	whys := ""
	for _, m := range outcomes(was, step) {
		why := storetest.Same(f, m)
		if why == "" {
			return
		}
		whys += "\n  " + why
	}
	h.Errorf("%s, %v under way: neither before nor after:%s\n%q", what, step, whys, f.Report().Notes)
}

// flips flips the bits of all files, one at a time.
func (h *history) flips() {
	image, want, before := h.disk.IfLost(crashfs.KeepAll), h.model.Clone(), h.before
	for _, name := range image.Names() {
		bits := 8 * len(image.Bytes(name))
		for from := 0; from < bits; from += 4096 {
			h.jobs <- func() {
				for bit := from; bit < min(bits, from+4096); bit += h.part {
					disk := image.Clone(1)
					disk.Flip(name, bit/8, uint(bit))
					f, err := openHistory(disk)
					h.count("flipped bit", f, err)
					if why := h.hurt(f, err, want, before); why != "" {
						h.Errorf("bit %d of %s: %s", bit, name, why)
					}
				}
			}
		}
	}
}

// hurt says what is silently wrong in a store that was opened with a flipped bit.
func (h *history) hurt(f *logstore.File, err error, want, before *storetest.Model) string {
	var damage *logstore.DamageError
	if errors.As(err, &damage) {
		return ""
	}
	if err != nil {
		return err.Error()
	}
	im, err := storetest.Load(f)
	if err != nil {
		return err.Error()
	}
	differ := storetest.Differ(want.Image(), im)
	last := im.Last()
	switch {
	case differ == "":
		return ""
	case im.Term != want.Term || im.Vote != want.Vote:
		return differ
	case last == want.Mark(want.Last()) && len(f.Report().Notes) > 0:
		return "" // it goes on from an older snapshot
	case !f.Report().Doubtful:
		return "silently " + differ
	case last == before.Mark(before.Last()):
		return "" // without the last batch
	case last == im.Snapshot.Mark && last.Index >= before.Last():
		return "" // the log ended before the newest snapshot, and begins anew there
	}
	return fmt.Sprintf("it ends at %d, where %d was saved and %d before: %s", last.Index,
		want.Last(), before.Last(), differ)
}

// watched is a disk that tells a history of each change before it is made.
type watched struct {
	*crashfs.FS
	h *history
}

type watchedFile struct {
	logstore.Handle
	name string
	h    *history
}

func (w watched) Create(name string) (logstore.Handle, error) {
	w.h.loses(name, 0, nil)
	f, err := w.FS.Create(name)
	return watchedFile{f, name, w.h}, err
}

func (w watched) Open(name string) (logstore.Handle, error) {
	f, err := w.FS.Open(name)
	return watchedFile{f, name, w.h}, err
}

func (w watched) Rename(from, to string) error {
	w.h.loses(from, 0, nil)
	return w.FS.Rename(from, to)
}

func (w watched) Remove(name string) error {
	w.h.loses(name, 0, nil)
	return w.FS.Remove(name)
}

func (w watched) SyncDir(dir string) error {
	w.h.loses(dir, 0, nil)
	return w.FS.SyncDir(dir)
}

func (w watched) Lock(name string) (io.Closer, error) { return w.FS.Lock(name) }

func (f watchedFile) WriteAt(b []byte, at int64) (int, error) {
	f.h.loses(f.name, at, b)
	return f.Handle.WriteAt(b, at)
}

func (f watchedFile) Sync() error {
	f.h.loses(f.name, 0, nil)
	return f.Handle.Sync()
}
