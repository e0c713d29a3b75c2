package main

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"

	"github.com/raftarium/raftarium/scripts/internal/relay"
	"github.com/raftarium/raftarium/scripts/internal/slowdisk"
)

// process is a server process, which can be stopped and restarted.
type process struct {
	program string
	args    []string
	data    string // path of the data directory
	log     string // path of the file for stdout and stderr
	cmd     *exec.Cmd
	exited  chan struct{} // closed when the process has exited
}

// start starts the process. If disk is not nil, it delays the fsync calls of the process.
func (p *process) start(disk *slowdisk.Disk) error {
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer log.Close() // the child has its own descriptor
	p.cmd = exec.Command(p.program, p.args...)
	p.cmd.Stdout, p.cmd.Stderr = log, log
	// Use a separate process group, so that Ctrl+C in a terminal reaches only the benchmark.
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	started, exited := make(chan error), make(chan struct{})
	go func() {
		// Pdeathsig kills the child when the thread that started it exits, so keep this thread
		// alive.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		defer close(exited)
		if disk != nil {
			started <- disk.Start(p.cmd)
		} else {
			started <- p.cmd.Start()
		}
		_ = p.cmd.Wait() // servers are stopped by signals, so the exit status is irrelevant
	}()
	if err := <-started; err != nil {
		p.exited = nil
		return fmt.Errorf("starting %s: %w", p.program, err)
	}
	p.exited = exited
	return nil
}

// freeze suspends the process with SIGSTOP. It stops responding but its connections stay open, as
// if its machine had lost power or network.
func (p *process) freeze() error { return p.cmd.Process.Signal(syscall.SIGSTOP) }

// kill sends SIGKILL and waits for the process to exit.
func (p *process) kill() { p.stop(syscall.SIGKILL) }

// stop sends a signal and waits for the process to exit.
func (p *process) stop(signal syscall.Signal) {
	if p.exited == nil {
		return // never started
	}
	_ = p.cmd.Process.Signal(signal) // it may have exited already
	<-p.exited
}

// exitError returns nil while the process is running. After it has exited, exitError returns an
// error that includes the tail of its log.
func (p *process) exitError() error {
	select {
	case <-p.exited:
	default:
		return nil
	}
	const maxLogBytes = 2000
	text, err := os.ReadFile(p.log)
	if err != nil {
		return err
	}
	return fmt.Errorf("%s has ended: %v\n%s", p.program, p.cmd.ProcessState,
		text[max(0, len(text)-maxLogBytes):])
}

// freeAddresses returns n loopback addresses with unused ports.
func freeAddresses(n int) (list []string, err error) {
	list = make([]string, n)
	for i := range list {
		if list[i], err = relay.FreeAddress(); err != nil {
			return nil, err
		}
	}
	return list, nil
}
