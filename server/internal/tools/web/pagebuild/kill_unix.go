//go:build unix

package pagebuild

import (
	"os/exec"
	"syscall"
)

// killGroupOnCancel makes the cancellation of cmd kill its whole process group, including any child
// processes.
func killGroupOnCancel(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}
