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

// deliberateChanges lists the exported names that were removed, changed or added on purpose, each with its
// reason. Only names that the latest release's manual does not show belong here. A key is the start
// of apidiff's finding, after "./".
var deliberateChanges = map[string]string{
	"raft/sim.NewestReach: value changed":    "it is documented to increase between releases",
	"server.(*Server).NeedsSecret: removed":  "the secret is never sent",
	"server/hub.Config.NeedsSecret: removed": "the secret is never sent",
	"server.Config.Forgetful: removed":       "a memory store must be safe without a setting",

	"server.Config.RequireToken: removed": "a server requires its token by default",
	"server/attach.FromOwnPage: removed":  "package authz decides all access",
	"server/attach.NewAsked: changed":     "package authz decides all access",

	"server/supervisor.(*Supervisor).URL: removed":     "Links replaces it, because a URL can need a key",
	"server/supervisor.(*Supervisor).Scheme: removed":  "Links replaces it",
	"server/supervisor.(*Supervisor).Outside: removed": "Links replaces it",
	"server/supervisor.(*Supervisor).Links: added":     "run prints these URLs",
	"server/attach.(*Page).Links: added":               "attach and tap print these URLs",
}

// isDeliberate reports whether deliberateChanges has a line of apidiff's output.
func isDeliberate(line string) bool {
	for finding := range deliberateChanges {
		if strings.HasPrefix(line, "- ./"+finding) {
			return true
		}
	}
	return false
}

// TestExportedNamesKeepWorking compares today's API with each release. testdata/VERSION.api.gz is
// the output of 'apidiff -m -w FILE MODULE' in a checkout of that release. Despite its name, the
// file is a zip archive. You can delete packages from it that the compatibility promise omits.
func TestExportedNamesKeepWorking(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	program, current := filepath.Join(dir, "apidiff"), filepath.Join(dir, "current")
	runGoTool(t, dir, "go", "install", apidiff)
	runGoTool(t, dir, program, "-m", "-w", current, module)
	for _, r := range releases {
		t.Run(r.version, func(t *testing.T) {
			report := runGoTool(t, dir, program, "-m", r.unpackAPI(t), current)
			incompatible, compatible, _ := strings.Cut(report, "Compatible changes:\n")
			for line := range strings.Lines(incompatible) {
				if strings.HasPrefix(line, "- ") && !unpromised.MatchString(line) &&
					!isAlias(line) && !isDeliberate(line) {
					t.Errorf("a program written against %s breaks: %s", r.version, line[2:])
				}
			}
			if r == latest {
				checkAdditions(t, compatible)
			}
		})
	}
}

// runGoTool runs a command in the root of the checkout, and returns its output. Programs are
// installed into bin. It uses the build flags of harness.Build, so that Go can reuse cached packages.
func runGoTool(t *testing.T, bin string, command ...string) string {
	t.Helper()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = "../.."
	cmd.Env = append(os.Environ(), "GOBIN="+bin, "CGO_ENABLED=0",
		"GOFLAGS="+os.Getenv("GOFLAGS")+" -trimpath -buildvcs=false")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%q: %v\n%s", command, err, out)
	}
	return string(out)
}

// unpackAPI decompresses the release's API into a temporary file, and returns its path.
func (r *release) unpackAPI(t *testing.T) string {
	f, err := os.Open(filepath.Join("testdata", r.version+".api.gz"))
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
	path := filepath.Join(t.TempDir(), "api")
	if err := os.WriteFile(path, api, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// addition matches apidiff's line for a new package, or for a new name in a package. It captures
// the path of the new package, or the path of the existing package and the name.
var addition = regexp.MustCompile(
	`^- (?:package ` + module + `/(\S+)|\./([^.]+)(\.\S+)): added`)

// wireAdditions lists the fields that server/wire has gained since the latest release, each with
// its reason. The package is not supported, but it defines the JSON of the HTTP API and the frames
// of the event stream, whose fields must be exported. Keys have the form "Type.Field".
var wireAdditions = map[string]string{}

// checkAdditions fails for each name that is newly exported outside the supported packages, because
// programs should have no reason to import the others.
func checkAdditions(t *testing.T, changes string) {
	supported := supportedPackages(t)
	for line := range strings.Lines(changes) {
		m := addition.FindStringSubmatch(line)
		if m == nil || unpromised.MatchString(line) || isDeliberate(line) {
			continue
		}
		pkg, name := m[1]+m[2], m[1]+m[2]+m[3]
		if pkg == "server/wire" {
			if wireAdditions[strings.TrimPrefix(m[3], ".")] == "" {
				t.Errorf("%s is newly exported. If it is a field that the protocol needs, add it "+
					"to wireAdditions with the reason. Otherwise move it under internal/.", name)
			}
		} else if !slices.Contains(supported, pkg) {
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
