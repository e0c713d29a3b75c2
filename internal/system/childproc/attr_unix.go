//go:build unix && !linux && !freebsd

package childproc

import "syscall"

// attributes puts a child in its own process group, so that Ctrl-C in a terminal signals only the
// parent. These systems have no parent-death signal, so the child must exit by itself when its
// standard input is closed. A suspended child therefore outlives its parent until it is resumed.
func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
