package logstore

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/logstore/logwatch"
	"github.com/raftarium/raftarium/internal/system/chanlock"
	"github.com/raftarium/raftarium/raft"
)

// FileOptions are the settings of a file store. Zero values stand for the defaults.
type FileOptions struct {
	// SegmentSize is the length in bytes at which a new segment of the log is begun; 16 MiB by
	// default.
	SegmentSize int64
	// Ahead is how many bytes are filled after the end of the log, so that most batches do not
	// change the length of the file; 256 KiB by default, negative for none.
	Ahead int64
	// Moved states that the directory was moved as a whole after its server had stopped, and that
	// no other copy of it is in use. Then the server does not start in doubt because of the new
	// place.
	Moved bool
	// Now returns the time for NextBoot; time.Now by default.
	Now func() time.Time
	// Free gives how many bytes are free on the disk. Others may write there too, even a store that
	// is as full as this one: so that they find something, a snapshot leaves a little, and nobody
	// looks for a reserve by writing one. Without it, or with an error, both find out by trying.
	Free func() (uint64, error)
	// ReserveOf, if not nil, is a store on the same disk whose reserve this one shares. Full, Left
	// and Reserve then refer to that reserve.
	ReserveOf *File
	// MayLeave, if not nil, decides whether a snapshot or Rotate may continue. bytes is what would
	// remain of Free and the reserve, which they may then use. By default they leave 4 MiB of Free.
	MayLeave func(bytes int64) bool
	// AwaitSpace, if not nil, is called when a write finds no space even in the reserve. If it
	// returns true, the write is repeated. Otherwise the store fails.
	AwaitSpace func() bool
}

const (
	defaultSegmentSize = 16 << 20
	defaultAhead       = 256 << 10
)

// File is a store in a directory. Only one process at a time can open it.
type File struct {
	dir    string
	fs     FS
	opt    FileOptions
	id     Identity
	report Report
	lock   io.Closer
	snaps  *snapshots
	room   *room

	fail struct { // apart, as it is also asked while a write is under way
		sync.Mutex
		err error
	}

	shown   atomic.Pointer[view] // what is durable, for those who read
	readers chan struct{}        // a semaphore; see maxReaders

	progress atomic.Uint64  // see Progress
	watch    logwatch.Watch // see deleted.go

	mu    chanlock.Mutex // all below
	meta  meta
	state hardState
	log   tail
	segs  []*segment // oldest first; the last one is written
	tail  Handle
	end   int64 // where the next batch goes
	seq   uint64
	chain uint32 // of the newest segment's batches
	batch batch
	// filled is how long the newest segment is: behind end stands filler.
	filled int64

	working, syncing time.Duration // for the last batch
}

// OpenFile opens a data directory, or creates one if there is none. It returns a DamageError if
// durable data cannot be read, and another error if the directory belongs to another server or is
// in use. After an error the directory is unchanged.
func OpenFile(dir string, id Identity, fsys FS) (*File, error) {
	return OpenFileWith(dir, id, fsys, FileOptions{})
}

// OpenFileWith is OpenFile with settings.
func OpenFileWith(dir string, id Identity, fsys FS, opt FileOptions) (*File, error) {
	if opt.SegmentSize <= 0 {
		opt.SegmentSize = defaultSegmentSize
	}
	if opt.Ahead == 0 {
		opt.Ahead = defaultAhead
	}
	opt.SegmentSize = min(opt.SegmentSize, maxFile-maxBatch)
	if opt.Now == nil {
		opt.Now = time.Now
	}
	f := &File{dir: dir, fs: fsys, opt: opt, id: id, readers: make(chan struct{}, maxReaders)}
	f.batch.log, f.room = &f.log, &room{dir: dir}
	for _, d := range []string{dir, f.logDir(), f.snapDir()} {
		if err := fsys.MkdirAll(d); err != nil {
			return nil, fmt.Errorf("store: making directory %s: %w", d, err)
		}
	}
	lock, err := fsys.Lock(filepath.Join(dir, "LOCK"))
	if errors.Is(err, ErrHeld) {
		return nil, fmt.Errorf("store: %s is in use: its LOCK is %w", dir, err)
	}
	if err != nil {
		return nil, fmt.Errorf("store: locking %s: %w", dir, err)
	}
	f.lock = lock
	if opt.ReserveOf != nil {
		f.room = opt.ReserveOf.room
		err = f.vacate(filepath.Join(dir, reserveName)) // it may have had one of its own
	}
	if err == nil {
		err = f.open()
	}
	if err != nil {
		_ = f.Close() // the first error is the one to tell
		return nil, err
	}
	return f, nil
}

