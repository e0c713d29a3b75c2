package released

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// release is a released version. Its files in testdata are named after the version.
type release struct {
	version string
	commit  string

	once sync.Once // guards the build of the binary
	path string
	err  error
}

var (
	v01      = &release{version: "0.1", commit: "aa2e095f984d5d19c85125181560987aabdf0c6e"}
	v02      = &release{version: "0.2", commit: "ce079340d2cc4252e78dfb421e7b1881a6dd193e"}
	v03      = &release{version: "0.3", commit: "91d5d96ab892cb55847ecb0a1be69a8c10577d3a"}
	v04      = &release{version: "0.4", commit: "de6cabb4927aa1ab23d96f50a89832d4c899c0d7"}
	v05      = &release{version: "0.5", commit: "62d2b68b6dfd4450b708a9b0385c41edbd688fb4"}
	v06      = &release{version: "0.6", commit: "95870bdd7c9940968218c4a783f8e9f6f8fcb437"}
	v07      = &release{version: "0.7", commit: "810c9e6e44765af23149f07ef4b8d3e15a2a983e"}
	v08      = &release{version: "0.8", commit: "21dd667e68ebd5143f3e03aa8fb9a3bfdd7cb38e"}
	v09      = &release{version: "0.9", commit: "2b3f7b6494aab66738245f943153a882110cb2c1"}
	v010     = &release{version: "0.10", commit: "6a46192af1b983f254f8ee05c10f452774b4e82b"}
	v011     = &release{version: "0.11", commit: "54fd5520ab75037b05156d62e5906ad8b3efd4c8"}
	v012     = &release{version: "0.12", commit: "7cd2dae633f9f5d7ca6ee34d8d3b9892f92d0246"}
	releases = []*release{v01, v02, v03, v04, v05, v06, v07, v08, v09, v010, v011, v012}
	latest   = releases[len(releases)-1]
)

// program returns the path of the release's binary, which is built from the git history on first
// use. With -short it skips the test, unless the release is the latest.
func (r *release) program(t *testing.T) string {
	t.Helper()
	if r != latest {
		testenv.SkipIfShort(t) // builds an earlier release
	}
	testenv.History(t, r.commit)
	r.once.Do(func() {
		r.path = filepath.Join(filepath.Dir(currentBinary), "raftarium-"+r.version)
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
		t.Fatalf("building %s: %v", r.version, r.err)
	}
	return r.path
}

func TestEveryReleaseBuilds(t *testing.T) {
	for _, r := range releases {
		r.program(t)
	}
}

// The other tests compare the current names with the lists in testdata/names. This test fails if
// someone removed a released name from those lists to make the other tests pass.
func TestNamesOfTheReleasesAreStillListed(t *testing.T) {
	for _, r := range releases[1:] { // 0.1 has no lists
		t.Run(r.version, r.checkListedNames)
	}
}

// The tests of package static open these samples, so they must stay as they were released.
func TestSamplesOfSavedWorkAreUnchanged(t *testing.T) {
	testenv.History(t, v04.commit)
	for _, name := range []string{"export-1.json", "link-1.txt", "storage-1.json"} {
		path := "static/testdata/work/" + name
		released, err := exec.Command("git", "show", v04.commit+":"+path).Output()
		if err != nil || string(released) != readFile(t, "../../"+path) {
			t.Errorf("%s is not the sample of release 0.4: %v", path, err)
		}
	}
}

// A browser test opens each link in this file.
func TestReleasedScriptLinksAreStillListed(t *testing.T) {
	for _, r := range releases[slices.Index(releases, v07):] {
		testenv.History(t, r.commit)
		r.checkLinesAreKept(t, "../../internal/learn/script/testdata/links.txt")
	}
}

func (r *release) checkListedNames(t *testing.T) {
	testenv.History(t, r.commit)
	files, err := exec.Command("git", "ls-tree", "--name-only", r.commit, "testdata/names/").
		Output()
	if err != nil || len(files) == 0 {
		t.Fatalf("listing testdata/names of %s: %q, %v", r.version, files, err)
	}
	for _, file := range strings.Fields(string(files)) {
		r.checkLinesAreKept(t, file)
	}
}

// checkLinesAreKept checks that a file still has every line that it had in the release.
func (r *release) checkLinesAreKept(t *testing.T, file string) {
	released, err := exec.Command("git", "show", r.commit+":./"+file).Output()
	if err != nil {
		t.Fatalf("reading %s of %s: %v", file, r.version, err)
	}
	listed := "\n" + readFile(t, file)
	for line := range strings.Lines(string(released)) {
		if !strings.Contains(listed, "\n"+line) {
			t.Errorf("%s lacks %q, which %s released", file, strings.TrimSpace(line), r.version)
		}
	}
}
