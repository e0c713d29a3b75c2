package logstore_test

import (
	"bytes"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

// shrunkStore returns a store with a large snapshot, a large log after it, a small snapshot, and
// the given number of entries after that.
func shrunkStore(t *testing.T, disk *crashfs.FS, entries int) (*logstore.File, *storetest.Model) {
	m := &storetest.Model{}
	f, err := logstore.OpenFileWith(home, self(), disk, logstore.FileOptions{Ahead: 1000})
	if err != nil {
		t.Fatal(err)
	}
	snapshot := func(size int) {
		data := bytes.Repeat([]byte("s"), size)
		ref := storetest.Ref(m.Mark(m.Last()), data)
		do(t, f, m, storetest.Step{Save: &ref, Data: data})
		do(t, f, m, storetest.Step{Writes: []raft.Write{{CompactTo: ref.Mark}}})
	}
	grown(t, f, m, 100_000)
	snapshot(100_000)
	grown(t, f, m, 100_000)
	if err := f.Shrink(); err != nil {
		t.Fatal(err)
	}
	snapshot(10)
	for range entries {
		grown(t, f, m, 2000)
	}
	return f, m
}

func TestShrinkFreesSpaceAndSurvivesPowerFailures(t *testing.T) {
	testenv.WithoutRace(t)
	for entries := range 3 {
		for crash, calls := 0, 0; crash <= calls; crash++ {
			disk := crashfs.New(uint64(crash))
			f, m := shrunkStore(t, disk, entries)
			if n := f.ObsoleteBytes(); n < 300_000 || n > 301_000 {
				t.Fatalf("%d bytes are obsolete, want a little more than 300,000", n)
			}
			if n := f.FallbackBytes(); n != 100_000 {
				t.Fatalf("the fallback snapshot has %d bytes, want 100,000", n)
			}
			before := len(disk.Calls())
			disk.CrashAt(crash)
			if err := f.Shrink(); crash == 0 {
				calls = len(disk.Calls()) - before
				if err != nil || disk.Used() > 30_000 || f.ObsoleteBytes() > 1000 {
					t.Fatalf("%v; %d bytes are used, %d obsolete", err, disk.Used(), f.ObsoleteBytes())
				}
			}
			for _, keep := range []crashfs.Keep{crashfs.KeepNone, crashfs.KeepSome, crashfs.KeepAll} {
				again, err := logstore.OpenFile(home, self(), disk.IfLost(keep))
				if err != nil {
					t.Fatalf("power lost at call %d: %v", crash, err)
				}
				im, err := storetest.Load(again)
				if err != nil || im.Snapshot.Mark != m.Base || len(im.Entries) != entries ||
					crash == 0 && im.Doubtful {
					t.Errorf("power lost at call %d: %v, %+v", crash, err, im)
				}
			}
		}
	}
}

func do(t *testing.T, f *logstore.File, m *storetest.Model, s storetest.Step) {
	t.Helper()
	if err := s.Do(f); err != nil {
		t.Fatal(err)
	}
	m.Apply(&s)
}
