package main

// This file maps the outcomes of a request to distinct exit statuses, so that scripts can act on
// them.

import (
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
)

// These are the paragraphs about failures in the help of a command that uses reserveStatusOne.
const (
	readFailureHelp = "The exit status is 5 if the read fails, for example because the cluster " +
		"does not answer or refuses it."
	writeFailureHelp = "The exit status is 5 if the write fails and was not applied, for example " +
		"because the cluster does not answer or refuses it. It is 4 if the write may have been " +
		"applied, and 6 if it was committed but the output could not be written."
)

// reserveStatusOne makes a command exit with status 1 only for an error from exit.No. Any error
// without a status of its own gets exit.NotDone, so a new kind of failure is not taken for a "no".
func reserveStatusOne(cmd *cobra.Command) *cobra.Command {
	body := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return exit.OrNotDone(body(cmd, args))
	}
	return cmd
}

// afterWriting adds the status exit.Unreported to the error from printing a command's summary, once
// the command has written the file at path. It returns nil for nil.
func afterWriting(path string, printErr error) error {
	if printErr == nil {
		return nil
	}
	return exit.Error{Status: exit.Unreported, Err: fmt.Errorf("%s was written, but printing the "+
		"summary failed: %w", path, printErr)}
}

// printCommitted prints the result of a change that the cluster has committed: the value result
// with --json, and otherwise the line text. If that fails, the error has the status
// exit.Unreported, so that a script does not repeat the change.
func printCommitted(cmd *cobra.Command, asJSON bool, result any, text string) (err error) {
	// With a handler, a write to a closed pipe returns an error instead of ending the process. The
	// handler stays, because standard error may be the same pipe.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)

	if asJSON {
		err = printJSON(cmd.OutOrStdout(), result)
	} else {
		_, err = io.WriteString(cmd.OutOrStdout(), text+"\n")
	}
	if err == nil {
		return nil
	}
	return exit.Error{Status: exit.Unreported, Err: fmt.Errorf("the change was committed, but "+
		"printing the result %q failed: %w", text, err)}
}
