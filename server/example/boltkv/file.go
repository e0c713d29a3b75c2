package boltkv

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"go.etcd.io/bbolt"
	bbolterrors "go.etcd.io/bbolt/errors"

	"github.com/raftarium/raftarium/raft/machine"
)

// mmapSize is address space, not memory. It must exceed the size of the file: to enlarge the
// mapping, bbolt waits for all read transactions, so a snapshot would block ApplyBatch.
const mmapSize = min(64<<30, math.MaxInt/8)

// Open opens or creates the database at path. It keeps temporary files in the directory
// path+".scratch", and deletes those that a crash has left there.
func Open(path string) (*Machine, error) {
	if runtime.GOOS == "windows" {
		return nil, errors.New("boltkv does not work on Windows, because it renames open files")
	}
	m := &Machine{path: path, tempDir: path + ".scratch"}
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		if err := m.create(); err != nil {
			return nil, fmt.Errorf("creating %s: %w", path, err)
		}
	}
	db, err := openFile(path)
	if err != nil {
		return nil, err
	}
	m.db = db
	// bbolt has locked the file, so no other process is using the temporary files.
	if err := errors.Join(os.RemoveAll(m.tempDir), os.Mkdir(m.tempDir, 0o700)); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return m, nil
}

// create initializes a new database under a temporary name, because a power failure during bbolt's
// first write can corrupt the file. It then links the file to its path. Unlike a rename, a link
// cannot replace a database that another process has just created.
func (m *Machine) create() error {
	if err := os.Mkdir(m.tempDir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	db, err := openFile(m.tempPath())
	if err != nil {
		return err
	}
	defer discard(db)
	return os.Link(db.Path(), m.path)
}

// Close closes the database. Call it after the server has shut down.
func (m *Machine) Close() error {
	m.closing.Wait()
	return m.db.Close()
}

// Clone implements machine.StateMachine. It copies the whole file, but only tests call it: a server
// does not clone a machine that can prepare a restore.
//
// It needs bbolt 1.4.3 or later. Earlier versions copy the file by the name with which it was
// opened, and a reset or a restore renames it.
func (m *Machine) Clone() machine.StateMachine {
	clone := &Machine{path: m.tempPath(), tempDir: m.tempDir}
	err := m.db.View(func(tx *bbolt.Tx) error { return tx.CopyFile(clone.path, 0o600) })
	if err == nil {
		clone.db, err = openFile(clone.path)
	}
	if err != nil {
		panic(fmt.Errorf("copying %s: %w", m.path, err))
	}
	return clone
}

// ReleaseClone implements machine.CloneReleaser.
func (m *Machine) ReleaseClone() {
	_ = m.Close()
	_ = os.Remove(m.path) // otherwise the next Open deletes it
}

func (m *Machine) tempPath() string { return filepath.Join(m.tempDir, rand.Text()) }

// replace makes next the machine's database. The rename is atomic even in a crash, and the lock
// makes the switch atomic for readers. After an error, nothing has changed.
//
// The rename is not synced. If a power failure undoes it, the old database is back with its own
// position, and the server treats it like any older copy.
func (m *Machine) replace(next *bbolt.DB) error {
	if err := os.Rename(next.Path(), m.path); err != nil {
		return err
	}
	m.mu.Lock()
	old := m.db
	m.db = next
	m.mu.Unlock()
	// Close waits for any snapshot that is still reading the old file.
	m.closing.Go(func() { _ = old.Close() })
	return nil
}

// replaceOrDiscard is like replace, but closes and deletes next after an error.
func (m *Machine) replaceOrDiscard(next *bbolt.DB) error {
	err := m.replace(next)
	if err != nil {
		discard(next)
	}
	return err
}

// discard closes and deletes a temporary database.
func discard(db *bbolt.DB) {
	_ = os.Remove(db.Path()) // otherwise the next Open deletes it
	_ = db.Close()
}

func openFile(path string) (*bbolt.DB, error) {
	// NoFreelistSync is not set, because bbolt would then scan the whole file at every start.
	options := bbolt.Options{InitialMmapSize: mmapSize, Timeout: time.Millisecond}
	db, err := bbolt.Open(path, 0o600, &options)
	if errors.Is(err, bbolterrors.ErrTimeout) {
		return nil, fmt.Errorf("opening %s: it is in use; each server needs its own database", path)
	}
	if err != nil {
		return nil, fmt.Errorf("opening %s: %w", path, err)
	}
	db.AllocSize = 1 << 20 // by default, even an empty file would have 16 MiB
	if err := createBuckets(db); err != nil {
		return nil, errors.Join(fmt.Errorf("opening %s: %w", path, err), db.Close())
	}
	return db, nil
}

// createBuckets initializes a new file. It rejects another program's file, which Reset would treat
// as empty and replace.
func createBuckets(db *bbolt.DB) error {
	tx, err := db.Begin(true)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if tx.Bucket(metaBucket) != nil {
		return nil
	}
	if name, _ := tx.Cursor().First(); name != nil {
		return errors.New("it is not a boltkv database; check the path")
	}
	for _, name := range [][]byte{dataBucket, metaBucket} {
		if _, err := tx.CreateBucket(name); err != nil {
			return err
		}
	}
	return tx.Commit()
}
