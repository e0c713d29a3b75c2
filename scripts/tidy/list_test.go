package tidy

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"
)

const module = "github.com/raftarium/raftarium/"

// platforms are those that the project is built for: the server's and the page's.
var platforms = [][]string{{"GOOS=linux", "GOARCH=amd64"}, {"GOOS=js", "GOARCH=wasm"}}

// pkg is the go command's description of a package.
type pkg struct {
	ImportPath string
	Name       string
	Dir        string
	Imports    []string
	Deps       []string
	GoFiles    []string
}

// name returns the package's folder within the project.
func (p *pkg) name() string { return strings.TrimPrefix(p.ImportPath, module) }

// listed caches the results of list, by platform. The tests do not run in parallel.
var listed = map[string][]pkg{}

// list returns the project's packages with at least one file on a platform.
func list(t *testing.T, env []string) (ps []pkg) {
	t.Helper()
	platform := strings.Join(env, " ")
	if known, ok := listed[platform]; ok {
		return known
	}
	const fields = "-json=ImportPath,Name,Dir,Imports,Deps,GoFiles"
	out := goOutput(t, env, "list", "-e", fields, module+"...")
	// The example is a separate module, but follows the same rules.
	out = append(out, goOutput(t, env, "list", "-C=../../server/example", "-e", fields, "./...")...)
	for dec := json.NewDecoder(bytes.NewReader(out)); dec.More(); {
		var p pkg
		if err := dec.Decode(&p); err != nil {
			t.Fatalf("reading the list of packages: %v", err)
		}
		if len(p.GoFiles) > 0 {
			ps = append(ps, p)
		}
	}
	listed[platform] = ps
	return ps
}

// goOutput runs the go command for a platform, and returns its standard output.
func goOutput(t *testing.T, env []string, args ...string) []byte {
	t.Helper()
	cmd := exec.Command("go", args...)
	cmd.Env, cmd.Stderr = append(os.Environ(), append(env, "CGO_ENABLED=0")...), os.Stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("running go %s: %v", args[0], err)
	}
	return out
}
