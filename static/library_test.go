package static

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// passedTest matches the report of a test that passed, in the TAP format.
var passedTest = regexp.MustCompile(`(?m)^# Subtest: .*\nok .*\n(  .*\n)*`)

// TestLibrary runs the tests in testdata of modules that need no document. It
// needs Node and is skipped without; the browser tests use the same modules in a page.
func TestLibrary(t *testing.T) {
	testenv.Slow(t)
	node := testenv.Node(t)
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(dir, os.DirFS("testdata")); err != nil {
		t.Fatal(err)
	}
	err := os.WriteFile(filepath.Join(dir, "package.json"), []byte(`{"type":"module"}`), 0o644)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(node, "--test", "--test-reporter=tap", "lib.test.mjs", "lessons.test.mjs",
		"editor.test.mjs", "saved-work.test.mjs", "work-files.test.mjs", "carry-over.test.mjs",
		"course.test.mjs", "marks.test.mjs", "clipboard.test.mjs", "links.test.mjs",
		"pasted-logs.test.mjs", "search.test.mjs", "halves.test.mjs", "keys.test.mjs")
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("the tests in static/testdata failed: %v\n%s", err, passedTest.ReplaceAll(out, nil))
	}
}
