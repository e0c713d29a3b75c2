// Package exit defines the exit statuses of the raftarium command, and errors that carry one. The
// packages that implement commands use it to tell a usage mistake or an unknown outcome from an
// ordinary failure.
package exit

import (
	"context"
	"errors"
	"fmt"
)

// The exit statuses. Scripts and CI rely on them; see docs/command-line.md.
const (
	Failed    = 1 // a definite "no", or any other error of a command that does not use NotDone
	Usage     = 2 // the command line is wrong
	Violation = 3 // a check found a violation or damaged data
	Undecided = 4 // the outcome or the verdict is unknown

	// NotDone replaces Failed for a request to a key or a ledger entry that has no result and has
	// changed nothing, so that Failed means only the definite "no".
	NotDone = 5

	// Unreported means that a change was committed, but the command could not print its result.
	Unreported = 6
)

// The exit statuses of 'raftarium lock'. They are high so that they differ from the usual statuses
// of the command that it runs. The last two are the same as in a shell.
const (
	LockBusy  = 124 // the lock was not acquired within --wait
	LockLost  = 125 // the lock was lost
	CannotRun = 126 // the command could not be started
	NotFound  = 127 // the command does not exist
)

// Error is an error with a specific exit status.
type Error struct {
	Status int
	Err    error
}

// Error returns the text of the wrapped error.
func (e Error) Error() string { return e.Err.Error() }

// Unwrap returns the wrapped error.
func (e Error) Unwrap() error { return e.Err }

// Status returns the exit status for the result of a command.
func Status(err error) int {
	if e, ok := errors.AsType[Error](err); ok {
		return e.Status
	}
	if err != nil {
		return Failed
	}
	return 0
}

// Invalid marks err as a command-line mistake, which has the exit status Usage.
func Invalid(err error) error { return Error{Status: Usage, Err: err} }

// Usagef formats an error and marks it as a command-line mistake.
func Usagef(format string, a ...any) error { return Invalid(fmt.Errorf(format, a...)) }

// No formats an error and marks it as the cluster's definite answer, such as that a key does not
// exist.
func No(format string, a ...any) error {
	return Error{Status: Failed, Err: fmt.Errorf(format, a...)}
}

// OrNotDone wraps err with the exit status NotDone, unless err is nil or already has a status.
func OrNotDone(err error) error {
	if _, hasStatus := errors.AsType[Error](err); err == nil || hasStatus {
		return err
	}
	return Error{Status: NotDone, Err: err}
}

// ErrInterrupted reports that the user stopped a command before it finished.
var ErrInterrupted = errors.New("it was interrupted")

// Interrupted reports whether ctx was cancelled, as opposed to having timed out.
func Interrupted(ctx context.Context) bool { return errors.Is(ctx.Err(), context.Canceled) }
