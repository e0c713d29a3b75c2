package logstore

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"sync/atomic"

	"github.com/raftarium/raftarium/internal/system/chanlock"
)

// ErrFull is returned if there is no room on the disk.
var ErrFull = errors.New("the disk is full")

// The files that take room so that it is there when the disk is full. The second one is made, and
// removed again, to see that there is more than a little.
const (
	reserveName = "reserve"
	probeName   = "probe.tmp"
	reserveStep = 64 << 10
)

// minFreeSpace is the default for FileOptions.MayLeave, in bytes.
const minFreeSpace = 4 << 20

// room is what a store knows of the room on its disk. A full disk must not end a node: what has
// been promised, and term and vote, still find the room that the reserve has taken for them, and
// the node takes nothing new until there is a reserve again.
type room struct {
	dir    string         // holds the reserve
	making chanlock.Mutex // while the reserve is made or given back
	held   atomic.Int64   // the size of the reserve while it is complete; otherwise 0
	full   atomic.Bool    // something found no room, and no reserve was made since
	left   atomic.Int64   // see Left
	// reported is set if FileOptions.Free also showed that the disk is full. The cause is then not
	// a hidden quota, so Free will show when space returns. Access it with room.making locked.
	reported bool
}

// Full reports whether a write needed the reserve because the disk was full, or there is no room
// for a reserve. Such a write is durable all the same. Reserve finds out when there is room again.
func (f *File) Full() bool { return f.room.full.Load() }

// Left returns how many bytes the last Reserve found on a full disk. The log, and other data that
// must be written, can still use them.
func (f *File) Left() int64 { return f.room.left.Load() }

// Reserve reserves space on the disk, in bytes, for data that must be written when the disk is
// full. It does so once, and after the disk was full again as soon as twice as much is free, or
// an eighth more if FileOptions.Free confirms that. If there is too little space it returns
// ErrFull, and the store is Full. Writes can go on meanwhile.
func (f *File) Reserve(size int64) error {
	f.room.making.Lock()
	defer f.room.making.Unlock()
	if err := f.usable(); err != nil || f.room.held.Load() > 0 {
		return err
	}
	extra := size // must be free too, so that the next write does not release the reserve again
	if f.Full() {
		free, known := f.free()
		f.room.reported = known && (f.room.reported || free < 2*uint64(size))
		if f.room.reported {
			f.room.left.Store(int64(free))
			extra = size / 8
		}
		if known && free < uint64(size+extra) {
			return fmt.Errorf("store: reserving %d bytes: %w; %d are free", size,
				ErrFull, free)
		}
		if !f.snaps.saving.TryLock() { // it needs the room, and may make some
			return fmt.Errorf("store: reserving %d bytes: %w while a snapshot is saved",
				size, ErrFull)
		}
		defer f.snaps.saving.Unlock()
	}
	path, probe := filepath.Join(f.room.dir, reserveName), filepath.Join(f.room.dir, probeName)
	err := f.vacate(probe) // a process that was killed may have left it
	left, more := int64(0), int64(0)
	if err == nil {
		left, err = f.occupy(path, size)
	}
	if err == nil && f.Full() {
		more, err = f.occupy(probe, extra)
		f.room.left.Store(left + more)
		err = errors.Join(err, f.vacate(probe))
	}
	if err != nil {
		f.room.left.Store(left + more) // while nothing else can take it
		f.room.full.Store(f.Full() || isFull(err))
		return errors.Join(fmt.Errorf("store: reserving %d bytes: %w", size, err),
			f.vacate(path))
	}
	f.room.held.Store(size)
	f.room.full.Store(false)
	return nil
}

// free returns the free space on the disk in bytes, if the file system reports it.
func (f *File) free() (bytes uint64, known bool) {
	if f.opt.Free == nil {
		return 0, false
	}
	bytes, err := f.opt.Free()
	return bytes, err == nil
}

// mayWrite reports whether a write that the log could do without may take the given number of
// bytes, and whether it may need the reserve for that.
func (f *File) mayWrite(bytes int64) (may, needsReserve bool) {
	f.room.making.Lock()
	defer f.room.making.Unlock()
	free, known := f.free()
	if !known || f.opt.MayLeave == nil {
		return !known || free >= minFreeSpace, false
	}
	left, held := int64(free)-bytes, f.room.held.Load()
	return f.opt.MayLeave(left + held), left < held
}

// occupy makes a file of some length, and gives how much of it found room. Its bytes cannot be
// compressed. They need not be durable: a file that is too short is made anew.
func (f *File) occupy(path string, size int64) (at int64, err error) {
	h, err := f.fs.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		h, err = f.fs.Create(path)
	}
	if err != nil {
		return 0, orFull(err) // a file system without free inodes cannot create the file
	}
	defer func() { err = errors.Join(err, h.Close()) }()
	at, err = h.Size()
	chance := rand.NewChaCha8([32]byte(append(f.id.Data[:], f.id.Cluster[:]...)))
	for b := make([]byte, reserveStep); err == nil && at < size; {
		b = b[:min(size-at, reserveStep)]
		_, _ = chance.Read(b) // never fails, as its documentation says
		if _, err = h.WriteAt(b, at); err == nil {
			at += int64(len(b))
		}
	}
	return at, orFull(err)
}

// vacate removes a file that took room, if it is there.
func (f *File) vacate(path string) error { return removeNow(f.fs, path) }

// roomy does what needs room on the disk. When there is none it gives back the reserve, and then
// what a snapshot that is being saved has taken, and does it again each time: so it must be
// something that can be done more than once.
func (f *File) roomy(do func() error) error {
	err := f.reserved(do)
	if isFull(err) && f.snaps.abortLocal() {
		err = orFull(do())
	}
	for isFull(err) && f.opt.AwaitSpace != nil && f.opt.AwaitSpace() {
		err = f.reserved(do)
	}
	return err
}

// reserved is roomy for an own snapshot, which gives way to nothing but the log.
func (f *File) reserved(do func() error) error {
	err := do()
	if !isFull(err) {
		return err
	}
	f.room.making.Lock()
	defer f.room.making.Unlock()
	if held := f.room.held.Load(); held > 0 {
		free, known := f.free()
		if known && free >= uint64(held) {
			// Either a quota is used up, or space was freed after the write had failed. Only a
			// second attempt can show which.
			if err := do(); !isFull(err) {
				return err
			}
		}
		f.room.held.Store(0)
		f.room.reported = known && free < uint64(held)
		f.room.left.Store(held)
	}
	f.room.full.Store(true)
	if err := f.vacate(filepath.Join(f.room.dir, reserveName)); err != nil {
		return err
	}
	return orFull(do())
}

// isFull reports whether an error says that there is no room, on the disk or for this user.
func isFull(err error) bool {
	return errors.Is(err, ErrFull) || isNoSpace(err)
}

// orFull makes an error that says so an ErrFull.
func orFull(err error) error {
	if isFull(err) && !errors.Is(err, ErrFull) {
		return fmt.Errorf("%w: %w", ErrFull, err)
	}
	return err
}
