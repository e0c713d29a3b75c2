package main

import (
	"io"
	"os"
	"os/signal"
	"sync"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/server/internal/node/logqueue"
)

// openOutput returns the standard output and standard error for a command line, and a function to
// call before the process exits.
//
// The commands that run servers must not depend on the reader of their output. That includes
// standard output, which is often the same pipe or terminal. All other commands write directly, so
// they wait for a slow reader, and end by SIGPIPE if it exits.
func openOutput(root *cobra.Command, args []string) (stdout, stderr io.Writer, flush func()) {
	cmd, _, err := root.Find(args)
	runsServers := err == nil && cmd.Parent() == root &&
		(cmd.Name() == "serve" || cmd.Name() == "run")
	if !runsServers {
		return os.Stdout, os.Stderr, func() {}
	}

	// With a handler, a write to a closed pipe fails with EPIPE. signal.Ignore would do the same,
	// but child processes would inherit it.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)

	queuedOut, queuedErr := logqueue.New(os.Stdout), logqueue.New(os.Stderr)
	return queuedOut, queuedErr, func() {
		var flushing sync.WaitGroup
		flushing.Go(queuedOut.Flush)
		flushing.Go(queuedErr.Flush)
		flushing.Wait()
	}
}
