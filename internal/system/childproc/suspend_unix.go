//go:build unix

package childproc

import (
	"os"
	"syscall"
)

// Suspend suspends a process if stop is true, and resumes it otherwise.
func Suspend(p *os.Process, stop bool) error {
	if stop {
		return p.Signal(syscall.SIGSTOP)
	}
	return p.Signal(syscall.SIGCONT)
}
