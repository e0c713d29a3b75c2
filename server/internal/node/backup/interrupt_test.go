package backup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/internal/node/unfinished"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/store"
)

// interruptible is a restore of three groups into two directories, whose files are on a crashfs.
type interruptible struct {
	t    *testing.T
	plan *Plan
	dirs []string

	repeated map[string]bool // the states of the disk in which a repeat has been checked
}

func newInterruptible(t *testing.T) *interruptible {
	t.Parallel()
	c := &fakeCluster{t: t, groups: threeGroups(oldCluster)}
	r := &interruptible{t: t, plan: planOf(t, c.backup("")), dirs: []string{t.TempDir(), t.TempDir()},
		repeated: map[string]bool{}}
	if err := r.plan.BumpIndex(today, 0); err != nil {
		t.Fatal(err)
	}
	return r
}

func (r *interruptible) run(disk *crashfs.FS) error {
	target := targetOf(r.dirs...)
	target.FS = disk
	return r.plan.Restore(r.t.Context(), target)
}

// steps returns the numbers of the calls with which a restore changes a copy of the disk.
func (r *interruptible) steps(disk *crashfs.FS) (steps []int) {
	files := disk.Names()
	disk = disk.Clone(0)
	if err := r.run(disk); err != nil {
		r.t.Fatal(err)
	}
	for i, call := range disk.Calls() {
		if call.Op == "create" {
			files = append(files, call.Name)
		}
		removesNothing := call.Op == "remove" && !slices.Contains(files, call.Name)
		if !removesNothing && !slices.Contains([]string{"open", "list", "read"}, call.Op) {
			steps = append(steps, i+1)
		}
	}
	return steps
}

// stride makes the tests interrupt a restore at every step, but only at every tenth step under the
// race detector.
func stride() int { return testenv.RacedSize(1, 10) }

// sampledSteps returns the steps at which a test interrupts a restore; see stride.
func (r *interruptible) sampledSteps(disk *crashfs.FS) (sample []int) {
	for chunk := range slices.Chunk(r.steps(disk), stride()) {
		sample = append(sample, chunk[0])
	}
	return sample
}

// finished reports whether all directories are complete. Otherwise each must be empty or refused.
func (r *interruptible) finished(what string, disk *crashfs.FS) bool {
	r.t.Helper()
	usable := 0
	for _, dir := range r.dirs {
		hasFiles := slices.ContainsFunc(disk.Names(), func(name string) bool { return within(name, dir) })
		if hasFiles && unfinished.Check(disk, dir) == nil {
			usable++
			continue
		}

		// Earlier releases know no record. They may start only on complete data, or on none.
		if _, _, err := logstore.ReadIdentity(dir, disk); err == nil {
			r.checkComplete(what, disk, dir)
		}
	}

	if usable > 0 && usable < len(r.dirs) {
		r.t.Fatalf("%s: only %d directories are usable: %v", what, usable, disk.Names())
	}
	for _, dir := range r.dirs[:usable] {
		r.checkComplete(what, disk, dir)
	}
	return usable > 0
}

func (r *interruptible) checkComplete(what string, disk *crashfs.FS, dir string) {
	r.t.Helper()
	for name, last := range map[string]raft.Index{"first": todayIndex + 2, "orders": todayIndex, "log": 12} {
		in, err := logstore.Inspect(catalog.Dir(dir, name), disk)
		if err != nil || in.Damage != nil || in.Report.Doubtful || in.Report.Spoilt || in.Last.Index != last {
			r.t.Fatalf("%s: the group %s in %s is %+v, %v", what, name, dir, in, err)
		}
	}
	for _, name := range []string{founders.FileName, "groups/orders.json", "groups/log.json"} {
		if len(disk.Bytes(filepath.Join(dir, name))) == 0 {
			r.t.Fatalf("%s: %s lacks %s", what, dir, name)
		}
	}
}

