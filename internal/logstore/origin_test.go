package logstore

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// opened opens and closes a store in a real directory, and returns what recovery found.
func opened(t *testing.T, dir string, opt FileOptions) (rep Report, doubtful bool) {
	t.Helper()
	f, err := OpenFileWith(dir, Identity{Cluster: [16]byte{1}, Node: 1}, OS(), opt)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := f.Close(); err != nil {
			t.Error(err)
		}
	}()
	im, err := f.Load()
	if err != nil {
		t.Fatal(err)
	}
	return f.Report(), im.Doubtful
}

// written creates a data directory that contains a saved vote.
func written(t *testing.T) string {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("copies are noticed on Linux alone")
	}
	dir := filepath.Join(t.TempDir(), "S1")
	f, err := OpenFile(dir, Identity{Cluster: [16]byte{1}, Node: 1}, OS())
	if err != nil {
		t.Fatal(err)
	}
	err = f.Write([]raft.Write{{ID: 1, HardState: true, Term: 3, Vote: 2}})
	if err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	if note, found, err := readOrigin(OS(), dir); err != nil || !found {
		t.Skipf("this file system tells no file from its copy: %+v, %v", note, err)
	}
	return dir
}

// copied copies a directory as a backup tool does, preserving owners, modes and times.
func copied(t *testing.T, dir string) string {
	t.Helper()
	to := dir + "-copy"
	if out, err := exec.Command("cp", "-a", dir, to).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return to
}

// A store that was restored from a copy is marked as doubtful (it may have lost data), and the mark
// survives a restart.
func TestACopyStartsInDoubt(t *testing.T) {
	dir := written(t)
	copy := copied(t, dir)
	if rep, doubtful := opened(t, dir, FileOptions{}); rep.Copied || doubtful {
		t.Errorf("where it always was: copied %v, in doubt %v", rep.Copied, doubtful)
	}
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(copy, dir); err != nil {
		t.Fatal(err)
	}
	if in, err := Inspect(dir, ReadOnly()); err != nil || !in.Report.Copied {
		t.Errorf("who looks is told %+v, %v", in, err)
	}
	if rep, doubtful := opened(t, dir, FileOptions{}); !rep.Copied || !doubtful {
		t.Errorf("restored: copied %v, in doubt %v", rep.Copied, doubtful)
	}
	if rep, doubtful := opened(t, dir, FileOptions{}); !rep.Copied || !doubtful {
		t.Errorf("at the next start: copied %v, in doubt %v", rep.Copied, doubtful)
	}
	if rep, doubtful := opened(t, dir, FileOptions{Moved: true}); rep.Copied || doubtful {
		t.Errorf("when it was only moved: copied %v, in doubt %v", rep.Copied, doubtful)
	}
	if _, doubtful := opened(t, dir, FileOptions{}); doubtful {
		t.Error("the doubt comes back")
	}
}

// The Moved option is needed only at the first start in the new location.
func TestADirectoryThatWasMovedWholeIsTrusted(t *testing.T) {
	dir := copied(t, written(t))
	for _, opt := range []FileOptions{{Moved: true}, {}} {
		if _, doubtful := opened(t, dir, opt); doubtful {
			t.Errorf("it is in doubt with %+v", opt)
		}
	}
}

