package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/wire"
)

// onKeys is how the help of a command for keys explains that.
const onKeys = "This needs a cluster with --machine kv, which is the default."

func putCommand() *cobra.Command {
	var a access
	var input valueInput
	var ttl time.Duration
	asJSON := false
	cmd := &cobra.Command{
		Use:        "put KEY [VALUE|-]",
		SuggestFor: []string{"set"},
		Short:      "Set the value of a key",
		Long: paragraphs("Set the value of a key. Without VALUE, or with -, the value is read "+
			"from standard input, byte for byte. A value that begins with a hyphen needs -- "+
			"before the key, as in 'put -- t -5'. Returns when the write is committed, and "+
			"prints its index in the log.",
			onExpiry, onKeys),
		Example: `  raftarium put colour blue
  raftarium put picture < picture.png
  raftarium put picture --value-file picture.png
  raftarium put sessions/42 alice --ttl 30s`,
		Args:              words("KEY", "[VALUE|-]"),
		ValidArgsFunction: a.completeKeys,
		RunE: func(cmd *cobra.Command, args []string) error {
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
					return committed(cmd, asJSON, at, err)
				}
				at, err := c.Put(ctx, args[0], value)
				return committed(cmd, asJSON, at, err)
			})
		},
	}
	a.flags(cmd)
	input.flags(cmd, "VALUE")
	refuseHelpAsValue(cmd, func() int { return 2 })
	ttlFlag(cmd, &ttl)
	jsonFlag(cmd, &asJSON)
	return cmd
}

func getCommand() *cobra.Command {
	var a access
	asJSON := false
	cmd := &cobra.Command{
		Use: "get KEY",
		Annotations: map[string]string{
			"--prefix":           "'raftarium list PREFIX --values'",
			"--keys-only":        "'raftarium list PREFIX'",
			"--print-value-only": "no flag, as get prints only the value",
			"--limit":            "'raftarium list PREFIX --values --limit NUMBER'",
		},
		Short: "Print the value of a key",
		Long: paragraphs("Print the value of a key, byte for byte; on a terminal a line break "+
			"follows. The read is linearizable: it sees every write that was acknowledged before. "+
			"The exit status is 1 if the key has no value.", onKeys),
		Example: `  raftarium get colour
  raftarium get picture > picture.png`,
		Args:              words("KEY"),
		ValidArgsFunction: a.completeKeys,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.call(cmd, "getting "+quote(args[0]), func(ctx context.Context,
				c *client.Client) error {
				read := c.Get
				if a.stale {
					read = c.GetStale
				}
				value, at, err := read(ctx, args[0])
				if err != nil {
					return noValue(err)
				}
				if asJSON {
					kv := machine.KeyValue{Key: args[0], Value: string(value)}
					return printJSON(cmd.OutOrStdout(), struct {
						wire.KeyValue
						Index raft.Index `json:"index"` // up to which the read saw the log
					}{keyValueJSON(kv, true), at.Index})
				}
				return printBytes(cmd.OutOrStdout(), value)
			})
		},
	}
	a.flags(cmd)
	jsonFlag(cmd, &asJSON)
	cmd.Flags().BoolVar(&a.stale, "stale", false, "take the value that one server has, which "+
		"may be an older one; this works without a majority, too")
	return cmd
}

// committed prints where a write is in the log, unless it failed.
func committed(cmd *cobra.Command, asJSON bool, at client.Place, err error) error {
	switch {
	case err != nil:
		return err
	case asJSON:
		return printJSON(cmd.OutOrStdout(), struct {
			Index raft.Index `json:"index"`
			Term  raft.Term  `json:"term"`
		}{at.Index, at.Term})
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "committed at index %d\n", at.Index)
	return err
}

func noValue(err error) error {
	if errors.Is(err, client.ErrNotFound) {
		return errors.New("the key has no value")
	}
	return err
}

// quote writes a key for an error, shortened.
func quote(key string) string {
	const most = 60
	if len(key) > most {
		return fmt.Sprintf("%q...", key[:most])
	}
	return fmt.Sprintf("%q", key)
}

// words checks the arguments of a command by their names in its help. Those in brackets may be left
// out.
func words(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		for i, name := range names {
			if strings.HasPrefix(name, "[") {
				break
			}
			if len(args) <= i {
				return usagef("%s needs %s: write %s %s", cmd.CommandPath(), name,
					cmd.CommandPath(), strings.Join(names, " "))
			}
			if args[i] == "" {
				return usagef("%s: %s is empty", cmd.CommandPath(), name)
			}
		}
		if len(args) > len(names) {
			return usagef("%s takes %s, but got %q too%s", cmd.CommandPath(),
				strings.Join(names, " "), args[len(names)], cmp.Or(strayAddress(cmd, args),
					"; put quotes around text with spaces"+hyphens(args[len(names):]...)))
		}
		return nil
	}
}

// printBytes prints a value as it is. On a terminal a line break follows, so that the prompt begins
// a new line.
func printBytes(out io.Writer, value []byte) error {
	if isTerminal(out) && (len(value) == 0 || value[len(value)-1] != '\n') {
		value = append(value, '\n')
	}
	_, err := out.Write(value)
	return err
}