// repeat checks that a restore that has not finished succeeds the next time, and leaves no extra
// files.
func (r *interruptible) repeat(what string, disk *crashfs.FS, want []string) {
	r.t.Helper()
	if r.finished(what, disk) {
		if err := r.run(disk); !strings.Contains(fmt.Sprint(err), "holds data already") {
			r.t.Fatalf("%s: a finished restore is repeated: %v", what, err)
		}
		return
	}

	state := fmt.Sprint(disk.Names(), disk.Used())
	if r.repeated[state] {
		return
	}
	r.repeated[state] = true

	err := r.run(disk)
	disk = disk.Restart(crashfs.KeepNone)
	if err != nil || !r.finished(what+", repeated", disk) || !slices.Equal(disk.Names(), want) {
		r.t.Fatalf("%s: the repeat returns %v, and leaves %v", what, err, disk.Names())
	}
}

// losePowerAtEachStep interrupts a restore to a copy of the given disk. KeepAll stands for SIGKILL.
func (r *interruptible) losePowerAtEachStep(start *crashfs.FS) {
	clean := crashfs.New(0)
	if err := r.run(clean); err != nil {
		r.t.Fatal(err)
	}
	for _, step := range r.sampledSteps(start) {
		disk := start.Clone(uint64(step))
		disk.CrashAt(step)
		_ = r.run(disk)
		for _, keep := range []crashfs.Keep{crashfs.KeepNone, crashfs.KeepAll, crashfs.KeepSome} {
			what := fmt.Sprintf("%+v (call %d, keep %d)", disk.Calls()[step-1], step, keep)
			r.repeat(what, disk.IfLost(keep), clean.Names())
		}
	}
}

func TestARestoreSurvivesAPowerLossAtEachStep(t *testing.T) {
	testenv.Slow(t)
	newInterruptible(t).losePowerAtEachStep(crashfs.New(0))
}

// The first attempt is killed just before it finishes, so the repeat has the most to remove.
func TestARepeatSurvivesAPowerLossAtEachStep(t *testing.T) {
	testenv.Slow(t)
	r := newInterruptible(t)
	r.losePowerAtEachStep(r.killedAtCommit(-1))
}

// killedAtCommit returns the disk after the rename that finishes the restore, or after a call
// before or after that one.
func (r *interruptible) killedAtCommit(offset int) *crashfs.FS {
	disk := crashfs.New(0)
	if err := r.run(disk); err != nil {
		r.t.Fatal(err)
	}
	commit := 1 + slices.IndexFunc(disk.Calls(), func(call crashfs.Call) bool {
		return call.Op == "rename" && strings.HasPrefix(call.Name, filepath.Join(r.dirs[0], "meta.a.new"))
	})

	disk = crashfs.New(0)
	disk.FailAt(commit+offset+1, errors.New("killed"), true)
	_ = r.run(disk)
	return disk.Restart(crashfs.KeepAll)
}

func TestARestoreThatFailsAtAnyStepLeavesNothing(t *testing.T) {
	r := newInterruptible(t)
	for _, step := range r.sampledSteps(crashfs.New(0)) {
		disk := crashfs.New(0)
		disk.FailAt(step, syscall.EIO, false)
		err := r.run(disk)
		what := fmt.Sprintf("%+v (call %d): %v", disk.Calls()[step-1], step, err)

		disk = disk.Restart(crashfs.KeepNone)
		succeeded := err == nil || errors.As(err, new(*unfinished.LeftoverError))
		if r.finished(what, disk) != succeeded {
			t.Fatalf("%s: the outcome is not true", what)
		}

		// A directory that could not be locked keeps its empty record, which may be another's.
		if left := disk.Names(); !succeeded && len(left) > 0 && !strings.Contains(what, "locking") {
			t.Fatalf("%s: it leaves %v", what, left)
		}
	}
}

func TestARollbackSurvivesAPowerLossAtEachStep(t *testing.T) {
	testenv.Slow(t)
	r := newInterruptible(t)
	steps := r.steps(crashfs.New(0))
	lastSync := steps[len(steps)-1] - 2*len(r.dirs) // the removal of the records follows
	for step, crashed := lastSync+1, true; crashed; step += stride() {
		disk := crashfs.New(uint64(step))
		disk.FailAt(lastSync, syscall.EIO, false)
		disk.CrashAt(step)
		if err := r.run(disk); !strings.Contains(fmt.Sprint(err), "finishing "+r.dirs[0]) {
			t.Fatalf("the restore returns %v", err)
		}
		crashed = disk.Down()

		disk = disk.Restart(crashfs.KeepSome)
		if !r.finished(fmt.Sprint("call ", step), disk) {
			if err := r.run(disk); err != nil {
				t.Fatalf("call %d: the repeat returns %v", step, err)
			}
		}
	}
}

