package harness

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
)

// Raftarium is the package of the raftarium binary, relative to the root of a checkout.
const Raftarium = "./server/cmd/raftarium"

// Build compiles the package pkg of the module in dir into the file output. It uses the same
// compiler settings as the Makefile, so that all builds share the cache, also across checkouts. The
// binary has no version stamp, so the build does not need git.
//
// On Windows the file gets the suffix .exe, which os/exec adds when it is asked to start output.
func Build(ctx context.Context, dir, output, pkg string) error {
	if runtime.GOOS == "windows" {
		output += ".exe"
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false",
		"-o", output, pkg)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("building %s in %s: %w\n%s", pkg, dir, err, out)
	}
	return nil
}
