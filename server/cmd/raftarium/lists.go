package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
)

func listCommand() *cobra.Command {
	var a access
	values := false
	cmd := &cobra.Command{
		Use: "list [PREFIX]",
		Annotations: map[string]string{
			"--prefix":    "the prefix alone, as in 'raftarium list users/'",
			"--keys-only": "no flag, as only --values prints values",
		},
		Short: "List the keys, or those that begin with a prefix",
		Long: paragraphs("List the keys, or those that begin with a prefix, in the order of "+
			"their bytes, one a line. Keys and values with quotation marks, backslashes, line "+
			"breaks, tabs or other unprintable characters are written in quotes, as in Go; "+
			"'raftarium get' prints a value as it is.",
			onKeys),
		Example: `  raftarium list
  raftarium list users/ --values`,
		Args:              words("[PREFIX]"),
		ValidArgsFunction: a.completeKeys,
		RunE: func(cmd *cobra.Command, args []string) error {
			l := machine.List{Prefix: strings.Join(args, ""), NoValues: !values}
			return a.call(cmd, "listing", func(ctx context.Context, c *client.Client) error {
				for kv, err := range c.All(ctx, l) {
					if err != nil {
						return err
					}
					if err := printKey(cmd.OutOrStdout(), kv, values); err != nil {
						return err
					}
				}
				return nil
			})
		},
	}
	a.flags(cmd)
	cmd.Flags().BoolVar(&values, "values", false, "print the value after each key and a tab")
	return cmd
}

func printKey(out io.Writer, kv machine.KeyValue, value bool) error {
	line := printable(kv.Key)
	if value {
		line += "\t" + printable(kv.Value)
	}
	_, err := fmt.Fprintln(out, line)
	return err
}

// printable returns a text as it is if it fits into a line and cannot be taken for a quoted one.
func printable(text string) string {
	quoted := strconv.Quote(text)
	if quoted[1:len(quoted)-1] == text && text != "" {
		return text
	}
	return quoted
}

func casCommand() *cobra.Command {
	var a access
	absent := false
	cmd := &cobra.Command{
		Use:        "cas KEY OLD NEW",
		SuggestFor: []string{"txn"},
		Short:      "Set the value of a key if the present value is OLD (compare and set)",
		Long: paragraphs("Set the value of a key to NEW if the present value is OLD (compare and "+
			"set). Otherwise nothing changes, the exit status is 1, and the error has the present "+
			"value. With --absent leave out OLD: the key must have no value. Values that begin "+
			"with a hyphen need -- before the key.", onKeys),
		Example: `  raftarium cas colour blue green
  raftarium cas --absent lock "$HOSTNAME"`,
		ValidArgsFunction: a.completeKeys,
		Args: func(cmd *cobra.Command, args []string) error {
			if want := map[bool]int{false: 3, true: 2}[absent]; len(args) != want {
				return usagef("%s takes KEY OLD NEW, or --absent KEY NEW, but got %s",
					cmd.CommandPath(), count(len(args), "argument"))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.call(cmd, "setting "+quote(args[0]), func(ctx context.Context,
				c *client.Client) error {
				at, err := compareAndSet(ctx, c, args)
				return committed(cmd, at, err)
			})
		},
	}
	a.flags(cmd)
	cmd.Flags().BoolVar(&absent, "absent", false, "set the value only if the key has none")
	return cmd
}

// compareAndSet takes KEY NEW, for a key without a value, or KEY OLD NEW.
func compareAndSet(ctx context.Context, c *client.Client, args []string) (at client.Place,
	err error) {
	if len(args) == 2 {
		at, err = c.Create(ctx, args[0], []byte(args[1]))
	} else {
		at, err = c.CompareAndSet(ctx, args[0], []byte(args[1]), []byte(args[2]))
	}
	var other *client.ConditionError
	switch {
	case !errors.As(err, &other):
		return at, err
	case !other.Found:
		return at, errors.New("nothing was changed: the key has no value")
	}
	return at, fmt.Errorf("nothing was changed: the value is %s", quote(string(other.Value)))
}
