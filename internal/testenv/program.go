package testenv

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// BuildRaftarium builds the raftarium program of the checkout at root, and writes it to dir, which
// must be an absolute path.
func BuildRaftarium(root, dir string) error {
	// Go does not cache linked programs, but it skips the link if the output file is up to date.
	if built, err := os.ReadFile(filepath.Join(root, "bin/raftarium")); err == nil {
		if err := os.WriteFile(filepath.Join(dir, "raftarium"), built, 0o700); err != nil {
			return err
		}
	}
	build := exec.Command("go", "build", "-o", dir, "./server/cmd/raftarium")
	build.Dir, build.Env = root, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}