// The copy also has a torn log tail, so it must stay doubtful (possibly incomplete) despite the
// Moved option.
func TestMovedEndsNoOtherDoubt(t *testing.T) {
	dir := copied(t, written(t))
	logs, err := filepath.Glob(filepath.Join(dir, "log", "*.seg"))
	if err != nil || len(logs) != 1 {
		t.Fatal(logs, err)
	}
	b, err := os.ReadFile(logs[0])
	if err != nil {
		t.Fatal(err)
	}
	b[segmentHead+20] ^= 1
	if err := os.WriteFile(logs[0], b, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, opt := range []FileOptions{{}, {Moved: true}, {}} {
		if _, doubtful := opened(t, dir, opt); !doubtful {
			t.Errorf("it is trusted with %+v", opt)
		}
	}
}

// A directory is not treated as a copy if an older version created it, if it was renamed or its
// group was changed, or if its origin file is unreadable.
func TestADirectoryWithoutANoteIsTakenAsItIs(t *testing.T) {
	dir := written(t)
	path := filepath.Join(dir, originName)
	for what, change := range map[string]func() error{
		"no note":       func() error { return os.Remove(path) },
		"a broken note": func() error { return os.WriteFile(path, []byte("x"), 0o600) },
		"a new name": func() error {
			old := dir
			dir, path = dir+"x", filepath.Join(dir+"x", originName)
			return os.Rename(old, dir)
		},
		"another mode": func() error { return os.Chmod(path, 0o644) },
	} {
		if err := change(); err != nil {
			t.Fatal(err)
		}
		if rep, doubtful := opened(t, dir, FileOptions{}); rep.Copied || doubtful {
			t.Errorf("with %s: copied %v, in doubt %v", what, rep.Copied, doubtful)
		}
		if _, found, err := readOrigin(OS(), dir); !found || err != nil {
			t.Errorf("with %s it gets no note: %v", what, err)
		}
	}
}

// Metadata that a file system does not report is ignored when origins are compared.
func TestUnknownMetadataDoesNotIndicateACopy(t *testing.T) {
	noted := origin{"ext4", 12, 99}
	for now, want := range map[origin]bool{
		noted:             false,
		{"ext4", 13, 99}:  true,
		{"ext4", 12, 100}: true,
		{"ext4", 12, 0}:   false,
		{"xfs", 12, 99}:   true,
		{"", 0, 0}:        false,
		{"", 13, 100}:     false,
	} {
		if got := now.differs(noted); got != want {
			t.Errorf("%+v instead of %+v: %v", now, noted, got)
		}
	}
}

// A copy may have lost its vote, so it must get Image.Forgot. That also holds if the copy has a
// torn last batch, or was made while the original was recovering from a torn batch.
func TestACopyWithATornBatchIsForgot(t *testing.T) {
	testenv.WithoutRace(t)
	forgot := func(dir string) bool {
		f, err := OpenFile(dir, Identity{Cluster: [16]byte{1}, Node: 1}, OS())
		if err != nil {
			t.Fatal(err)
		}
		im, err := f.Load()
		if err = errors.Join(err, f.Close()); err != nil || !im.Doubtful {
			t.Fatalf("%s: doubtful is %v, %v", dir, im.Doubtful, err)
		}
		return im.Forgot
	}
	for _, openedBefore := range []bool{false, true} {
		dir := written(t)
		f, err := OpenFile(dir, Identity{Cluster: [16]byte{1}, Node: 1}, OS())
		if err != nil {
			t.Fatal(err)
		}
		_, err = f.tail.WriteAt(make([]byte, 40), f.end)
		if err = errors.Join(err, f.Close()); err != nil {
			t.Fatal(err)
		}
		if openedBefore && forgot(dir) {
			t.Fatal("the original has only a torn batch, but Forgot is set")
		}
		to := copied(t, dir)
		for _, open := range []string{"first", "second"} {
			if !forgot(to) {
				t.Errorf("opened before the copy: %v; Forgot is not set when the copy is opened a %s time",
					openedBefore, open)
			}
		}
	}
}

// withoutOrigins is the real file system as it behaves on macOS and Windows.
type withoutOrigins struct{ FS }

func (withoutOrigins) origin(string) (origin, error) { return origin{}, nil }

func TestAnUndetectableCopyIsReportedAsUnknown(t *testing.T) {
	dir := written(t)
	if in, err := Inspect(dir, ReadOnly()); err != nil || in.Report.CopyUnknown {
		t.Errorf("the original: %+v, %v", in, err)
	}
	in, err := Inspect(copied(t, dir), withoutOrigins{ReadOnly()})
	if err != nil || in.Report.Copied || !in.Report.CopyUnknown {
		t.Errorf("a copy on another system: %+v, %v", in, err)
	}
}
