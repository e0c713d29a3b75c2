package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
	"github.com/raftarium/raftarium/server/wire"
)

// ledgerHelp is the last paragraph in the help of every ledger command.
const ledgerHelp = "This needs a cluster with --machine ledger."

func appendCommand() *cobra.Command {
	var a connection
	var input valueInput
	cmd := &cobra.Command{
		Use:   "append [BODY|-]",
		Short: "Append an entry to the ledger",
		Long: console.Paragraphs("Append an entry to the ledger. Without BODY, or with -, the "+
			"body is read from standard input, byte for byte. The command waits until the entry "+
			"is committed and prints its index, which you can pass to 'raftarium read'.",
			writeFailureHelp, ledgerHelp),
		Example: `  raftarium append hello
  raftarium append < order.json`,
		Args: namedArgs("[BODY|-]"), RunE: func(cmd *cobra.Command, args []string) error {
			body, err := input.read(cmd, args)
			if err != nil {
				return err
			}

			return a.call(cmd, "appending", func(ctx context.Context, c *client.Client) error {
				at, err := c.Append(ctx, body)
				if err != nil {
					return err
				}
				return printCommitted(cmd, a.json,
					wire.LedgerEntry{Index: at.Index, Term: at.Term, Pos: at.Pos},
					fmt.Sprint(uint64(at.Index)))
			})
		},
	}

	a.flags(cmd)
	input.flags(cmd, "BODY")
	return reserveStatusOne(cmd)
}

func readCommand() *cobra.Command {
	var a connection
	follow := false
	cmd := &cobra.Command{
		Use:   "read INDEX",
		Short: "Print a ledger entry, or follow the ledger from an index",
		Long: console.Paragraphs("Print the body of the ledger entry at an index, byte for byte. "+
			"If the output is a terminal, control characters are escaped and a newline is added. "+
			"The exit status is 1 if there is no such entry.",
			"With --follow, also print all later entries as they are committed, each followed "+
				"by a newline, until Ctrl-C. 'read 0 --follow' starts at the oldest retained "+
				"entry.", readFailureHelp, ledgerHelp),
		Example: `  raftarium read 5
  raftarium read 0 --follow`,
		Args: namedArgs("INDEX"), RunE: func(cmd *cobra.Command, args []string) error {
			n, err := strconv.ParseUint(args[0], 10, 64)
			if err != nil || (n == 0 && !follow) {
				return exit.Usagef("%s: INDEX %q must be a whole number from 1, as 'raftarium "+
					"append' prints it", cmd.CommandPath(), args[0])
			}

			if follow {
				return a.follow(cmd, raft.Index(n))
			}
			return a.read(cmd, raft.Index(n))
		},
	}

	a.gracefulFlags(cmd, remote.DefaultTimeout, "how long to wait for the cluster, e.g. 500ms or "+
		"1m; with --follow, for the first connection")
	cmd.Flag("json").Usage = "print each entry as a line of JSON"
	cmd.Flags().BoolVar(&follow, "follow", false, "also print all later entries, and wait for "+
		"new ones")
	return reserveStatusOne(cmd)
}

// read prints the body of the ledger entry at an index.
func (a *connection) read(cmd *cobra.Command, index raft.Index) error {
	what := fmt.Sprintf("reading index %d", index)
	return a.call(cmd, what, func(ctx context.Context, c *client.Client) error {
		body, at, err := c.Entry(ctx, index)
		if errors.Is(err, client.ErrNotFound) {
			return exit.No("the ledger has no body there")
		}
		if err != nil {
			return err
		}
		if a.json {
			return printJSONLine(cmd.OutOrStdout(), entryJSON(client.Entry{Place: at, Body: body}))
		}
		return printBytes(cmd.OutOrStdout(), body)
	})
}

// follow prints the bodies of all ledger entries from an index on, and waits for new ones until the
// user stops the command.
func (a *connection) follow(cmd *cobra.Command, index raft.Index) error {
	ctx := cmd.Context()
	c, err := a.Connect(ctx)
	if err != nil {
		return unlessStopped(ctx, err)
	}
	defer c.Close()
	_, _ = c.Status(ctx) // lets the client find unresponsive servers and avoid following them

	// After a failover, an idle stream needs up to 2 s more to show that it works.
	outages := &remote.OutageLog{Out: cmd.ErrOrStderr(), Quiet: quietFailover + 2*time.Second}
	defer outages.Stop()

	for entry, err := range c.Follow(endpoint.WithObserver(ctx, outages), index) {
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return a.explainError("following the ledger", err)
		}

		if a.json {
			err = printJSONLine(cmd.OutOrStdout(), entryJSON(entry))
		} else {
			_, err = console.Data(cmd.OutOrStdout()).Write(append(entry.Body, '\n'))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
