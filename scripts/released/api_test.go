package released

import (
	"compress/gzip"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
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

// newestReach is apidiff's finding for sim.NewestReach, the version number of the simulator's
// generator of random settings. That constant is documented to increase between releases.
const newestReach = "- ./raft/sim.NewestReach: value changed"

// TestExportedNamesKeepWorking compares today's API with each release. testdata/COMMIT.api.gz is
// the output of 'apidiff -m -w FILE MODULE' in a checkout of that commit. The output is a zip file,
// from which packages outside the compatibility promise may be removed.
func TestExportedNamesKeepWorking(t *testing.T) {
	for _, r := range releases {
		t.Run(r.name(), func(t *testing.T) {
			incompatible, compatible := diffAPI(t, r)
			for line := range strings.Lines(incompatible) {
				if strings.HasPrefix(line, "- ") && !unpromised.MatchString(line) &&
					!isAlias(line) && !strings.HasPrefix(line, newestReach) {
					t.Errorf("a program written against %s breaks: %s", r.name(), line[2:])
				}
			}
			if r == latest {
				checkAdditions(t, compatible)
			}
		})
	}
}

// diffAPI returns the two sections of apidiff's report on the changes since a release.
func diffAPI(t *testing.T, r *release) (incompatible, compatible string) {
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
	cmd := exec.Command("go", "run", apidiff, "-m", old, module)
	cmd.Dir = "../.."
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	incompatible, compatible, _ = strings.Cut(string(out), "Compatible changes:\n")
	return incompatible, compatible
}

// addition matches apidiff's line for a new package, or for a new name in a package. It captures
// the path of the new package, or the path of the existing package and the name.
var addition = regexp.MustCompile(
	`^- (?:package ` + module + `/(\S+)|\./([^.]+)(\.\S+)): added`)

// checkAdditions fails for each name that is newly exported outside the supported packages, because
// every exported name has to keep working. testdata/unsupported-exports.txt lists the names that
// were added after the latest release but before this check existed.
func checkAdditions(t *testing.T, changes string) {
	supported := supportedPackages(t)
	known := strings.Fields(readFile(t, "testdata/unsupported-exports.txt"))
	for line := range strings.Lines(changes) {
		m := addition.FindStringSubmatch(line)
		if m == nil || unpromised.MatchString(line) {
			continue
		}
		pkg, name := m[1]+m[2], m[1]+m[2]+m[3]
		if !slices.Contains(supported, pkg) && !slices.Contains(known, name) {
			t.Errorf("%s is newly exported, but docs/go-packages.md does not list %s as supported. "+
				"Unexport it, or move it to a package under internal/.", name, pkg)
		}
	}
}

// supportedPackages returns the packages in the table of supported packages in the manual.
func supportedPackages(t *testing.T) (paths []string) {
	_, section, _ := strings.Cut(readFile(t, "../../docs/go-packages.md"), "## Supported packages\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, m := range regexp.MustCompile("(?m)^\\| `([a-z/]+)` \\|").FindAllStringSubmatch(section, -1) {
		paths = append(paths, m[1])
	}
	if len(paths) == 0 {
		t.Fatal(`docs/go-packages.md has no table under the heading "Supported packages"`)
	}
	return paths
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