func TestARestoreToAFullDiskLeavesNothing(t *testing.T) {
	r := newInterruptible(t)
	for room := 1; ; room += 1 + room/4 {
		disk := crashfs.New(0)
		disk.Room(room)
		err := r.run(disk)
		if err == nil {
			r.finished(fmt.Sprint(room, " bytes"), disk)
			return
		}
		if !errors.Is(err, syscall.ENOSPC) || len(disk.Names()) > 0 {
			t.Fatalf("with %d bytes it returns %v, and leaves %v", room, err, disk.Names())
		}
	}
}

// A record that is left over after the commit must never cost a server the data it has written.
func TestADirectoryThatAServerHasUsedIsNotUnfinished(t *testing.T) {
	r := newInterruptible(t)
	disk, second := r.killedAtCommit(0), r.dirs[1]
	id, _, err := logstore.ReadIdentity(second, disk)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range disk.Names() {
		if !within(name, second) {
			disk.SetBytes(name, nil) // the first directory has moved to its machine
		}
	}
	err = unfinished.Check(disk, second)
	if !strings.Contains(fmt.Sprint(err), "then delete "+filepath.Join(second, unfinished.FileName)) {
		t.Errorf("nothing shows whether the restore has finished, but the error is %v", err)
	}

	f, err := store.OpenFile(second, id, disk)
	if err != nil {
		t.Fatal(err)
	}
	_, err = f.NextBoot()
	if err = errors.Join(err, f.Close(), unfinished.Check(disk, second)); err != nil {
		t.Fatal(err)
	}
	if err := r.run(disk); !strings.Contains(fmt.Sprint(err), second+" holds data already") {
		t.Errorf("a repeat returns %v", err)
	}
}

func TestARepeatKeepsTheFilesOfOthers(t *testing.T) {
	r := newInterruptible(t)
	killed := r.killedAtCommit(-1)
	for foreign, says := range map[string]string{
		"notes.txt":                "holds other files (notes.txt)",
		"log/notes.txt":            "files that no restore has written",
		"groups/orders/snap/x.tar": "files that no restore has written",
		"groups/other/meta.a":      "files that no restore has written",
		".hidden":                  "<nil>",
		"lost+found/x":             "<nil>",
	} {
		dir := t.TempDir()
		files := map[string][]byte{foreign: []byte("mine")}
		for _, name := range killed.Names() {
			if path, ok := strings.CutPrefix(name, r.dirs[0]); ok {
				files[path] = killed.Bytes(name)
			}
		}
		for name, data := range files {
			path := filepath.Join(dir, name)
			if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, data, 0o600)); err != nil {
				t.Fatal(err)
			}
		}

		err := r.plan.Restore(t.Context(), targetOf(dir))
		isRefused := unfinished.Check(logstore.ReadOnly(), dir) != nil
		if !strings.Contains(fmt.Sprint(err), says) || isRefused != (err != nil) ||
			string(readFile(t, filepath.Join(dir, foreign))) != "mine" {
			t.Errorf("%s: the repeat returns %v; the directory is refused: %v", foreign, err, isRefused)
		}
	}
}

func TestARepeatDoesNotDisturbARunningRestore(t *testing.T) {
	r := newInterruptible(t)
	running := targetOf(r.dirs...)
	running.Finish = func() error {
		for _, dirs := range [][]string{r.dirs, {filepath.Join(t.TempDir(), "new"), r.dirs[1]}} {
			err := r.plan.Restore(t.Context(), targetOf(dirs...))
			if !strings.Contains(fmt.Sprint(err), "in use by another restore") {
				t.Errorf("a restore to %v returns %v", dirs, err)
			}
		}
		return nil
	}
	if err := r.plan.Restore(t.Context(), running); err != nil {
		t.Fatal(err)
	}

	for _, dir := range r.dirs {
		in, err := logstore.Inspect(dir, logstore.ReadOnly())
		if err != nil || in.Identity.Cluster != running.Cluster || in.Last.Index != todayIndex+2 ||
			in.Report.Copied {
			t.Errorf("%s is %+v, %v", dir, in, err)
		}
	}
}
