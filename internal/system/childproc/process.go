// Package childproc starts, suspends, kills and restarts the server processes of a local cluster.
// The supervisor and the etcd runner both use it.
package childproc

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"
)

const (
	// minBackoff and maxBackoff bound the delay before a crashed process is restarted.
	minBackoff = time.Second
	maxBackoff = time.Minute
	// minUptime is how long a process must run for its restart backoff to be reset.
	minUptime = 5 * time.Second
	// gracePeriod is the time between the request to stop and SIGKILL.
	gracePeriod = 5 * time.Second
)

// ErrStopping is the error of an operation that is requested while the cluster shuts down.
var ErrStopping = errors.New("the cluster is shutting down")

// Process is the state of one server's process, and is reused when the server restarts. Its owner
// must guard it with a mutex.
type Process struct {
	Cmd    *exec.Cmd     // nil while the server is down
	Exited chan struct{} // closed by the owner after it has reported the exit of Cmd
	Paused bool
	Killed bool // Kill was called for the current or most recent process
	HasRun bool // the server has exited at least once

	stdin      io.Closer // nil if the process does not stop when its standard input is closed
	started    time.Time
	quickExits int // consecutive exits within minUptime of the start
}

// SetStarted records that cmd has been started. stdin is the pipe to its standard input if closing
// that pipe stops the process, and nil otherwise.
func (p *Process) SetStarted(cmd *exec.Cmd, stdin io.Closer) {
	p.stdin = stdin
	p.Cmd = cmd
	p.Exited = make(chan struct{})
	p.Killed = false
	p.started = time.Now()
}

// SetExited records that the process has exited.
func (p *Process) SetExited() {
	p.Cmd, p.Paused, p.HasRun = nil, false, true
	p.quickExits++
	if time.Since(p.started) > minUptime {
		p.quickExits = 0
	}
}

// Backoff returns how long to wait before restarting the server. The delay doubles each time that
// the process exits right after its start, as it does if its data is corrupt.
func (p *Process) Backoff() time.Duration {
	return min(minBackoff<<min(max(p.quickExits-1, 0), 8), maxBackoff)
}

// Kill sends SIGKILL to the running process of server id, and waits until Exited is closed. The
// caller must hold mu, the mutex that guards p. Kill always unlocks mu, so that the goroutine that
// handles the exit can acquire it.
func (p *Process) Kill(ctx context.Context, id fmt.Stringer, mu sync.Locker) error {
	p.Killed = true
	err := p.Cmd.Process.Signal(syscall.SIGKILL)
	exited := p.Exited
	mu.Unlock()
	if err != nil {
		return fmt.Errorf("sending %v to %v: %w", syscall.SIGKILL, id, err)
	}
	select {
	case <-exited:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%v was killed and has not exited yet; try again", id)
	}
}

// Terminate sends SIGTERM to the given processes, and SIGKILL after a grace period. It returns when
// all have exited. The caller passes copies of the running processes, and must not hold the mutex.
//
// Windows has no SIGTERM. There, Terminate closes the standard input of a process that stops on
// that, and kills any other process immediately.
func Terminate(running []Process) { terminate(running, (*os.Process).Signal) }

func terminate(running []Process, signal func(*os.Process, os.Signal) error) {
	for _, p := range running {
		proc := p.Cmd.Process
		_ = Suspend(proc, false) // a suspended process cannot handle SIGTERM
		switch err := signal(proc, syscall.SIGTERM); {
		case err == nil:
		case p.stdin != nil:
			_ = p.stdin.Close()
		default:
			_ = proc.Kill()
		}
		time.AfterFunc(gracePeriod, func() { _ = proc.Kill() })
	}
	for _, p := range running {
		<-p.Exited
	}
}
