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

// process is one server.
type process struct {
	program string
	args    []string
	log     string // the path of its output
	cmd     *exec.Cmd
	gone    chan struct{} // closed when the process has ended
}

// start starts the server, on the slow disk if that is not nil.
func (p *process) start(disk *slowdisk.Disk) error {
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer log.Close() // the process has its own
	p.cmd = exec.Command(p.program, p.args...)
	p.cmd.Stdout, p.cmd.Stderr = log, log
	// A group of its own, so that Ctrl+C in a terminal reaches this program alone.
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	started, gone := make(chan error), make(chan struct{})
	go func() {
		// The kernel kills the server when the thread that started it exits, so hold on to it.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		defer close(gone)
		if disk != nil {
			started <- disk.Start(p.cmd)
		} else {
			started <- p.cmd.Start()
		}
		_ = p.cmd.Wait() // every server is killed in the end
	}()
	if err := <-started; err != nil {
		p.gone = nil
		return fmt.Errorf("starting %s: %w", p.program, err)
	}
	p.gone = gone
	return nil
}

// freeze stops the process. It sends and answers nothing more, and its connections stay open, as
// when its machine loses power or its network.
func (p *process) freeze() error { return p.cmd.Process.Signal(syscall.SIGSTOP) }

// kill ends the process as 'kill -9' does, and waits until it has ended.
func (p *process) kill() {
	if p.gone == nil {
		return // it was never started
	}
	_ = p.cmd.Process.Kill() // it may have ended already
	<-p.gone
}

// ended returns an error with the end of the log if the process has ended.
func (p *process) ended() error {
	select {
	case <-p.gone:
	default:
		return nil
	}
	const most = 2000
	text, err := os.ReadFile(p.log)
	if err != nil {
		return err
	}
	return fmt.Errorf("%s has ended: %v\n%s", p.program, p.cmd.ProcessState,
		text[max(0, len(text)-most):])
}

// freeAddresses returns n addresses on loopback with free ports.
func freeAddresses(n int) (list []string, err error) {
	list = make([]string, n)
	for i := range list {
		if list[i], err = relay.FreeAddress(); err != nil {
			return nil, err
		}
	}
	return list, nil
}
