package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/cli/console"
)

// deleteOptions holds the flags of del.
type deleteOptions struct {
	connection
	prefix, all bool
	ifValue     string
}

func delCommand() *cobra.Command {
	var o deleteOptions
	cmd := &cobra.Command{
		Use:        "del KEY",
		Aliases:    []string{"delete"},
		SuggestFor: []string{"rm"},
		Short:      "Delete a key, or all keys that begin with a prefix",
		Long: console.Paragraphs("Delete a key, wait until the delete is committed, and print its "+
			"log index. The exit status is 1 if the key did not exist.",
			"With --if-value, delete the key only if it has exactly that value. Otherwise nothing "+
				"changes, the exit status is 1, and the error shows the current value.",
			"With --prefix, delete all keys that start with KEY and print their number, which "+
				"may be zero. Keys are listed and deleted in batches of up to 1000, and only "+
				"each batch is atomic: readers can see a partial deletion, and keys that are "+
				"written meanwhile may remain. --timeout applies to each request. An empty "+
				"prefix is refused; --all deletes every key.", writeFailureHelp, kvHelp),
		Example: `  raftarium del colour
  raftarium del --if-value blue colour
  raftarium del --prefix sessions/`,
		Args:              o.checkArgs,
		ValidArgsFunction: o.completeKeys, RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case o.all:
				return o.deletePrefix(cmd, "deleting all keys", "")
			case o.prefix:
				return o.deletePrefix(cmd, "deleting the prefix "+quote(args[0]), args[0])
			}

			return o.call(cmd, "deleting "+quote(args[0]), func(ctx context.Context,
				c *client.Client) error {
				if cmd.Flags().Changed("if-value") {
					at, err := c.Write(ctx, machine.Write{Key: args[0], Delete: true,
						If: machine.IfEquals, Expect: o.ifValue})
					return printCommit(cmd, o.json, at, conditionError(err))
				}
				at, err := c.Delete(ctx, args[0])
				return printCommit(cmd, o.json, at, noValue(err))
			})
		},
	}

	o.flags(cmd)
	cmd.Flags().BoolVar(&o.prefix, "prefix", false, "delete all keys that begin with KEY")
	cmd.Flags().BoolVar(&o.all, "all", false, "delete every key; takes no KEY")
	cmd.Flags().StringVar(&o.ifValue, "if-value", "", "delete the key only if it has this `value`")
	commandLineOnly(cmd, "prefix", "all", "if-value")
	return reserveStatusOne(cmd)
}

func (o *deleteOptions) checkArgs(cmd *cobra.Command, args []string) error {
	isEmptyArgument := len(args) == 1 && args[0] == ""
	switch {
	case cmd.Flags().Changed("if-value") && (o.prefix || o.all):
		return exit.Usagef("--if-value applies to a single key; leave out --prefix and --all")
	case o.all && (o.prefix || len(args) > 0):
		return exit.Usagef("--all deletes every key, and takes neither KEY nor --prefix; for " +
			"some keys, write 'raftarium del --prefix PREFIX'")
	case o.all:
		return nil
	case o.prefix && (len(args) == 0 || isEmptyArgument):
		return exit.Usagef("--prefix needs a prefix that is not empty; to delete every key, " +
			"write 'raftarium del --all'")
	}
	return namedArgs("KEY")(cmd, args)
}

// deletePrefix deletes the keys that begin with a prefix, and prints their number.
func (o *deleteOptions) deletePrefix(cmd *cobra.Command, what, prefix string) error {
	deleted := 0
	err := o.callMany(cmd.Context(), what, func(ctx context.Context, c *client.Client) error {
		// A page holds at most 1 MiB of keys, so deleting one page always fits in a single batch.
		l := machine.List{Prefix: prefix, NoValues: true,
			Keys: min(machine.MaxPageKeys, machine.MaxBatch)}
		for {
			page, _, err := c.List(ctx, l)
			if err != nil || len(page.Entries) == 0 {
				return err
			}

			writes := make([]machine.Write, len(page.Entries))
			for i, kv := range page.Entries {
				writes[i] = machine.Write{Key: kv.Key, Delete: true}
			}
			if _, err := c.Write(ctx, writes...); err != nil {
				return err
			}

			deleted += len(writes)
			l.From = page.Next
			if l.From == "" {
				return nil
			}
		}
	})

	switch {
	case err != nil && deleted > 0:
		return exit.Error{Status: exit.Undecided, Err: fmt.Errorf("%w; %s had been deleted before "+
			"that, and the same command deletes the rest", err, humanize.Count(deleted, "key"))}
	case err != nil:
		return err
	}
	return printCommitted(cmd, o.json, struct {
		Deleted int `json:"deleted"`
	}{deleted}, "deleted "+humanize.Count(deleted, "key"))
}
