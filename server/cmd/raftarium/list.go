package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/cli/console"
)

// listOptions holds the flags of list.
type listOptions struct {
	connection
	values bool
	limit  uint32
}

func listCommand() *cobra.Command {
	var o listOptions
	cmd := &cobra.Command{
		Use: "list [PREFIX]",
		Annotations: map[string]string{
			"--prefix":    "the prefix alone, as in 'raftarium list users/'",
			"--keys-only": "no flag, as only --values prints values",
		},
		Short: "List the keys, or those that begin with a prefix",
		Long: console.Paragraphs("List all keys, or those with a prefix, in byte order, one per "+
			"line. Keys and values that contain quotes, backslashes or unprintable characters are "+
			"quoted as in Go; 'raftarium get' prints a value unchanged.",
			"A long list is read in pages of up to 1000 keys, so it is not a snapshot of one "+
				"moment. --timeout applies to each page.", jsonTTLHelp, readFailureHelp, kvHelp),
		Example: `  raftarium list
  raftarium list users/ --values
  raftarium list users/ --limit 10 --json`,
		Args:              namedArgs("[PREFIX]"),
		ValidArgsFunction: o.completeKeys, RunE: func(cmd *cobra.Command, args []string) error {
			return o.callMany(cmd.Context(), "listing", func(ctx context.Context,
				c *client.Client) error {
				return o.list(ctx, c, strings.Join(args, ""), bufio.NewWriter(cmd.OutOrStdout()))
			})
		},
	}

	o.flags(cmd)
	f := cmd.Flags()
	f.BoolVar(&o.values, "values", false, "also print each value, separated from its key by a tab")
	f.Uint32Var(&o.limit, "limit", 0, "print at most this `number` of keys; 0 prints all")
	f.BoolVar(&o.stale, "stale", false, "read from one server without a quorum; the result may "+
		"be out of date")
	return reserveStatusOne(cmd)
}

// list prints the keys page by page. JSON output is streamed as well, so memory use is bounded by
// one page.
func (o *listOptions) list(ctx context.Context, c *client.Client, prefix string,
	out *bufio.Writer) error {
	l := machine.List{Prefix: prefix, NoValues: !o.values, TTLs: o.json}
	for printed := uint32(0); ; {
		if o.limit > 0 {
			l.Keys = int(min(o.limit-printed, machine.MaxPageKeys))
		}
		page, at, err := o.readPage(ctx, c, l)
		if err != nil {
			return err
		}

		// Print the log index at which the first page was read. A watch that starts after that
		// index misses no change. The index is valid only in the cluster with this UUID.
		if o.json && l.From == "" {
			fmt.Fprintf(out, "{\n  \"index\": %d,\n  \"cluster\": %q,\n  \"keys\": [", at.Index,
				o.Identity())
		}
		o.print(out, &page, printed == 0)
		printed += uint32(len(page.Entries))

		l.From = page.Next
		last := l.From == "" || (o.limit > 0 && printed >= o.limit)
		if last && o.json {
			fmt.Fprintf(out, "\n  ],\n  \"more\": %t\n}\n", l.From != "")
		}
		if err := out.Flush(); err != nil || last {
			return err
		}
	}
}

// print writes one page of keys. Write errors are reported later by out.Flush.
func (o *listOptions) print(out *bufio.Writer, page *machine.Page, firstPage bool) {
	if o.json {
		for i, key := range listedKeys(page, o.values) {
			b, _ := json.Marshal(key) // marshalling strings cannot fail
			if i > 0 || !firstPage {
				fmt.Fprint(out, ",")
			}
			fmt.Fprintf(out, "\n    %s", b)
		}
		return
	}
	for _, kv := range page.Entries {
		if o.values {
			fmt.Fprintf(out, "%s\t%s\n", printable(kv.Key), printable(kv.Value))
		} else {
			fmt.Fprintln(out, printable(kv.Key))
		}
	}
}

// printable returns text unchanged, or quoted as in Go if it is empty or contains characters that
// need escaping.
func printable(text string) string {
	quoted := strconv.Quote(text)
	if quoted[1:len(quoted)-1] == text && text != "" {
		return text
	}
	return quoted
}