func (f *File) logDir() string  { return filepath.Join(f.dir, "log") }
func (f *File) snapDir() string { return filepath.Join(f.dir, "snap") }

// Kind implements Store.
func (f *File) Kind() string { return KindFile }

// Identity returns the identity of the directory, with its own UUID.
func (f *File) Identity() Identity { return f.id }

// Report returns what was found when the directory was opened.
func (f *File) Report() Report { return f.report }

// usable gives the error that poisoned the store.
func (f *File) usable() error {
	f.fail.Lock()
	defer f.fail.Unlock()
	return f.fail.err
}

// poison makes all later calls fail with the first error.
func (f *File) poison(err error) error {
	f.fail.Lock()
	defer f.fail.Unlock()
	if f.fail.err == nil {
		f.fail.err = err
	}
	return f.fail.err
}

// Close implements Store.
func (f *File) Close() error {
	_ = f.poison(ErrClosed) // an error before this one has been told
	f.mu.Lock()
	defer f.mu.Unlock()
	var errs []error
	if f.snaps != nil {
		f.snaps.saving.Lock()
		defer f.snaps.saving.Unlock()
		for len(f.snaps.coming) > 0 {
			errs = append(errs, f.snaps.drop(0))
		}
	}
	f.watch.Close()
	if f.tail != nil {
		errs = append(errs, f.tail.Close())
		f.tail = nil
	}
	if f.lock != nil {
		errs = append(errs, f.lock.Close())
		f.lock = nil
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("store: closing %s: %w", f.dir, err)
	}
	return nil
}

// NextBoot returns a number for a new incarnation of the node, higher than all before: the seconds
// since 1970, or one more than the last. The number is durable when NextBoot returns.
func (f *File) NextBoot() (uint32, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.usable(); err != nil {
		return 0, err
	}
	if f.meta.boot == 1<<32-1 {
		return 0, fmt.Errorf("store: %s: no boot number above %d is left", f.dir, f.meta.boot)
	}
	now := min(max(f.opt.Now().Unix(), 0), 1<<32-1)
	f.meta.boot = max(uint32(now), f.meta.boot+1)
	if err := f.meta.write(f.fs, f.dir); err != nil {
		return 0, f.poison(fmt.Errorf("store: %w", err))
	}
	return f.meta.boot, nil
}

// Load implements Store. It reads no bodies but those of configurations.
func (f *File) Load() (raft.Image, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.usable(); err != nil {
		return raft.Image{}, err
	}
	im := raft.Image{Term: f.state.term, Vote: f.state.vote, Doubtful: f.state.doubtful,
		Forgot: f.state.forgot, Base: f.log.base}
	var err error
	if im.Entries, im.Digests, err = f.shown.Load().outline(f.readSegment); err != nil {
		return raft.Image{}, fmt.Errorf("store: %w", err)
	}
	if refs := f.snaps.refs(); len(refs) > 0 {
		im.Snapshot = refs[len(refs)-1]
	}
	return im, nil
}

// Chunk implements Store.
func (f *File) Chunk(ref raft.ChunkRef) (raft.Chunk, error) {
	if err := f.usable(); err != nil {
		return raft.Chunk{}, err
	}
	b, err := f.snaps.read(ref.Snapshot, ref.Offset, ref.Size)
	switch {
	case errors.Is(err, ErrGone):
		return raft.Chunk{ChunkRef: ref, Gone: true}, nil
	case err != nil:
		return raft.Chunk{}, fmt.Errorf("store: snapshot %d: %w", ref.Snapshot.Index, err)
	}
	return raft.Chunk{ChunkRef: ref, Data: b}, nil
}
