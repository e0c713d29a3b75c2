//go:build unix && !linux && !freebsd

package childproc

import "syscall"

// attributes puts a child in its own process group, so that Ctrl-C in a terminal signals only the
// parent. These systems have no parent-death signal. The child must instead exit when its standard
// input is closed, which a suspended child notices only after it is resumed.
func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
