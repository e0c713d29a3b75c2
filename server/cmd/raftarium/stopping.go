package main

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"
)

const (
	// cleanupTime is how long a command may take to clean up after a signal.
	cleanupTime = 2 * time.Second
	// pipePollInterval is how often the state of standard output is polled.
	pipePollInterval = 200 * time.Millisecond
)

// signalError reports that a command was abandoned because of a signal. SIGPIPE also stands for a
// closed pipe that nothing was written to.
type signalError struct{ signal syscall.Signal }

// Error implements error.
func (e signalError) Error() string { return "stopped by a signal: " + e.signal.String() }

// exit ends the process as the signal would have without a handler, because a shell leaves a loop
// at Ctrl-C only if its child was killed by the signal.
func (e signalError) exit() {
	if e.signal != syscall.SIGPIPE { // Go ignores a SIGPIPE that no write has caused
		signal.Reset(e.signal)
		if self, err := os.FindProcess(os.Getpid()); err == nil && self.Signal(e.signal) == nil {
			time.Sleep(100 * time.Millisecond) // delivery is asynchronous
		}
	}
	os.Exit(128 + int(e.signal))
}

// runUntilStopped runs the body of a command until it returns, SIGINT or SIGTERM arrives, or the
// reader of standard output exits. If graceful is set, a stop cancels cmd.Context(), and the body
// has cleanupTime to return. Otherwise, or after that time, the body is abandoned wherever it is
// blocked, and the result is a signalError, with which main ends the process.
func runUntilStopped(cmd *cobra.Command, graceful bool, body func() error) error {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(signals)
	ctx, cancel := context.WithCancel(cmd.Context())
	defer cancel()
	cmd.SetContext(ctx)
	out := cmd.OutOrStdout()
	done := make(chan error, 1)
	go func() { done <- body() }()

	poll := time.NewTicker(pipePollInterval)
	defer poll.Stop()
	var stopped signalError
	for closedPolls := 0; stopped.signal == 0; {
		select {
		case err := <-done:
			return err
		case s := <-signals:
			stopped.signal = s.(syscall.Signal)
		case <-poll.C:
			// Waiting for three polls lets a write finish whose output nobody wants.
			if closed, _ := pipeState(out); closed {
				closedPolls++
			}
			if closedPolls == 3 {
				stopped.signal = syscall.SIGPIPE
			}
		}
	}
	if !graceful {
		return stopped
	}
	cancel()
	poll.Reset(pipePollInterval)
	for deadline := time.After(cleanupTime); ; {
		select {
		case err := <-done:
			return err
		case <-deadline:
			return stopped
		case <-poll.C:
			if _, full := pipeState(out); full {
				return stopped // the body is blocked in a write, which no context interrupts
			}
		}
	}
}

// errInterrupted is the result of a command that was stopped before it had finished.
var errInterrupted = errors.New("it was interrupted")

// interrupted reports whether ctx was cancelled, as opposed to having timed out.
func interrupted(ctx context.Context) bool { return errors.Is(ctx.Err(), context.Canceled) }

// unlessStopped returns err, or nil if the user has stopped the command, which is how a stream
// normally ends.
func unlessStopped(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}
