package released

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// release is a released commit.
type release struct {
	commit string

	once sync.Once // guards the build of the binary
	path string
	err  error
}

var (
	first    = &release{commit: "aa2e095f984d5d19c85125181560987aabdf0c6e"}
	latest   = &release{commit: "ce079340d2cc4252e78dfb421e7b1881a6dd193e"}
	releases = []*release{first, latest}
)

// name returns the short commit hash, which also names the release's files in testdata.
func (r *release) name() string { return r.commit[:7] }

// needHistory skips the test if the checkout lacks the commit, as a shallow clone does.
func (r *release) needHistory(t *testing.T) {
	t.Helper()
	if exec.Command("git", "cat-file", "-e", r.commit).Run() != nil {
		t.Skipf("this checkout lacks commit %s: run git fetch --unshallow", r.name())
	}
}

// program returns the path of the release's binary, which is built from the git history on first
// use.
func (r *release) program(t *testing.T) string {
	t.Helper()
	r.needHistory(t)
	r.once.Do(func() {
		r.path = filepath.Join(filepath.Dir(currentBinary), "raftarium-"+r.name())
		dir := t.TempDir()
		out, err := exec.Command("sh", "-c", `git -C ../.. archive "$0" | tar -x -C "$1"`, r.commit,
			dir).CombinedOutput()
		if err != nil {
			r.err = fmt.Errorf("%w: %s", err, out)
			return
		}
		r.err = harness.Build(t.Context(), dir, r.path, harness.Raftarium)
	})
	if r.err != nil {
		t.Fatalf("building %s: %v", r.name(), r.err)
	}
	return r.path
}

// The other tests compare the current names with the lists in testdata/names. This test fails if
// someone removed a released name from those lists to make the other tests pass.
func TestNamesOfTheLatestReleaseAreStillListed(t *testing.T) {
	latest.needHistory(t)
	files, err := exec.Command("git", "ls-tree", "--name-only", latest.commit, "testdata/names/").
		Output()
	if err != nil || len(files) == 0 {
		t.Fatalf("listing testdata/names of %s: %q, %v", latest.name(), files, err)
	}
	for _, file := range strings.Fields(string(files)) {
		released, err := exec.Command("git", "show", latest.commit+":./"+file).Output()
		if err != nil {
			t.Fatalf("reading %s of %s: %v", file, latest.name(), err)
		}
		listed, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(released)) {
			if !strings.Contains("\n"+string(listed), "\n"+line) {
				t.Errorf("%s lacks %q, which %s released", file, strings.TrimSpace(line),
					latest.name())
			}
		}
	}
}
