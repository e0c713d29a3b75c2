package harness

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/slowdisk"
)

// withParent is the flag that makes 'raftarium serve' exit when its standard input is closed.
const withParent = "--with-parent"

// logTailBytes is how much of the log an exit error includes.
const logTailBytes = 2000

// ErrNotRunning is returned for an operation that needs a running process.
var ErrNotRunning = errors.New("the process is not running")

// Process is a child process that can be stopped and restarted. On Linux, the kernel kills it when
// this program exits. Set the fields before the first call to Start. The methods are safe for
// concurrent use.
type Process struct {
	// Log is the path of the file to which the output of every run is appended.
	Log string
	// Env is the environment of the process. If it is nil, the process inherits this program's.
	Env []string
	// Dir is the working directory of the process. If it is empty, it is this program's.
	Dir string
	// Disk, if it is not nil, delays the fsync calls of the process.
	Disk *slowdisk.Disk
	// StopTimeout is how long Stop waits before it kills the process. Zero means no limit.
	StopTimeout time.Duration
	// OnExit, if it is not nil, is called when the process exits without a call to Stop.
	OnExit func(state *os.ProcessState)

	mu     sync.Mutex
	latest *run // nil before the first successful Start
}

// run is one execution of a Process.
type run struct {
	cmd     *exec.Cmd
	stdin   io.Closer
	exited  chan struct{} // closed when the process has exited
	err     error         // result of cmd.Wait; valid after exited is closed
	stopped bool          // Stop was called; guarded by Process.mu
}

// Start runs command, which is a program and its arguments. It fails if the process is running.
func (p *Process) Start(command []string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.latest.running() {
		return fmt.Errorf("starting %s: its previous run has not exited", command[0])
	}

	log, err := os.OpenFile(p.Log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer log.Close() // the child has its own descriptor
	fmt.Fprintln(log, "-- starting", strings.Join(command, " "))

	r := &run{cmd: exec.Command(command[0], command[1:]...), exited: make(chan struct{})}
	r.cmd.Dir, r.cmd.Env, r.cmd.Stdout, r.cmd.Stderr = p.Dir, p.Env, log, log
	r.cmd.SysProcAttr = attributes(slices.Contains(command, withParent))
	// The pipe stays open until the child or this program exits. cmd.Wait closes it.
	if r.stdin, err = r.cmd.StdinPipe(); err != nil {
		return err
	}

	started := make(chan error)
	go p.supervise(r, started)
	if err := <-started; err != nil {
		return fmt.Errorf("starting %s: %w", command[0], err)
	}
	p.latest = r
	return nil
}

// supervise starts a run, sends the result to started, and waits for the process to exit.
func (p *Process) supervise(r *run, started chan<- error) {
	// Linux kills the child when the thread that started it exits, so keep this thread alive.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	start := (*exec.Cmd).Start
	if p.Disk != nil {
		start = p.Disk.Start
	}
	err := start(r.cmd)
	started <- err
	if err != nil {
		return
	}
	r.err = r.cmd.Wait()
	p.mu.Lock()
	expected := r.stopped
	close(r.exited)
	p.mu.Unlock()
	if !expected && p.OnExit != nil {
		p.OnExit(r.cmd.ProcessState)
	}
}

// Stop sends sig and waits for the process to exit. It returns nil if the exit status was 0, also
// if the process had already exited. It does nothing if the process was never started.
func (p *Process) Stop(sig syscall.Signal) error {
	p.mu.Lock()
	r := p.latest
	if r == nil {
		p.mu.Unlock()
		return nil
	}
	r.stopped = true
	p.mu.Unlock()
	switch err := r.cmd.Process.Signal(sig); {
	case err == nil: // otherwise it has exited already, or this is Windows, which has only SIGKILL
	case slices.Contains(r.cmd.Args, withParent):
		_ = r.stdin.Close()
	default:
		_ = r.cmd.Process.Kill()
	}
	if p.StopTimeout > 0 {
		defer time.AfterFunc(p.StopTimeout, func() { _ = r.cmd.Process.Kill() }).Stop()
	}
	<-r.exited
	return r.err
}

// Kill sends SIGKILL and waits for the process to exit.
func (p *Process) Kill() { _ = p.Stop(syscall.SIGKILL) }

// Signal sends sig to the running process, without waiting.
func (p *Process) Signal(sig syscall.Signal) error {
	r := p.latestRun()
	if !r.running() {
		return ErrNotRunning
	}
	return r.cmd.Process.Signal(sig)
}

// Running reports whether the process has been started and has not exited.
func (p *Process) Running() bool { return p.latestRun().running() }

// PID returns the ID of the running process.
func (p *Process) PID() (int, error) {
	r := p.latestRun()
	if !r.running() {
		return 0, ErrNotRunning
	}
	return r.cmd.Process.Pid, nil
}

// ExitError returns an error with the exit status and the end of the log if the process has exited,
// even with status 0. Otherwise it returns nil.
func (p *Process) ExitError() error {
	r := p.latestRun()
	if r == nil || r.running() {
		return nil
	}
	text := p.Output()
	return fmt.Errorf("%s has exited: %v\n%s", r.cmd.Path, r.cmd.ProcessState,
		text[max(0, len(text)-logTailBytes):])
}

// Output returns the contents of the log, or the reason why it cannot be read.
func (p *Process) Output() string {
	text, err := os.ReadFile(p.Log)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

func (p *Process) latestRun() *run {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.latest
}

// running reports whether the process has not exited yet. It returns false for a nil run.
func (r *run) running() bool {
	if r == nil {
		return false
	}
	select {
	case <-r.exited:
		return false
	default:
		return true
	}
}
