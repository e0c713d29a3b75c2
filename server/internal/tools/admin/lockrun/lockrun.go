// Package lockrun implements 'raftarium lock', which runs a command while it holds a lock.
//
// The command runs in its own process group, and no process of that group may outlive the lock. If
// renewals fail, the group is stopped on this schedule, counted from when the last successful
// renewal was sent:
//
//	1/3 TTL   the next renewal is sent, and retried until it succeeds
//	0.7 TTL   SIGTERM (later for long TTLs; see maxGrace)
//	0.9 TTL   SIGKILL
//	1.0 TTL   the earliest time at which the key can expire
package lockrun

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/server/client"
)

// TokenVariable is the environment variable in which the command receives the fencing token.
const TokenVariable = "RAFTARIUM_FENCING_TOKEN"

// Forever is the value of Job.Wait for waiting without a limit.
const Forever time.Duration = -1

// Job is a command and the lock under which it runs.
type Job struct {
	Key     string
	TTL     time.Duration
	Wait    time.Duration // how long to wait for another holder, or Forever
	Timeout time.Duration // limits the first request for the lock, and the release

	Command []string // the program and its arguments
	// The command inherits these files, so it sees a terminal if they are one.
	Stdin, Stdout, Stderr *os.File

	Log io.Writer // receives notices and warnings
	// Connect returns a client for the cluster, and Explain rewrites that client's errors.
	Connect func(context.Context) (*client.Client, error)
	Explain func(error) error

	signals chan os.Signal
	value   string // the value of the key, once the lock has been acquired
}

// Result describes how the command ended, or the signal that ended the wait for the lock.
type Result struct {
	Status int // the exit status, or 128+n for signal n
	// Interrupted means that the user pressed Ctrl-C. The caller should then end with SIGINT too,
	// because a shell aborts a loop only if its child does.
	Interrupted bool
}

// Run acquires the lock, runs the command and releases the lock. It returns an error if the command
// did not run or the lock was lost; exit.Status returns the status for it.
func (j *Job) Run(ctx context.Context) (Result, error) {
	// Report a mistyped command now, instead of after a long wait.
	if err := j.checkCommand(); err != nil {
		return Result{}, err
	}
	// One subscription covers the wait, the command and the release, so that no signal can end this
	// process while it holds the lock.
	j.signals = make(chan os.Signal, 16)
	signal.Notify(j.signals, forwardedSignals()...)
	defer signal.Stop(j.signals)

	var c *client.Client
	var lock *client.Lock
	var err error
	received := j.untilSignal(ctx, func(ctx context.Context) {
		if c, err = j.Connect(ctx); err == nil {
			lock, err = j.acquire(ctx, c)
		}
	})
	if c != nil {
		defer c.Close()
	}
	switch {
	case received != 0:
		if lock != nil {
			_ = j.release(lock) // nothing has run, so a lost lock does not matter
		}
		return Result{Status: 128 + int(received), Interrupted: received == syscall.SIGINT}, nil
	case err != nil:
		return Result{}, err
	}
	j.value = lock.Value()
	result, err := j.runHolding(lock)
	if err == nil && result.Status != 0 {
		j.warnOfLineEndings()
	}
	return result, err
}

// untilSignal calls f, and cancels its context when a signal arrives. It waits for f to return, and
// returns the signal, or 0 if there was none.
func (j *Job) untilSignal(ctx context.Context, f func(context.Context)) (received syscall.Signal) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		f(ctx)
	}()
	for {
		select {
		case <-done:
			return received
		case s := <-j.signals:
			if received == 0 && s != windowChanged {
				received = s.(syscall.Signal)
				cancel()
			}
		}
	}
}

func (j *Job) notify(format string, args ...any) {
	fmt.Fprintf(j.Log, "raftarium: "+format+"\n", args...)
}
