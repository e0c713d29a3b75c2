package main

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// Who builds for the first time has no module yet. What this machine has downloaded serves as the proxy.
func TestEbitengineIsFetchedWhereItIsMissing(t *testing.T) {
	testenv.Slow(t)
	if _, err := download(".", engine); err != nil {
		t.Fatal(err)
	}
	had, err := exec.Command("go", "env", "GOMODCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOPROXY", "file://"+filepath.Join(strings.TrimSpace(string(had)), "cache", "download"))
	t.Setenv("GOFLAGS", "-modcacherw")
	t.Setenv("GOMODCACHE", t.TempDir())
	m, err := download(".", engine)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(m.Dir, "run.go")); err != nil {
		t.Error(err)
	}
}

// Another version of Ebitengine may have moved what is replaced: then this says which file it was.
// That the rest still fits is held by the compiler, and by the page in a browser.
func TestTheLeanCopyReplacesWhatIsThere(t *testing.T) {
	m, err := download(".", engine)
	if err != nil {
		t.Fatal(err)
	}
	from := m.Dir
	files := leanFiles()
	if len(files) != 8 {
		t.Errorf("lean.txt has %d files, not 8", len(files))
	}
	for name := range files {
		_, err := os.Stat(filepath.Join(from, filepath.FromSlash(name)))
		ours := name == "internal/quiet/quiet.go" ||
			name == "internal/graphicsdriver/opengl/restore_js.go"
		if (err == nil) == ours {
			t.Errorf("%s: there is such a file of Ebitengine's own: %v", name, err == nil)
		}
	}
	defs, err := os.ReadFile(filepath.Join(from, "internal", "builtinshader", "defs.go"))
	if err != nil {
		t.Fatal(err)
	}
	named := slimmed("internal/builtinshader/defs.go", defs)
	const loop = "internal/ui/ui_js.go"
	watch, err := os.ReadFile(filepath.Join(from, filepath.FromSlash(loop)))
	if err != nil {
		t.Fatal(err)
	}
	if calm := slimmed(loop, watch); bytes.Equal(calm, watch) || bytes.Contains(calm, []byte("slog")) {
		t.Errorf("%s has no watch over the sound any more, or has a log", loop)
	}
	const driver = "internal/graphicsdriver/opengl/graphics.go"
	source, err := os.ReadFile(filepath.Join(from, filepath.FromSlash(driver)))
	if err != nil || bytes.Equal(slimmed(driver, source), source) {
		t.Errorf("%s was not changed to skip clearing the canvas: %v", driver, err)
	}
	if !bytes.Contains(named, []byte("\nconst source8 =")) ||
		bytes.Contains(named, []byte("const source9")) {
		t.Error("defs.go has not the nine shaders that lean.txt names")
	}
}

// Windows lets only privileged users create symbolic links.
func TestTheLeanCopyNeedsNoSymbolicLinkAndNoAbsolutePath(t *testing.T) {
	root := t.TempDir()
	for _, name := range []string{"go.mod", "go.sum"} {
		body, err := os.ReadFile(filepath.Join("../..", name))
		if err = errors.Join(err, putFile(filepath.Join(root, name), body)); err != nil {
			t.Fatal(err)
		}
	}
	modfile, err := lean(root, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("go", "list", "-modfile="+modfile, "-m", "-f", "{{.Replace.Path}}", engine)
	cmd.Dir, cmd.Stderr = root, os.Stderr
	out, err := cmd.Output()
	copied := strings.TrimSpace(string(out))
	if err != nil || !filepath.IsLocal(copied) {
		t.Fatalf("the copy is at %q, want a path in the checkout: %v", copied, err)
	}
	if info, err := os.Lstat(filepath.Join(root, copied)); err != nil || !info.IsDir() {
		t.Errorf("%s is not a plain directory: %v", copied, err)
	}
}
