package main

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
	"github.com/raftarium/raftarium/server/wire"
)

func watchCommand() *cobra.Command {
	var a connection
	var prefix bool
	var from uint64
	cmd := &cobra.Command{
		Use:         "watch KEY",
		Annotations: map[string]string{"--rev": "--from", "--revision": "--from"},
		Short:       "Print the changes of a key or prefix as they happen",
		Long: console.Paragraphs("Print each change of a key exactly once and in order, until "+
			"Ctrl-C. Each line shows the log index, the operation (put, delete or expire), the "+
			"key and, for a put, the value. Ambiguous text is quoted. With --prefix, KEY is a "+
			"prefix; omit it to watch all keys.", "The command fails over to another server when "+
			"one fails. The exit status is 1 if no server still retains the requested changes, as "+
			"after a restore, or if --from is beyond the end of the log. It is 5 after any other "+
			"failure.",
			"If the cluster is unavailable for more than a few seconds, the command says so on "+
				"standard error and keeps trying. To resume later, save the index together with "+
				"the cluster's UUID, which 'raftarium status' and 'raftarium list --json' print. "+
				"Pass them as --from and --cluster, so that a restored cluster is not mistaken "+
				"for the original.",
			kvHelp), Example: `  raftarium watch colour
  raftarium watch --prefix config/ --from 42 --json`,
		ValidArgsFunction: a.completeKeys, Args: func(cmd *cobra.Command, args []string) error {
			if prefix {
				return namedArgs("[PREFIX]")(cmd, args)
			}
			return namedArgs("KEY")(cmd, args)
		}, RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("from") && from == 0 {
				return exit.Usagef("--from 0: indexes start at 1; leave --from out to start with " +
					"the next change")
			}

			opt := client.WatchOptions{Key: strings.Join(args, ""), From: raft.Index(from)}
			if prefix {
				opt.Key, opt.Prefix = "", opt.Key
			}

			if a.json {
				return a.watchKeys(cmd, opt, printChangeJSON)
			}
			return a.watchKeys(cmd, opt, printChange)
		},
	}

	a.gracefulFlags(cmd, 10*time.Second,
		"how long to wait for the first connection, e.g. 500ms or 1m")
	cmd.Flags().BoolVar(&prefix, "prefix", false, "watch all keys that start with KEY")
	cmd.Flags().Uint64Var(&from, "from", 0, "start with the changes at this `index` of the log, "+
		"instead of the next change")
	return reserveStatusOne(cmd)
}

// quietFailover is how long a watch may be without a server before the command reports it.
const quietFailover = 3 * time.Second

// watchKeys prints changes until the command is interrupted or the watch fails.
func (a *connection) watchKeys(cmd *cobra.Command, opt client.WatchOptions,
	show func(io.Writer, client.Change) error) error {
	ctx, what := cmd.Context(), "watching "+quote(opt.Key+opt.Prefix)
	c, err := a.Connect(ctx)
	if err != nil {
		return unlessStopped(ctx, err)
	}
	defer c.Close()

	outages := &remote.OutageLog{Out: cmd.ErrOrStderr(), Quiet: quietFailover}
	defer outages.Stop()
	for change, err := range c.Watch(endpoint.WithObserver(ctx, outages), opt) {
		var compacted *client.CompactedError
		var refused *client.RefusedError
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.As(err, &compacted):
			return exit.No("%s: the changes at index %d are no longer retained, only those "+
				"from index %d on; read the keys again with 'raftarium list --json', and watch "+
				"from the index after its own", what, compacted.From, compacted.First)
		case errors.As(err, &refused) && refused.Why == errcode.FutureIndex:
			return exit.No("%w", a.explainError(what, err))
		case err != nil:
			return a.explainError(what, err)
		}

		if err := show(cmd.OutOrStdout(), change); err != nil {
			return err
		}
	}
	return nil
}

var changeTypes = map[machine.ChangeKind]string{machine.ChangePut: wire.ChangePut,
	machine.ChangeDelete: wire.ChangeDelete, machine.ChangeExpire: wire.ChangeExpire}

// printChange prints a change on one line, with fields that a shell's read command can split at
// spaces.
func printChange(out io.Writer, c client.Change) error {
	key := quoteIfUnclear(c.Key)
	if strings.Contains(key, " ") {
		key = strings.ReplaceAll(strconv.Quote(c.Key), " ", `\x20`)
	}
	line := fmt.Sprintf("%d %s %s", c.Index, changeTypes[c.Kind], key)
	if c.Kind == machine.ChangePut {
		line += " " + quoteIfUnclear(string(c.Value))
	}
	_, err := fmt.Fprintln(out, line)
	return err
}

// quoteIfUnclear quotes text that is empty, starts with a quotation mark, has surrounding white
// space, or contains unprintable characters.
func quoteIfUnclear(text string) string {
	if text == "" || text[0] == '"' || text != strings.TrimSpace(text) || !utf8.ValidString(text) ||
		strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return strconv.Quote(text)
	}
	return text
}

// changeJSON is a line of 'raftarium watch --json'.
type changeJSON struct {
	Index raft.Index `json:"index"`
	wire.KeyChange
	More bool `json:"more,omitempty"` // the next line has the same index
}

func printChangeJSON(out io.Writer, c client.Change) error {
	line := changeJSON{Index: c.Index, More: c.More, Type: changeTypes[c.Kind]}
	line.Key, line.KeyBase64 = wire.Text(c.Key)
	if c.Kind == machine.ChangePut {
		line.Value, line.ValueBase64 = wire.Text(string(c.Value))
	}
	return printJSONLine(out, line)
}
