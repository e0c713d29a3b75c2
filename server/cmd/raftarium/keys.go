package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/protocol/ttl"
)

// kvHelp is the last paragraph in the help of every key-value command.
const kvHelp = "This needs a cluster with --machine kv, which is the default."

func putCommand() *cobra.Command {
	var a connection
	var input valueInput
	var ttl time.Duration
	cmd := &cobra.Command{
		Use:        "put KEY [VALUE|-]",
		SuggestFor: []string{"set"},
		Short:      "Set the value of a key",
		Long: console.Paragraphs("Set the value of a key. Without VALUE, or with -, the value is "+
			"read from standard input, byte for byte. A value that starts with a hyphen needs -- "+
			"before the key, as in 'put -- t -5'. The command waits until the write is committed "+
			"and prints its log index.",
			ttlHelp, writeFailureHelp, kvHelp),
		Example: `  raftarium put colour blue
  raftarium put picture < picture.png
  raftarium put picture --value-file picture.png
  raftarium put sessions/42 alice --ttl 30s`,
		Args:              namedArgs("KEY", "[VALUE|-]"),
		ValidArgsFunction: a.completeKeys, RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkTTL(cmd, ttl); err != nil {
				return err
			}
			value, err := input.read(cmd, args[1:])
			if err != nil {
				return err
			}

			return a.call(cmd, "putting "+quote(args[0]), func(ctx context.Context,
				c *client.Client) error {
				if ttl > 0 {
					at, err := c.PutTTL(ctx, args[0], value, ttl)
					warnOfExpiry(cmd, args[0], ttl, err)
					return printCommit(cmd, a.json, at, err)
				}
				at, err := c.Put(ctx, args[0], value)
				return printCommit(cmd, a.json, at, err)
			})
		},
	}

	a.flags(cmd)
	input.flags(cmd, "VALUE")
	refuseHelpAsValue(cmd, func() int { return 2 })
	ttlFlag(cmd, &ttl)
	return reserveStatusOne(cmd)
}

func getCommand() *cobra.Command {
	var a connection
	cmd := &cobra.Command{
		Use: "get KEY",
		Annotations: map[string]string{
			"--prefix":           "'raftarium list PREFIX --values'",
			"--keys-only":        "'raftarium list PREFIX'",
			"--print-value-only": "no flag, as get prints only the value",
			"--limit":            "'raftarium list PREFIX --values --limit NUMBER'",
		},
		Short: "Print the value of a key",
		Long: console.Paragraphs("Print the value of a key, byte for byte. If the output is a "+
			"terminal, control characters are escaped and a newline is added. The read is "+
			"linearizable: it sees every write that was acknowledged before it started. The exit "+
			"status is 1 if the key does not exist.",
			readFailureHelp, jsonTTLHelp, kvHelp),
		Example: `  raftarium get colour
  raftarium get picture > picture.png`,
		Args:              namedArgs("KEY"),
		ValidArgsFunction: a.completeKeys, RunE: func(cmd *cobra.Command, args []string) error {
			return a.call(cmd, "getting "+quote(args[0]), func(ctx context.Context,
				c *client.Client) error {
				if a.json {
					key, err := a.getJSON(ctx, c, args[0])
					if err != nil {
						return noValue(err)
					}
					return printJSON(cmd.OutOrStdout(), key)
				}

				value, _, err := a.readValue(ctx, c, args[0])
				if err != nil {
					return noValue(err)
				}
				return printBytes(cmd.OutOrStdout(), value)
			})
		},
	}

	a.flags(cmd)
	cmd.Flags().BoolVar(&a.stale, "stale", false, "read from one server without a quorum; the "+
		"result may be out of date")
	return reserveStatusOne(cmd)
}

func noValue(err error) error {
	if errors.Is(err, client.ErrNotFound) {
		return exit.No("the key has no value")
	}
	return err
}

// ttlHelp is the paragraph about --ttl in the help of commands that write a value.
const ttlHelp = "With --ttl the key is deleted after that time, unless it is written again or " +
	"renewed with 'raftarium renew'. A key never expires early, but time without a leader does " +
	"not count, and restarting the servers restarts its TTL. A write without --ttl makes the " +
	"key permanent."

// ttlFlag adds --ttl to a command that writes a value.
func ttlFlag(cmd *cobra.Command, to *time.Duration) {
	cmd.Flags().DurationVar(to, "ttl", 0, "delete the key after this time, e.g. 30s or 24h")
}

// checkTTL validates --ttl if it was given. An explicit --ttl 0 is rejected, so that a script that
// computes a TTL of 0 does not make a key permanent by accident.
func checkTTL(cmd *cobra.Command, d time.Duration) error {
	if _, err := ttl.Of(d); err != nil && cmd.Flags().Changed("ttl") {
		return exit.Usagef("%s: %w", cmp.Or(settingSource(cmd, "ttl"), "--ttl"), err)
	}
	return nil
}

// warnOfExpiry prints a notice if a write has taken its TTL from the environment or the settings
// file, where it may have been meant for lock. err is the result of the write.
func warnOfExpiry(cmd *cobra.Command, key string, d time.Duration, err error) {
	source, condition := settingSource(cmd, "ttl"), ""
	switch {
	case source == "":
		return
	case errors.As(err, new(*client.UnknownError)):
		condition = "if it was written, "
	case err != nil:
		return
	}
	forLocks := "lock-ttl"
	if source == envName("ttl") {
		forLocks = envName(forLocks)
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "raftarium: %sthe key %s will expire after %v, because of a "+
		"setting (%s); if that TTL is meant only for locks, rename it to %s\n", condition,
		quote(key), d, source, forLocks)
}

func renewCommand() *cobra.Command {
	var a connection
	var d time.Duration
	cmd := &cobra.Command{
		Use:        "renew KEY",
		SuggestFor: []string{"keep-alive", "keepalive", "touch", "expire"},
		Short:      "Restart the time to live of a key",
		Long: console.Paragraphs("Restart the time to live (TTL) of a key without changing its "+
			"value. --ttl sets a new TTL, even if the key had none. The exit status is 1 if the "+
			"key has expired or does not exist.",
			"The command renews the key no matter who wrote it. To renew it only while it has "+
				"your value, use 'raftarium cas --ttl 30s KEY OWNER OWNER'. 'raftarium lock' "+
				"renews its lock by itself.", writeFailureHelp, kvHelp),
		Example: `  raftarium renew sessions/42
  raftarium renew sessions/42 --ttl 5m`,
		Args:              namedArgs("KEY"),
		ValidArgsFunction: a.completeKeys, RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkTTL(cmd, d); err != nil {
				return err
			}

			return a.call(cmd, "renewing "+quote(args[0]), func(ctx context.Context,
				c *client.Client) error {
				at, err := c.Renew(ctx, args[0], d)
				warnOfExpiry(cmd, args[0], d, err)
				return printCommit(cmd, a.json, at, renewalError(err))
			})
		},
	}

	a.flags(cmd)
	cmd.Flags().DurationVar(&d, "ttl", 0, "the new time to live, e.g. 30s or 24h; by default the "+
		"key's current TTL")
	return reserveStatusOne(cmd)
}

// renewalError rewrites the errors of Client.Renew as messages for the command line.
func renewalError(err error) error {
	var refused *client.RefusedError
	switch {
	case errors.Is(err, client.ErrNotFound):
		return exit.No("the key has expired or does not exist")
	case errors.As(err, &refused) && refused.Why == errcode.NoTTL:
		return errors.New("the key has no TTL to renew; give it one with --ttl")
	}
	return err
}
