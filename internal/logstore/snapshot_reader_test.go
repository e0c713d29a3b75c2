package logstore_test

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
)

// A start does not verify its snapshot a second time before it reads it. Damage after the first
// check is still reported, even to a reader that stops before io.EOF.
func TestDamageAfterRecoveryIsReportedByTheSnapshotReader(t *testing.T) {
	l := newLab(t)
	l.grow(1, 9)
	l.save(4)
	l.disk = l.disk.Restart(crashfs.KeepAll)
	l.open()
	im, err := l.file.Load()
	if err != nil {
		t.Fatal(err)
	}
	names := l.disk.Names()
	file, err := l.disk.Open(names[slices.IndexFunc(names, func(name string) bool { return strings.HasSuffix(name, ".snap") })])
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, err := file.WriteAt([]byte("!?"), 128); err != nil {
		t.Fatal(err)
	}

	r, err := l.file.OpenSnapshot(im.Snapshot)
	if err != nil {
		t.Fatalf("the first OpenSnapshot has read the data again: %v", err)
	}
	defer r.Close()
	var damage *logstore.DamageError
	if _, err := io.ReadFull(r, make([]byte, im.Snapshot.Size)); !errors.As(err, &damage) {
		t.Errorf("reading returned %v", err)
	}
	if _, err := l.file.OpenSnapshot(im.Snapshot); !errors.As(err, &damage) {
		t.Errorf("the second OpenSnapshot returned %v", err)
	}
}
