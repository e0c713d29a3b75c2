//go:build unix

package harness

import "syscall"

// Suspend pauses the running process until Resume is called.
func (p *Process) Suspend() error { return p.Signal(syscall.SIGSTOP) }

// Resume continues a suspended process.
func (p *Process) Resume() error { return p.Signal(syscall.SIGCONT) }
