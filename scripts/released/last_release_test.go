package released

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// The version and the commit of the last release.
const (
	lastVersion = "0.12"
	lastCommit  = "7cd2dae633f9f5d7ca6ee34d8d3b9892f92d0246"
)

// releasedBinary returns the path of the last release's raftarium binary, which is built from the
// git history on first use.
func releasedBinary(t *testing.T) string {
	t.Helper()
	testenv.History(t, lastCommit)
	path, err := buildRelease()
	if err != nil {
		t.Fatalf("building release %s: %v", lastVersion, err)
	}
	return path
}

var buildRelease = sync.OnceValues(func() (string, error) {
	dir := filepath.Dir(currentBinary)
	source, path := filepath.Join(dir, "source"), filepath.Join(dir, "raftarium-"+lastVersion)
	if err := os.Mkdir(source, 0o750); err != nil {
		return "", err
	}

	export := exec.Command("sh", "-c", `git archive "$0" | tar -x -C "$1"`, lastCommit, source)
	export.Dir = checkout
	if out, err := export.CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	return path, harness.Build(context.Background(), source, path, harness.Raftarium)
})

// releasedFile returns a file of the last release. path is relative to the root of the repository.
func releasedFile(t *testing.T, path string) string {
	t.Helper()
	testenv.History(t, lastCommit)
	text, err := exec.Command("git", "show", lastCommit+":"+path).Output()
	if err != nil {
		t.Fatalf("reading %s of release %s: %v", path, lastVersion, err)
	}
	return string(text)
}

// releasedSources returns the paths of the Go files, other than tests, in a directory of the last
// release.
func releasedSources(t *testing.T, dir string) []string {
	t.Helper()
	testenv.History(t, lastCommit)
	out, err := exec.Command("git", "ls-tree", "--full-tree", "--name-only", lastCommit, dir+"/").Output()
	if err != nil {
		t.Fatalf("listing %s of release %s: %v", dir, lastVersion, err)
	}
	return slices.DeleteFunc(strings.Fields(string(out)), func(file string) bool {
		return !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go")
	})
}
