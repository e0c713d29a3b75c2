package logstore_test

import (
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

// TestNobodyVotesTwiceAfterRenew takes the power away at each call of Renew. The old server then
// finds all that it had, or is refused; never an empty store that would let it vote again. Done
// again, it comes to its end, and the new server begins.
func TestNobodyVotesTwiceAfterRenew(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.WithoutRace(t)
	l := newLab(t)
	if _, err := l.file.NextBoot(); err != nil {
		t.Fatal(err)
	}
	l.state(3, 2)
	l.grow(3, 30)
	l.save(20)
	heir := logstore.Identity{Cluster: self().Cluster, Node: 4}
	refused, kept := 0, 0
	for n := 1; ; n++ {
		for _, keep := range []crashfs.Keep{crashfs.KeepNone, crashfs.KeepAll, crashfs.KeepSome} {
			disk := l.disk.Clone(uint64(n))
			disk.CrashAt(n)
			_, err := logstore.Renew(home, heir, disk)
			if err == nil && !disk.Down() {
				if refused == 0 || kept == 0 {
					t.Errorf("%d times refused, %d times kept", refused, kept)
				}
				return
			}
			disk = disk.Restart(keep)
			old := disk.Clone(1)
			switch f, err := openOn(old); {
			case err != nil:
				refused++
			case storetest.Same(f, l.model) != "":
				t.Fatalf("call %d: the old server finds %s", n, storetest.Same(f, l.model))
			default:
				kept++
			}
			if _, err := logstore.Renew(home, heir, disk); err != nil {
				t.Fatalf("call %d, done again: %v", n, err)
			}
			f, err := logstore.OpenFile(home, heir, disk)
			if err != nil {
				t.Fatalf("call %d, the new server: %v", n, err)
			}
			if im, err := storetest.Load(f); err != nil || im.Term != 0 || im.Last().Index != 0 {
				t.Fatalf("call %d: the new server finds %+v, %v", n, im, err)
			}
			if _, err := openOn(disk.Restart(crashfs.KeepNone)); err == nil ||
				!strings.Contains(err.Error(), "belongs to S4") {
				t.Fatalf("call %d: the old server on the new store: %v", n, err)
			}
		}
	}
}

// TestInspectIsWhatAStartFinds holds an inspection against the start that follows, for a damaged
// byte at many places, and that it changes nothing.
func TestInspectIsWhatAStartFinds(t *testing.T) {
	_, whole := aged(t)
	seen := map[string]int{}
	for _, name := range whole.Names() {
		for at := 0; at < len(whole.Bytes(name)); at += 5 {
			disk := whole.Clone(1)
			disk.Flip(name, at, uint(at)%8)
			calls := len(disk.Calls())
			in, err := logstore.Inspect(home, disk)
			if err != nil {
				t.Fatalf("%s byte %d: %v", name, at, err)
			}
			for _, c := range disk.Calls()[calls:] {
				if !strings.Contains("open read list lock", c.Op) {
					t.Fatalf("an inspection does %s on %s", c.Op, c.Name)
				}
			}
			f, err := openOn(disk)
			var damage *logstore.DamageError
			switch {
			case errors.As(err, &damage):
				seen["refused"]++
				if in.Damage == nil || *in.Damage != *damage {
					t.Fatalf("%s byte %d: %v, and the start says %v", name, at, in.Damage, damage)
				}
			case err != nil || in.Damage != nil:
				t.Fatalf("%s byte %d: %v, and the start says %v", name, at, in.Damage, err)
			default:
				im, err := storetest.Load(f)
				if err != nil || im.Last() != in.Last || im.Term != in.Term ||
					im.Doubtful != in.Report.Doubtful {
					t.Fatalf("%s byte %d: %+v, and the start gives %+v, %v", name, at, in, im, err)
				}
				seen["opened"]++
			}
		}
	}
	if seen["refused"] == 0 || seen["opened"] == 0 {
		t.Errorf("%v", seen)
	}
}

// TestInspectWhatWasCutShort takes the power away at each call by which a store is made. The next
// start makes it anew or goes on from it, so an inspection finds no damage either.
func TestInspectWhatWasCutShort(t *testing.T) {
	for n := 1; ; n++ {
		disk := crashfs.New(uint64(n))
		disk.CrashAt(n)
		if _, err := openOn(disk); err == nil {
			if n == 1 {
				t.Fatal("no crash interrupted the creation of the store")
			}
			return
		}
		for _, keep := range []crashfs.Keep{crashfs.KeepNone, crashfs.KeepAll, crashfs.KeepSome} {
			found := disk.Restart(keep)
			in, err := logstore.Inspect(home, found)
			if err != nil && !errors.Is(err, logstore.ErrNoStore) || err == nil && in.Damage != nil {
				t.Errorf("call %d: %+v, %v", n, in, err)
			}
			if _, err := openOn(found); err != nil {
				t.Errorf("call %d, the next start: %v", n, err)
			}
		}
	}
}

// TestInspectBesideARunningNode looks into a directory while a store writes, compacts and takes
// snapshots there: what is half written is no damage.
func TestInspectBesideARunningNode(t *testing.T) {
	testenv.SkipIfShort(t)
	dir := t.TempDir()
	f, err := logstore.OpenFileWith(dir, self(), unsynced{logstore.OS()},
		logstore.FileOptions{SegmentSize: 20_000, Ahead: 1000})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close() //nolint:errcheck // the writer has told
	g := storetest.NewGenerator(3, &storetest.Model{})
	if _, err := steps(f, g, 50); err != nil {
		t.Fatal(err)
	}
	more := make(chan struct{})
	var writer sync.WaitGroup
	writer.Go(func() {
		for range more {
			if _, err := steps(f, g, 40); err != nil {
				t.Error(err)
			}
		}
	})
	last := raft.Index(0)
	for n := range 60 {
		more <- struct{}{}
		in, err := logstore.Inspect(dir, logstore.ReadOnly())
		if err != nil || in.Damage != nil || !in.InUse {
			t.Errorf("look %d: %+v, %v", n, in, err)
			break
		}
		last = max(last, in.Last.Index)
		if err := logstore.Walk(dir, logstore.ReadOnly(), func(it *logstore.Item) error {
			if it.What == "damage" {
				t.Errorf("look %d: %+v", n, it)
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	close(more)
	writer.Wait()
	if last == 0 {
		t.Error("nothing was seen")
	}
}
