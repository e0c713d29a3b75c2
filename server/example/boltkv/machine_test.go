//go:build unix

package boltkv

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

var key = []byte("key")

func TestAnInvalidCommandDoesNotAffectItsBatch(t *testing.T) {
	m := openNew(t)
	apply(m, "1", Put([]byte("text"), key), Put([]byte("max"), []byte("9223372036854775807")))
	for i, command := range [][]byte{nil, Put(key, nil)[:6], {opPut, 255, 255, 255, 255},
		Put(nil, key), Put(make([]byte, bbolt.MaxKeySize+1), key), encode('?', key, nil),
		Put(key, make([]byte, maxValueSize+1)), Increment([]byte("text")), Increment([]byte("max")),
	} {
		results := apply(m, "2", Increment(key), command, Increment(key))
		if !bytes.HasPrefix(results[1], []byte(ErrorPrefix)) {
			t.Errorf("command %d returned %q, want an error", i, results[1])
		}
		wantState(t, m, "2", fmt.Sprint(2*i+2))
	}
}

func TestAnOpenStreamBlocksNothingAndKeepsItsState(t *testing.T) {
	m := openNew(t)
	apply(m, "1", Increment(key))
	want := m.Snapshot()
	write, release := m.StreamWithRelease()
	defer release()
	for i := range byte(4) { // grows the file, and needs several chunks in the restore
		apply(m, "2", Increment(key), Put([]byte{i}, make([]byte, maxValueSize)))
	}
	must(t, m.Restore(m.Snapshot()))
	wantState(t, m, "", "5")
	must(t, m.Reset(machine.ResetOutdated))
	var got bytes.Buffer
	must(t, write(&got))
	if !bytes.Equal(got.Bytes(), want) {
		t.Errorf("the stream wrote %.80q, want %q", got.Bytes(), want)
	}
}

func TestADamagedSnapshotChangesNothing(t *testing.T) {
	m := openNew(t)
	apply(m, "1", Increment(key))
	snapshot := m.Snapshot()
	apply(m, "2", Increment(key))
	damaged := [][]byte{append(bytes.Clone(snapshot), 0), {255, 255, 255, 255, 127}, {0, 0, 0, 0}}
	for size := range snapshot {
		damaged = append(damaged, snapshot[:size])
	}
	for _, data := range damaged {
		if m.Restore(data) == nil {
			t.Fatalf("Restore accepted %q", data)
		}
	}
	wantState(t, m, "2", "2")
	wantFiles(t, m.tempDir+"/*", 0)
}

func TestTemporaryFilesAreDeleted(t *testing.T) {
	m := openNew(t)
	machine.ReleaseClone(m.Clone())
	_, release, err := m.PrepareWithRelease(bytes.NewReader(m.Snapshot()))
	must(t, err)
	if _, err := Open(m.path); err == nil {
		t.Fatal("the database was opened twice")
	}
	wantFiles(t, m.tempDir+"/*", 1)
	release()
	wantFiles(t, m.tempDir+"/*", 0)

	must(t, os.WriteFile(m.tempPath(), []byte("left by a crash"), 0o600))
	must(t, m.Close())
	open(t, m.path)
	wantFiles(t, m.tempDir+"/*", 0)
}

func TestResetKeepsEveryDatabaseThatMayBeTheLastCopy(t *testing.T) {
	m := openNew(t)
	apply(m, "1")
	must(t, m.Reset(machine.ResetEmptyLog))
	apply(m, "1", Increment(key))
	must(t, m.Reset(machine.ResetOutdated))
	// A server that is restored from a backup may start many times before its first batch.
	apply(m, "in the old cluster", Increment(key))
	must(t, m.Restore(m.Snapshot()))
	wantState(t, m, "", "1")
	must(t, m.Reset(machine.ResetNoPosition))
	wantFiles(t, m.path+".saved-*", 0)

	reasons := []machine.ResetReason{machine.ResetEmptyLog, machine.ResetOtherCluster, "a new reason"}
	for _, reason := range reasons {
		apply(m, "1", Put(key, []byte(reason)))
		must(t, m.Reset(reason))
		wantState(t, m, "", "")
	}
	must(t, m.Close())
	for i, reason := range reasons {
		wantState(t, open(t, fmt.Sprint(m.path, ".saved-", i+1)), "1", string(reason))
	}
}

func TestOpenRejectsAnotherProgramsDatabase(t *testing.T) {
	path := filepath.Join(t.TempDir(), "other.db")
	db, err := bbolt.Open(path, 0o600, nil)
	must(t, err)
	must(t, db.Update(func(tx *bbolt.Tx) error {
		_, err := tx.CreateBucket([]byte("data"))
		return err
	}))
	must(t, db.Close())
	if _, err := Open(path); err == nil {
		t.Error("Open succeeded")
	}
}

func openNew(t *testing.T) *Machine { return open(t, filepath.Join(t.TempDir(), "kv.db")) }

func open(t *testing.T, path string) *Machine {
	t.Helper()
	m, err := Open(path)
	must(t, err)
	t.Cleanup(func() { must(t, m.Close()) })
	return m
}

func apply(m *Machine, last machine.Position, commands ...[]byte) [][]byte {
	var entries []raft.Entry
	for _, command := range commands {
		entries = append(entries, raft.Entry{Kind: raft.EntryCommand, Data: command})
	}
	return m.ApplyBatch(entries, last)
}

func wantState(t *testing.T, m *Machine, position machine.Position, value string) {
	t.Helper()
	got, err := m.Position()
	must(t, err)
	if got != position || string(m.Read(key)) != value {
		t.Errorf("got %q at position %q, want %q at %q", m.Read(key), got, value, position)
	}
}

func wantFiles(t *testing.T, pattern string, count int) {
	t.Helper()
	if files, _ := filepath.Glob(pattern); len(files) != count {
		t.Errorf("found %q, want %d files", files, count)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
