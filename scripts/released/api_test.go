package released

import (
	"compress/gzip"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const (
	module  = "github.com/raftarium/raftarium"
	apidiff = "golang.org/x/exp/cmd/apidiff@v0.0.0-20261211212107-2c960c75c82f"
)

// unpromised matches apidiff's findings in the packages of the page and of the build scripts, which are
// not covered by the compatibility promise.
var unpromised = regexp.MustCompile(`^- (\./|package .*/raftarium/)(viz|wasm|scripts)\b`)

// newestReach is apidiff's finding for sim.NewestReach, a constant that is documented to increase
// between releases.
const newestReach = "- ./raft/sim.NewestReach: value changed"

// TestExportedNamesKeepWorking compares today's API with each release. testdata/COMMIT.api.gz is
// the output of 'apidiff -m -w FILE MODULE' in a checkout of that commit. The output is a zip file,
// from which packages outside the compatibility promise may be removed.
func TestExportedNamesKeepWorking(t *testing.T) {
	for _, r := range releases {
		t.Run(r.name(), func(t *testing.T) { compareAPI(t, r) })
	}
}

// compareAPI reports each change that breaks a program written against a release.
func compareAPI(t *testing.T, r *release) {
	f, err := os.Open(filepath.Join("testdata", r.name()+".api.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	api, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	old := filepath.Join(t.TempDir(), "api")
	if err := os.WriteFile(old, api, 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("go", "run", apidiff, "-m", "-incompatible", old, module)
	cmd.Dir = "../.."
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for line := range strings.Lines(string(out)) {
		if strings.HasPrefix(line, "- ") && !unpromised.MatchString(line) &&
			!isAlias(line) && !strings.HasPrefix(line, newestReach) {
			t.Errorf("a program written against %s breaks: %s", r.name(), line[2:])
		}
	}
}
