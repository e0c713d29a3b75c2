//go:build unix

package e2e

import (
	"os/exec"
	"syscall"
	"testing"
)

// startGroup starts a program, and stops it and its child processes when the test ends.
func startGroup(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM)
		_ = cmd.Wait() // the exit status after a signal does not matter
	})
}
