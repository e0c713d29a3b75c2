package store_test

import (
	"bytes"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
	"github.com/raftarium/raftarium/store/crashfs"
	"github.com/raftarium/raftarium/store/storetest"
)

// In space-saving mode the store frees the entries that the newest snapshot covers, even if a later
// entry is in the same segment. It recovers all remaining entries after a power failure at any file
// system call.
func TestAThriftyStoreKeepsLittle(t *testing.T) {
	testenv.WithoutRace(t)
	testenv.SkipIfShort(t)
	calls := 0
	for crash := 0; crash <= calls; crash++ {
		disk, m := crashfs.New(uint64(crash)), &storetest.Model{}
		f, err := store.OpenFile(home, self(), disk)
		if err == nil {
			err = f.Reserve(spare)
		}
		if err != nil {
			t.Fatal(err)
		}
		data := bytes.Repeat([]byte("the machine"), 10_000)
		for range 2 {
			for range 30 {
				grown(t, f, m, 100_000)
			}
			ref := storetest.Ref(m.Mark(m.Last()), data)
			grown(t, f, m, 5)
			do(t, f, m, storetest.Step{Save: &ref, Data: data})
			do(t, f, m, storetest.Step{Writes: []raft.Write{{CompactTo: ref.Mark}}})
		}
		used, before := disk.Used(), len(disk.Calls())
		disk.CrashAt(crash)
		err = f.Thrift(true)
		if crash == 0 {
			calls = len(disk.Calls()) - before
			if err != nil || disk.Used() > used/10 || calls < 5 {
				t.Errorf("%v, and %d bytes became %d in %d calls", err, used, disk.Used(), calls)
			}
		}
		for _, keep := range []crashfs.Keep{crashfs.KeepNone, crashfs.KeepSome, crashfs.KeepAll} {
			again, err := store.OpenFile(home, self(), disk.IfLost(keep))
			if err != nil {
				t.Fatalf("power lost at call %d: %v", crash, err)
			}
			im, err := storetest.Load(again)
			if err != nil || im.Base != m.Base || len(im.Entries) != 1 || im.Snapshot.Index != m.Base.Index {
				t.Errorf("power lost at call %d: %v, %+v", crash, err, im)
			}
		}
	}
}

func do(t *testing.T, f *store.File, m *storetest.Model, s storetest.Step) {
	t.Helper()
	if err := s.Do(f); err != nil {
		t.Fatal(err)
	}
	m.Apply(&s)
}
