package main

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/inuse"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/export"
	"github.com/raftarium/raftarium/server/internal/admin/exit"
	"github.com/raftarium/raftarium/server/internal/admin/recording"
	"github.com/raftarium/raftarium/server/internal/console"
	"github.com/raftarium/raftarium/viz/still"
)

// exportOptions is what the command line says of an export.
type exportOptions struct {
	as   string
	out  string
	at   time.Duration
	dark bool
}

// The size of a picture, in CSS pixels, and how many pixels each of them has.
const (
	pictureWidth  = 960
	pictureHeight = 720
	pictureScale  = 2
)

// exportNames lists what a recording can be made into.
func exportNames() []string {
	var names []string
	for _, f := range export.Formats() {
		names = append(names, f.Name)
	}
	return append(names, "svg")
}

func exportCommand() *cobra.Command {
	var o exportOptions
	var b strings.Builder
	for _, f := range export.Formats() {
		fmt.Fprintf(&b, "  %-10s %s\n", f.Name, f.Text)
	}
	fmt.Fprintf(&b, "  %-10s %s", "svg", "A picture of the cluster at one moment.")
	cmd := &cobra.Command{
		Use:   "export RECORDING",
		Short: "Convert a recording for other programs, or into a picture",
		Long: "Convert a recording, in the binary form or as ndjson, into one of these:\n\n" +
			b.String() + "\n\n" + paragraphs("The exit status is 4 if the recording is truncated "+
			"or damaged; the readable part is still written."),
		Example: `  raftarium export --as ndjson run.raftrace | jq .kind
  raftarium export --as perfetto -o run.json run.raftrace
  raftarium export --as svg --at 1.5s --dark -o run.svg run.raftrace`,
		Args: oneArg("a recording"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return o.run(cmd.OutOrStdout(), args[0], cmd.Flags().Changed("at"))
		},
	}
	f := cmd.Flags()
	choiceFlag(cmd, &o.as, "as", "ndjson", exportNames(), "`format` to write: "+
		or(exportNames()))
	f.StringVarP(&o.out, "out", "o", "", "output `file`; standard output by default")
	f.DurationVar(&o.at, "at", 0, "time in the run that an svg shows, e.g. 1.5s; the end by "+
		"default")
	f.BoolVar(&o.dark, "dark", false, "draw an svg for a dark background")
	return cmd
}

// same reports whether two paths lead to one file.
func same(a, b string) bool {
	x, errX := os.Stat(a)
	y, errY := os.Stat(b)
	return errX == nil && errY == nil && os.SameFile(x, y)
}

// run writes the file; atGiven says that --at was given.
func (o *exportOptions) run(out io.Writer, path string, atGiven bool) (err error) {
	switch {
	case o.as != "svg" && (atGiven || o.dark):
		return exit.Usagef("--at and --dark need --as svg, but this is --as %s", o.as)
	case o.at < 0:
		return exit.Usagef("--at %v: must not be negative", o.at)
	}
	if o.out == "-" {
		o.out = ""
	}
	data, err := recording.ReadFile(path)
	if err != nil {
		return err
	}
	if same(path, o.out) {
		return exit.Usagef("--out %s: this is the recording itself; name another file", o.out)
	}
	r, err := export.Open(data)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if o.out != "" {
		f, err := recording.Create(o.out, r.Header())
		if err != nil {
			return fmt.Errorf("exporting %s: %w", path, err)
		}
		err = cmp.Or(o.write(f, r, atGiven), f.Close())
		if err != nil {
			return fmt.Errorf("exporting %s to %s: %w", path, o.out, errors.Join(err,
				inuse.Remove(o.out)))
		}
	} else if err := o.write(out, r, atGiven); err != nil {
		return fmt.Errorf("exporting %s: %w", path, err)
	}
	if r.Lost() != "" {
		return exit.Error{Status: exit.Undecided, Err: fmt.Errorf("%s: %s", path, r.Lost())}
	}
	return nil
}

func (o *exportOptions) write(out io.Writer, r *export.Recording, atGiven bool) error {
	if o.as == "trace" { // the only binary format
		out = console.Data(out)
	} else {
		out = console.NewWriter(out)
	}
	w := bufio.NewWriter(out)
	if o.as == "svg" {
		at := raft.Time(o.at.Microseconds())
		if !atGiven {
			at = still.End
		}
		svg, err := still.SVG(r.Events().Next, at, 0,
			still.View{Width: pictureWidth, Height: pictureHeight, Scale: pictureScale,
				Dark: o.dark, Header: r.Header()})
		if err != nil {
			return err
		}
		_, _ = w.WriteString(svg) // an error stays in the writer
		return w.Flush()
	}
	f, err := export.Named(o.as)
	if err != nil {
		return err
	}
	if err := f.Write(w, r); err != nil {
		return err
	}
	return w.Flush()
}
