package released

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// checkout is the root of the repository.
const checkout = "../.."

// currentBinary is the path of the raftarium binary that is built from this checkout.
var currentBinary string

func TestMain(m *testing.M) {
	if testenv.LeftToCheck("upgrades") {
		return
	}
	dir, err := os.MkdirTemp("", "released")
	if err == nil {
		currentBinary = filepath.Join(dir, "raftarium")
		err = harness.Build(context.Background(), checkout, currentBinary, harness.Raftarium)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	status := m.Run()
	_ = os.RemoveAll(dir)
	os.Exit(status)
}

// run runs raftarium and returns its output. It fails the test if the exit status is not 0.
func run(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.Command(currentBinary, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("raftarium %q: %v\n%s", args, err, out)
	}
	return string(out)
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
