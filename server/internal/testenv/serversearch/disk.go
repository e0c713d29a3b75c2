package serversearch

import (
	"io/fs"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/store"
)

// disk is a crashfs on which fsyncs of the log and of snapshots take time, so that a power loss can
// interrupt them, and the core can measure them.
type disk struct {
	*crashfs.FS
	fsync  time.Duration
	finite bool // it has a capacity

	slowSnapshots *atomic.Bool // see slowSnapshotTime; used only if finite is set
	settings      *crashfs.FS  // holds settingsDir
	deletion      *deletion
}

// holding returns the file system that a path is on.
func (d disk) holding(path string) *crashfs.FS {
	if strings.HasPrefix(path, settingsDir) {
		return d.settings
	}
	return d.FS
}

// Rename implements store.FS.
func (d disk) Rename(from, to string) error { return d.holding(from).Rename(from, to) }

// SyncDir implements store.FS.
func (d disk) SyncDir(dir string) error { return d.holding(dir).SyncDir(dir) }

// MkdirAll implements store.FS.
func (d disk) MkdirAll(dir string) error {
	d.deletion.recreate(dir)
	return d.FS.MkdirAll(dir)
}

// Remove implements store.FS. On a disk with a capacity, a removal is durable at once. Otherwise a
// power loss could bring back a file whose space has been reused.
func (d disk) Remove(name string) error {
	if err := d.FS.Remove(name); err != nil || !d.finite {
		return err
	}
	return d.SyncDir(filepath.Dir(name))
}

// Open implements store.FS.
func (d disk) Open(name string) (store.Handle, error) { return d.wrap(name, d.holding(name).Open) }

// Create implements store.FS.
func (d disk) Create(name string) (store.Handle, error) {
	if d.holding(name) == d.FS && d.deletion.lacks(filepath.Dir(name)) {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	return d.wrap(name, d.holding(name).Create)
}

func (d disk) wrap(name string, open func(string) (store.Handle, error)) (store.Handle, error) {
	h, err := open(name)
	switch folder := filepath.Base(filepath.Dir(name)); {
	case err != nil:
		return nil, err
	case filepath.Base(name) == "reserve" && !d.finite:
		return reserveFile{h}, nil
	case d.finite && strings.HasPrefix(folder, "snap"):
		own := filepath.Base(name) == "own.tmp" // a snapshot of the server's own machine
		return scaledFile{slowFile{h, d.fsync}, func() bool {
			return own && d.slowSnapshots.Load()
		}}, nil
	case folder == "log":
		return segmentFile{slowFile{h, d.fsync}, d.deletion, d.deletion.happened()}, nil
	case strings.HasPrefix(folder, "snap"):
		return slowFile{h, d.fsync}, nil
	}
	return h, nil
}

type slowFile struct {
	store.Handle
	fsync time.Duration
}

// Sync implements store.Handle.
func (f slowFile) Sync() error {
	time.Sleep(f.fsync)
	return f.Handle.Sync()
}

// scaledFile is a snapshot that takes as long to write as one of the real size, which the store
// would sync after each MiB.
type scaledFile struct {
	slowFile
	isSlow func() bool
}

// WriteAt implements store.Handle.
func (f scaledFile) WriteAt(b []byte, at int64) (int, error) {
	perMiB := f.fsync
	if f.isSlow() {
		perMiB = slowSnapshotTime
	}
	time.Sleep(perMiB * time.Duration(len(b)) / mib)
	return f.Handle.WriteAt(b, at)
}

// reserveFile appears to be filled already, which saves writing megabytes at each start.
type reserveFile struct{ store.Handle }

// Size implements store.Handle.
func (reserveFile) Size() (int64, error) { return 1 << 30, nil }
