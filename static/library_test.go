package static

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// TestLibrary runs the tests in testdata of modules that need no document. It
// needs Node and is skipped without; the browser tests use the same modules in a page.
func TestLibrary(t *testing.T) {
	node, err := exec.LookPath("node")
	if err != nil {
		t.Skip("there is no node")
	}
	const tooOld = "process.exit(+(parseInt(process.versions.node) < 20))"
	if exec.Command(node, "-e", tooOld).Run() != nil {
		t.Skip("these tests need Node.js 20 or later")
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(dir, os.DirFS("testdata")); err != nil {
		t.Fatal(err)
	}
	err = os.WriteFile(filepath.Join(dir, "package.json"), []byte(`{"type":"module"}`), 0o644)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(node, "--test", "--test-reporter=tap", "lib.test.mjs", "lessons.test.mjs")
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
