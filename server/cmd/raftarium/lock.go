package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/protocol/ttl"
	"github.com/raftarium/raftarium/server/internal/tools/admin/lockrun"
)

const (
	defaultLockTTL = 15 * time.Second
	// minLockTTL leaves the command 100 ms between SIGTERM and SIGKILL.
	minLockTTL = 500 * time.Millisecond
)

// lockOptions holds the flags of lock.
type lockOptions struct {
	connection
	ttl, lockTTL, wait time.Duration
}

func lockCommand() *cobra.Command {
	var o lockOptions
	cmd := &cobra.Command{
		Use:        "lock KEY -- COMMAND...",
		SuggestFor: []string{"flock", "mutex"},
		Short:      "Run a command while holding a lock",
		Long: console.Paragraphs("Wait for the lock KEY, run COMMAND, and release the lock. The "+
			"lock is renewed while the command runs. The command receives the fencing token in "+
			lockrun.TokenVariable+", as well as standard input, output and signals.",
			"If the lock cannot be renewed, the command's process group receives SIGTERM and then "+
				"SIGKILL, both before the key can expire. The group is also killed if raftarium "+
				"is killed.",
			fmt.Sprintf("The exit status is that of the command, or 128+N if signal N ended it. "+
				"It is %d if the lock was not acquired within --wait, %d if the lock was lost, "+
				"%d if the cluster did not answer or refused the request, "+
				"and %d or %d if the command could not be started.",
				exit.LockBusy, exit.LockLost, exit.NotDone,
				exit.CannotRun, exit.NotFound), kvHelp),
		Example: `  raftarium lock jobs/report -- ./report.sh
  raftarium lock jobs/cleanup --wait 0 -- ./cleanup.sh
  raftarium lock deploy --ttl 1m --wait 10m -- make deploy`,
		Args:              checkLockArgs,
		ValidArgsFunction: o.completeKeys,
	}

	o.flags(cmd)
	cmd.RunE = o.run // replaces the handling of signals that flags has added

	f := cmd.Flags()
	f.DurationVar(&o.ttl, "ttl", defaultLockTTL, "how long the lock outlives a holder that has "+
		"died; choose several times the duration of a failover")
	f.DurationVar(&o.lockTTL, "lock-ttl", 0, "the same as --ttl; use this name in a settings "+
		"file or the environment, where ttl also applies to put, cas and renew")
	f.DurationVar(&o.wait, "wait", 0, "how long to wait for another holder, e.g. 10m, or 0 to "+
		"fail at once; no limit by default")
	f.Lookup("timeout").Usage = "how long to wait for the cluster, e.g. 500ms or 1m; see --wait " +
		"for another holder"
	_ = f.MarkHidden("json") // only the command writes to standard output
	return reserveStatusOne(cmd)
}

func checkLockArgs(cmd *cobra.Command, args []string) error {
	dash := cmd.ArgsLenAtDash()
	switch {
	case dash < 0 && len(args) > 1:
		return exit.Usagef("%s needs -- before the command: write %[1]s %s -- %s",
			cmd.CommandPath(), humanize.Shell(args[0]), humanize.Shell(args[1:]...))
	case dash < 1 || dash == len(args) || args[dash] == "":
		return exit.Usagef("%s needs a key and a command: write %[1]s KEY -- COMMAND",
			cmd.CommandPath())
	}
	return namedArgs("KEY")(cmd, args[:dash])
}

// resolveTTL sets o.ttl and validates it. lock-ttl overrides ttl, unless ttl is on the command
// line.
func (o *lockOptions) resolveTTL(cmd *cobra.Command) error {
	name := "ttl"
	explicit := cmd.Flags().Changed(name) && settingSource(cmd, name) == ""
	if cmd.Flags().Changed("lock-ttl") && !explicit {
		name, o.ttl = "lock-ttl", o.lockTTL
	}
	source := cmp.Or(settingSource(cmd, name), "--"+name)
	if o.ttl < minLockTTL {
		return exit.Usagef("%s %v: must be at least %v", source, o.ttl, minLockTTL)
	}
	if _, err := ttl.Of(o.ttl); err != nil {
		return exit.Usagef("%s: %w", source, err)
	}
	return nil
}

func (o *lockOptions) run(cmd *cobra.Command, args []string) error {
	errs := []error{o.checkTimeout(cmd), o.resolveTTL(cmd)}
	if o.wait < 0 {
		errs = append(errs, exit.Usagef("--wait %v: must not be negative", o.wait))
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	o.LockLabel = lockrun.Label()
	job := lockrun.Job{Key: args[0], TTL: o.ttl, Wait: lockrun.Forever, Timeout: o.Timeout,
		Command: args[1:], Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr,
		Log: cmd.ErrOrStderr(), Connect: o.Connect,
		Explain: func(err error) error { return o.explainError("locking "+quote(args[0]), err) }}
	if cmd.Flags().Changed("wait") {
		job.Wait = o.wait
	}
	switch result, err := job.Run(cmd.Context()); {
	case err != nil:
		return err
	case result.Interrupted:
		return signalError{syscall.SIGINT}
	case result.Status != 0:
		return commandStatus(result.Status)
	}
	return nil
}

// commandStatus is the exit status of another program. main exits with it and prints nothing.
type commandStatus int

// Error implements error.
func (s commandStatus) Error() string {
	return fmt.Sprintf("the command exited with status %d", int(s))
}
