package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/server/internal/cli/console"
)

const (
	// cleanupTimeout is how long a command may take to clean up after a signal.
	cleanupTimeout = 2 * time.Second
	// pipePollInterval is how often the state of standard output is polled.
	pipePollInterval = 200 * time.Millisecond
)

// signalError reports that a command was abandoned because of a signal. SIGPIPE is also used when
// polling finds the output pipe closed.
type signalError struct{ signal syscall.Signal }

// Error implements error.
func (e signalError) Error() string { return "stopped by a signal: " + e.signal.String() }

// exit terminates the process by re-raising the signal. A shell aborts a loop on Ctrl-C only if its
// child was killed by the signal, not if the child exited normally.
func (e signalError) exit() {
	if e.signal != syscall.SIGPIPE { // Go ignores a SIGPIPE that was not caused by a write
		signal.Reset(e.signal)
		if self, err := os.FindProcess(os.Getpid()); err == nil && self.Signal(e.signal) == nil {
			time.Sleep(100 * time.Millisecond) // delivery is asynchronous
		}
	}
	os.Exit(128 + int(e.signal))
}

// runUntilStopped runs the body of a command until the body returns or the command is stopped. The
// command is stopped by SIGINT, by SIGTERM, or when the reader of standard output exits.
//
// If graceful is set, a stop cancels cmd.Context() and the body has cleanupTimeout to return. If
// graceful is not set or the body does not return in time, runUntilStopped abandons the body and
// returns a signalError, and main then ends the process.
func runUntilStopped(cmd *cobra.Command, graceful bool, body func() error) error {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(signals)
	ctx, cancel := context.WithCancel(cmd.Context())
	defer cancel()
	cmd.SetContext(ctx)
	out := console.Raw(cmd.OutOrStdout())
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
			// Stop only after three polls have found the pipe closed, so that a short command such
			// as put can finish even though nobody reads its output.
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
	for deadline := time.After(cleanupTimeout); ; {
		select {
		case err := <-done:
			return err
		case <-deadline:
			return stopped
		case <-poll.C:
			if _, full := pipeState(out); full {
				return stopped // the body is blocked in a write, which cancelling cannot interrupt
			}
		}
	}
}

// unlessStopped returns err, or nil if the user has stopped the command. Ctrl-C is the normal way
// to end a streaming command.
func unlessStopped(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// notifyHangup delivers SIGHUP on the returned channel, instead of letting it terminate the
// process, until stop is called.
func notifyHangup() (signals <-chan os.Signal, stop func()) {
	c := make(chan os.Signal, 1)
	signal.Notify(c, syscall.SIGHUP)
	return c, func() { signal.Stop(c) }
}

// hasTerminal reports whether the process has a controlling terminal.
func hasTerminal() bool {
	tty, err := os.Open("/dev/tty")
	if err != nil {
		return false
	}
	_ = tty.Close()
	return true
}

// terminalClosed reports whether the controlling terminal is closed now or within half a second.
// Some terminal emulators send SIGHUP just before they close it.
func terminalClosed(ctx context.Context) bool {
	for range 10 {
		if !hasTerminal() {
			return true
		}
		if !timeutil.Sleep(ctx, 50*time.Millisecond) {
			return false
		}
	}
	return false
}
