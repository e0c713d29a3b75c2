package childproc

import (
	"io"
	"os/exec"
	"runtime"
)

// Starter starts child processes that do not outlive this process, even if it crashes.
//
// On Linux the kernel kills a child, even a suspended one, when the thread that started it exits.
// A Starter therefore starts all children from one dedicated thread, which runs until Close.
type Starter struct {
	work chan func()
	done chan struct{}
}

// NewStarter returns a Starter. The caller must call Close when it is no longer needed.
func NewStarter() *Starter {
	s := &Starter{work: make(chan func()), done: make(chan struct{})}
	go func() {
		runtime.LockOSThread()
		defer close(s.done)
		for f := range s.work {
			f()
		}
	}()
	return s
}

// Start starts cmd in its own process group, so that Ctrl-C in a terminal does not reach it. It
// returns the pipe to the child's standard input. 'raftarium serve --with-parent' exits when that
// pipe is closed.
func (s *Starter) Start(cmd *exec.Cmd) (pipe io.Closer, err error) {
	if pipe, err = cmd.StdinPipe(); err != nil {
		return nil, err
	}
	cmd.SysProcAttr = attributes()
	result := make(chan error)
	s.work <- func() { result <- cmd.Start() }
	if err := <-result; err != nil {
		_ = pipe.Close()
		return nil, err
	}
	return pipe, nil
}

// Close stops the Starter's thread. Call it after all children have exited, because on Linux it
// kills any child that is still running.
func (s *Starter) Close() {
	close(s.work)
	<-s.done
}
