package main

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/cli/console"
)

// casOptions holds the flags of cas.
type casOptions struct {
	connection
	input  valueInput
	ttl    time.Duration
	absent bool
}

func casCommand() *cobra.Command {
	var o casOptions
	cmd := &cobra.Command{
		Use:        "cas KEY OLD NEW",
		SuggestFor: []string{"txn"},
		Short:      "Set a key if its current value is OLD (compare and set)",
		Long: console.Paragraphs("Set a key to NEW if its current value is OLD (compare and set). "+
			"Otherwise nothing changes, the exit status is 1, and the error shows the current "+
			"value. With --absent, omit OLD: the key must not exist. With --value-file, omit "+
			"NEW. Values that start with a hyphen need -- before the key; a single - is an "+
			"ordinary value here.", ttlHelp, writeFailureHelp, kvHelp),
		Example: `  raftarium cas colour blue green
  raftarium cas --absent --ttl 30s owner "$HOSTNAME"`,
		ValidArgsFunction: o.completeKeys,
		Args:              o.checkArgs,
		RunE:              o.run,
	}
	o.flags(cmd)
	o.input.flags(cmd, "NEW")
	refuseHelpAsValue(cmd, func() int { return o.arguments(cmd) })
	ttlFlag(cmd, &o.ttl)
	cmd.Flags().BoolVar(&o.absent, "absent", false, "set the key only if it does not exist")
	return reserveStatusOne(cmd)
}

// arguments returns how many arguments the command takes with its flags.
func (o *casOptions) arguments(cmd *cobra.Command) int {
	n := 3
	if o.input.fromFile(cmd) {
		n--
	}
	if o.absent {
		n--
	}
	return n
}

func (o *casOptions) checkArgs(cmd *cobra.Command, args []string) error {
	forms := "KEY OLD NEW, or --absent KEY NEW"
	if o.input.fromFile(cmd) {
		forms = "KEY OLD, or --absent KEY, with --value-file"
	}
	if len(args) != o.arguments(cmd) {
		return exit.Usagef("%s takes %s, but got %s%s", cmd.CommandPath(), forms,
			humanize.Count(len(args), "argument"), strayAddress(cmd, args))
	}
	return nil
}

func (o *casOptions) run(cmd *cobra.Command, args []string) (err error) {
	if err := checkTTL(cmd, o.ttl); err != nil {
		return err
	}
	var value []byte
	if !o.input.fromFile(cmd) {
		args, value = args[:len(args)-1], []byte(args[len(args)-1])
	} else if value, err = o.input.read(cmd, nil); err != nil {
		return err
	}
	return o.call(cmd, "setting "+quote(args[0]), func(ctx context.Context,
		c *client.Client) error {
		at, err := o.set(ctx, c, args, value)
		warnOfExpiry(cmd, args[0], o.ttl, err)
		return printCommit(cmd, o.json, at, conditionError(err))
	})
}

// conditionError rewrites a *client.ConditionError as a message for the command line, and returns
// any other error unchanged.
func conditionError(err error) error {
	var other *client.ConditionError
	switch {
	case !errors.As(err, &other):
		return err
	case !other.Found:
		return exit.No("nothing was changed: the key has no value")
	case other.ValueOmitted:
		return exit.No("nothing was changed: the key has another value, which is too long to " +
			"be reported after a retry; 'raftarium get' prints it")
	}
	return exit.No("nothing was changed: the value is %s", quote(string(other.Value)))
}

// set performs the conditional write. args holds the key and, unless --absent is set, the expected
// old value.
func (o *casOptions) set(ctx context.Context, c *client.Client, args []string,
	value []byte) (client.Place, error) {
	switch {
	case o.absent && o.ttl > 0:
		return c.CreateTTL(ctx, args[0], value, o.ttl)
	case o.absent:
		return c.Create(ctx, args[0], value)
	case o.ttl > 0:
		return c.CompareAndSetTTL(ctx, args[0], []byte(args[1]), value, o.ttl)
	}
	return c.CompareAndSet(ctx, args[0], []byte(args[1]), value)
}
