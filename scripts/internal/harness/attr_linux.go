package harness

import "syscall"

// attributes puts a child in its own process group, so that Ctrl-C in a terminal signals only this
// program, and makes the kernel kill the child when this program exits.
func attributes(bool) *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
