//go:build linux || freebsd

package childproc

import "syscall"

// attributes puts a child in its own process group, so that Ctrl-C in a terminal signals only the
// parent, and makes the kernel kill the child when the parent dies.
func attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
