package main

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/node/datadir"
)

func walCommand() *cobra.Command {
	cmd := parentCommand(&cobra.Command{
		Use:   "wal",
		Short: "Print or verify the log in a server's data directory",
	})
	cmd.AddCommand(walDumpCommand(), walVerifyCommand())
	return cmd
}

func walDumpCommand() *cobra.Command {
	var asJSON, bodies bool
	cmd := &cobra.Command{
		Use:   "dump DIR",
		Short: "Print each record of the log, including those that are no longer valid",
		Long: console.Paragraphs("Print each record of the log in a server's data directory, in " +
			"the order of its files. This changes nothing, and the server may be running."),
		Example: `  raftarium wal dump data/S1
  raftarium wal dump data/S1 --json --bodies`,
		Args: oneArg("a data directory"),
		RunE: func(cmd *cobra.Command, args []string) error {
			in, err := datadir.Inspect(args[0])
			if err != nil {
				return err
			}
			d := dump{out: cmd.OutOrStdout(), json: asJSON, bodies: bodies}
			if err := logstore.Walk(args[0], logstore.ReadOnly(), d.item); err != nil {
				return err
			}
			if in.InUse {
				fmt.Fprintf(cmd.ErrOrStderr(), "%v is running: records that it is writing may be "+
					"shown as dead\n",
					in.Identity.Node)
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print one JSON object per line")
	cmd.Flags().BoolVar(&bodies, "bodies", false, "also print the bodies of entries")
	return cmd
}

// dump writes the pieces of a log.
type dump struct {
	out    io.Writer
	json   bool
	bodies bool
	file   string
}

func (d *dump) item(it *logstore.Item) error {
	if !d.bodies {
		it.Data = nil
	}
	if d.json {
		return json.NewEncoder(d.out).Encode(it)
	}
	if it.File != d.file {
		d.file = it.File
		fmt.Fprintln(d.out, it.File)
	}
	_, err := fmt.Fprintf(d.out, "%10d  %-9s%s\n", it.Offset, it.What, describe(it))
	return err
}

// describe gives what a piece says.
func describe(it *logstore.Item) string {
	switch it.What {
	case "segment":
		return fmt.Sprintf("from index %d, term %d, vote for %v", it.Index, it.Term, it.Vote)
	case "entry":
		kind := [...]string{"command", "no-op", "configuration"}[min(it.Kind, 2)]
		text := fmt.Sprintf("%d, term %d, %s of %d bytes", it.Index, it.Term, kind, it.Size)
		if len(it.Data) > 0 {
			text += fmt.Sprintf(" %q", it.Data)
		}
		return text
	case "state":
		return fmt.Sprintf("term %d, vote for %v", it.Term, it.Vote)
	case "end":
		return fmt.Sprintf("of batch %d, the log ends at %d", it.Batch, it.Index)
	case "dead", "damage":
		return fmt.Sprintf("%d bytes: %s", it.Size, it.Problem)
	}
	return fmt.Sprintf("%d, term %d", it.Index, it.Term)
}

func walVerifyCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "verify DIR",
		Short: "Check whether a server can start on its data directory, and what is damaged",
		Long: console.Paragraphs("Read and verify a server's data directory, as the server does " +
			"at startup. This changes nothing, and the server may be running. The exit status is " +
			"0 if the data is intact, and 3 if the server would refuse to start. It is 4 if the " +
			"server may have lost data and would start in doubt, or if one copy of a redundant " +
			"file is damaged."),
		Example: `  raftarium wal verify data/S1 --json`,
		Args:    oneArg("a data directory"),
		RunE: func(cmd *cobra.Command, args []string) error {
			v, err := datadir.Verify(args[0])
			if err != nil {
				return err
			}
			if asJSON {
				err = json.NewEncoder(cmd.OutOrStdout()).Encode(v)
			} else {
				printReport(cmd.OutOrStdout(), v)
			}
			if err != nil {
				return err
			}
			if err = v.Err(); v.Verdict == datadir.Damaged {
				return exit.Error{Status: exit.Violation, Err: fmt.Errorf("%w; run 'raftarium "+
					"doctor %s' to see what you can do", err, humanize.Shell(v.Directory))}
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print one JSON object")
	return cmd
}

// printReport says it to people.
func printReport(out io.Writer, v *datadir.Report) {
	whose := fmt.Sprintf("%v of cluster %s", v.Node, v.Cluster)
	if v.Node == 0 {
		whose = "of an unknown server"
	}
	fmt.Fprintf(out, "%s, %s: %s\n", v.Directory, whose, v.Verdict)
	if v.Verdict != datadir.Damaged {
		fmt.Fprintf(out, "term %d, vote for %v, log from %d to %d (term %d), segments: %d, "+
			"snapshots: %d\n", v.Term, v.Vote, v.First, v.Last, v.LastTerm, v.Segments, v.Snapshots)
	}
	if v.InUse {
		fmt.Fprintln(out, "the server is running; this is its state a moment ago")
	}
	if v.Copied {
		fmt.Fprintln(out, "a copy: a server that starts on it is in doubt until it has caught up")
	}
	for _, d := range v.Damage {
		fmt.Fprintf(out, "damage: %s, byte %d: %s\n", d.File, d.Offset, d.Found)
	}
	for _, n := range v.Notes {
		fmt.Fprintf(out, "note: %s\n", n)
	}
}
