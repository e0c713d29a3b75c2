package logstore_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/store/storetest"
)

// unsure is a node whose disk let a sync fail. It is started again at once, on a machine that still
// reads what its disk may not have.
type unsure struct {
	testing.TB
	disk  *crashfs.FS
	model *storetest.Model // what was acknowledged
	lost  *storetest.Step  // what was not, if anything
	boot  uint32           // the last that was given
}

// TestFailedSync lets each sync of a script fail, and starts the node again. Then the power goes,
// at each call of that start and behind it. What was acknowledged before and what the new start
// found is there.
func TestFailedSync(t *testing.T) {
	testenv.WithoutRace(t)
	testenv.SkipIfShort(t)
	for seed := range uint64(3) {
		whole := &unsure{TB: t, disk: crashfs.New(seed)}
		if err := whole.script(seed); err != nil {
			t.Fatal(err)
		}
		syncs := 0
		for n, c := range whole.disk.Calls() {
			if c.Op != "sync" {
				continue
			}
			syncs++
			for m, on := 0, true; on; m++ { // the first few times the power stays on for the start
				u := &unsure{TB: t, disk: crashfs.New(seed<<20 + uint64(n<<10+m))}
				u.disk.FailAt(n+1, errors.New("input/output error"), false)
				if err := u.script(seed); err == nil {
					t.Fatalf("seed %d: the sync of call %d failed, and nobody said so", seed, n+1)
				}
				on = u.again(n, max(m-9, 0)) || m < 10
			}
		}
		if syncs == 0 {
			t.Fatalf("seed %d: the script never syncs", seed)
		}
	}
}

// script opens a store, takes a boot and does some steps, up to the first failure.
func (u *unsure) script(seed uint64) error {
	g := storetest.NewGenerator(seed, &storetest.Model{})
	u.model = g.Model
	f, err := openFilled(u.disk, 1)
	if err != nil {
		return err
	}
	if u.boot, err = f.NextBoot(); err == nil {
		u.lost, err = steps(f, g, 12)
	}
	return errors.Join(err, f.Close())
}

// again starts the node and takes the power away at the m-th call, or behind the start for 0; it
// reports whether that start had so many.
func (u *unsure) again(n, m int) bool {
	u.Helper()
	u.disk.CrashAt(m)
	f, err := openFilled(u.disk, 1)
	var boot uint32
	if err == nil {
		boot, err = f.NextBoot()
	}
	if errors.Is(err, crashfs.ErrPower) {
		recovered(u, u.disk.Restart(crashfs.KeepSome), u.model, u.lost, n)
		return true
	}
	if err != nil || boot <= u.boot {
		u.Fatalf("after call %d: boot %d behind %d, %v", n, boot, u.boot, err)
	}
	u.disk.CrashAt(0)
	u.stays(f, n)
	return false
}

// stays takes the power away from a store that has been opened, and finds in it what it gave, and
// no reason for a doubt.
func (u *unsure) stays(f *logstore.File, n int) {
	u.Helper()
	all := outcomes(u.model, u.lost)
	i := slices.IndexFunc(all, func(m *storetest.Model) bool { return storetest.Same(f, m) == "" })
	if i < 0 {
		u.Fatalf("after call %d: neither before nor after %v", n, u.lost)
	}
	found, _ := recovered(u, u.disk.Restart(crashfs.KeepNone), all[i], nil, n)
	if r := found.file.Report(); r.Doubtful {
		u.Fatalf("after call %d: nothing was under way, and it is in doubt: %q", n, r.Notes)
	}
}

// TestIdentityAfterFailedSync lets the sync of the second copy of an identity fail, so that the
// disk may have only the first one, and loses power while the next start writes either of them.
func TestIdentityAfterFailedSync(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.WithoutRace(t)
	const second = 6 // the call of NextBoot that syncs it
	for seed := range uint64(8000) {
		disk := crashfs.New(seed)
		f, err := openOn(disk)
		if err != nil {
			t.Fatal(err)
		}
		disk.FailAt(second, errors.New("input/output error"), false)
		_, err = f.NextBoot()
		last := disk.Calls()[len(disk.Calls())-1]
		if err == nil || last.Op != "sync" || last.Name != home+"/meta.a" {
			t.Fatalf("%+v gave %v", last, err)
		}
		if err := f.Close(); err != nil {
			t.Fatal(err)
		}
		disk.CrashAt(16 + int(seed%5))
		if _, err := openOn(disk); !errors.Is(err, crashfs.ErrPower) {
			t.Fatalf("seed %d: the power went, and opening gives %v", seed, err)
		}
		if _, err := openOn(disk.Restart(crashfs.KeepSome)); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}
