//go:build unix && !linux

package harness

import "syscall"

// attributes puts a child in its own process group only if the child exits by itself when this
// program does. Any other child must receive the terminal's Ctrl-C, because the kernel does not
// kill it.
func attributes(exitsWithParent bool) *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: exitsWithParent}
}
