//go:build unix && !linux

package lockrun

import "syscall"

func groupAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// onlyZombies returns false, because these systems always reap orphans.
func onlyZombies(int) bool { return false }
