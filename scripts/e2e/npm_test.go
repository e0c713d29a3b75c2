package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// npmModules installs the packages of package-lock.json in a temporary directory, and returns its
// node_modules. The browser tests of 'make test' do not use it.
var npmModules = sync.OnceValues(func() (string, error) {
	dir, err := os.MkdirTemp("", "raftarium-npm")
	if err != nil {
		return "", err
	}
	atEnd(func() { _ = os.RemoveAll(dir) })
	out, err := exec.Command("sh", "-c", `cp package.json package-lock.json "$0" && cd "$0" &&
		npm ci --include=dev --omit=optional --ignore-scripts --prefer-offline --no-audit`, dir).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("installing the tests' npm packages: %w\n%s", err, out)
	}
	return filepath.Join(dir, "node_modules"), nil
})

// npmScript returns the source of a file in one of the packages of package.json.
func npmScript(t testing.TB, name string) string {
	t.Helper()
	testenv.Program(t, "npm")
	dir, err := npmModules()
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(source)
}
