package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/explain/mermaid"
	"github.com/raftarium/raftarium/internal/runs/export"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/admin/recording"
	"github.com/raftarium/raftarium/server/internal/tools/diagram"
	"github.com/raftarium/raftarium/server/internal/tools/outfile"
	"github.com/raftarium/raftarium/viz/still"
)

// exportOptions is what the command line says of an export.
type exportOptions struct {
	as       string
	out      string
	at       time.Duration
	from, to time.Duration
	dark     bool
	summary  bool
	force    bool
	given    func(flag string) bool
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
	return append(names, "svg", "sequence", "mermaid")
}

func exportCommand() *cobra.Command {
	var o exportOptions
	var b strings.Builder
	for _, f := range export.Formats() {
		fmt.Fprintf(&b, "  %-10s %s\n", f.Name, f.Text)
	}
	fmt.Fprintf(&b, "  %-10s %s\n", "svg", "A picture of the cluster at one moment.")
	fmt.Fprintf(&b, "  %-10s %s\n", "sequence", "A sequence diagram of the messages, as SVG.")
	fmt.Fprintf(&b, "  %-10s %s", "mermaid",
		"A sequence diagram as Mermaid text, which GitHub renders.")
	cmd := &cobra.Command{
		Use:   "export RECORDING",
		Short: "Convert a recording for other programs, or into a picture",
		Long: "Convert a recording, in the binary form or as ndjson, into one of these:\n\n" +
			b.String() + "\n\n" + console.Paragraphs(fmt.Sprintf("A sequence diagram has at most "+
			"%d rows for each lifeline, and as Mermaid at most %d characters. For a larger one, "+
			"the command writes nothing, and suggests a range for --from and --to.",
			diagram.MaxRowsPerLifeline, mermaid.MaxBytes),
			"The exit status is 4 if the recording is truncated or damaged; the readable part is "+
				"still written."),
		Example: `  raftarium export --as ndjson run.raftrace | jq .kind
  raftarium export --as perfetto -o run.json run.raftrace
  raftarium export --as svg --at 1.5s --dark -o run.svg run.raftrace
  raftarium export --as mermaid --summary --from 1s --to 1.5s run.raftrace`,
		Args: oneArg("a recording"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.given = cmd.Flags().Changed
			return o.run(cmd.OutOrStdout(), cmd.ErrOrStderr(), args[0])
		},
	}
	f := cmd.Flags()
	cmdflag.Choice(cmd, &o.as, "as", "ndjson", exportNames(), "`format` to write: "+
		cmdflag.Or(exportNames()))
	f.StringVarP(&o.out, "out", "o", "", "output `file`; standard output by default")
	forceFlag(cmd, &o.force, "--out")
	f.DurationVar(&o.at, "at", 0, "time in the run that an svg shows, e.g. 1.5s; the end by "+
		"default")
	f.DurationVar(&o.from, "from", 0, "time in the run at which a sequence diagram starts, e.g. "+
		"1s; the start by default")
	f.DurationVar(&o.to, "to", 0, "time in the run at which a sequence diagram ends, e.g. 1.5s; "+
		"the end by default")
	f.BoolVar(&o.dark, "dark", false, "draw an svg or a sequence for a dark background")
	f.BoolVar(&o.summary, "summary", false, "leave fsyncs, retries and other details out of a "+
		"sequence diagram")
	return cmd
}

// same reports whether two paths lead to one file.
func same(a, b string) bool {
	x, errX := os.Stat(a)
	y, errY := os.Stat(b)
	return errX == nil && errY == nil && os.SameFile(x, y)
}

func (o *exportOptions) isDiagram() bool { return o.as == "sequence" || o.as == "mermaid" }

// checkFlags returns an error for a flag that does not fit the format, or for an invalid time.
func (o *exportOptions) checkFlags() error {
	switch {
	case o.given("at") && o.isDiagram():
		return exit.Usagef("--at needs --as svg; with --as %s, use --from and --to", o.as)
	case o.given("at") && o.as != "svg":
		return exit.Usagef("--at needs --as svg, but this is --as %s", o.as)
	case o.dark && o.as != "svg" && o.as != "sequence":
		return exit.Usagef("--dark needs --as svg or --as sequence, but this is --as %s", o.as)
	case (o.given("from") || o.given("to")) && !o.isDiagram():
		return exit.Usagef("--from and --to need --as sequence or --as mermaid, but this is "+
			"--as %s", o.as)
	case o.summary && !o.isDiagram():
		return exit.Usagef("--summary needs --as sequence or --as mermaid, but this is --as %s",
			o.as)
	case o.at < 0:
		return exit.Usagef("--at %v: must not be negative", o.at)
	case o.from < 0:
		return exit.Usagef("--from %v: must not be negative", o.from)
	case o.given("to") && o.to <= o.from:
		return exit.Usagef("--to %v: must be later than --from, which is %v", o.to, o.from)
	}
	return nil
}

// run writes the file.
func (o *exportOptions) run(out, warnings io.Writer, path string) (err error) {
	if err := o.checkFlags(); err != nil {
		return err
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
	drawn, err := o.drawDiagram(r)
	if err != nil {
		return fmt.Errorf("exporting %s: %w", path, err)
	}
	if o.out != "" {
		if err := o.writeFile(r, drawn); err != nil {
			return fmt.Errorf("exporting %s: %w", path, err)
		}
		o.warnOfExtension(warnings)
	} else if err := o.write(out, r, drawn); err != nil {
		return fmt.Errorf("exporting %s: %w", path, err)
	}
	if r.Lost() != "" {
		return exit.Error{Status: exit.Undecided, Err: fmt.Errorf("%s: %s", path, r.Lost())}
	}
	return nil
}

// writeFile writes the export to the file of --out.
func (o *exportOptions) writeFile(r *export.Recording, drawn string) error {
	f, cleanUp, err := createOutput(&outfile.Target{Path: o.out, Force: o.force},
		recording.Mode(r.Header()))
	if err != nil {
		return err
	}
	defer cleanUp()

	if err := o.write(f, r, drawn); err != nil {
		return err
	}

	// A file in ndjson is a recording, and so is protected. Like any other export to text, this one
	// may still be repeated, as long as that changes nothing.
	if o.as == "ndjson" && !o.force && f.Unchanged() {
		return nil
	}
	return f.Commit()
}

// drawDiagram returns the text of a sequence diagram, or "" for any other format.
func (o *exportOptions) drawDiagram(r *export.Recording) (string, error) {
	if !o.isDiagram() {
		return "", nil
	}
	options := diagram.Options{From: raft.Time(o.from.Microseconds()), To: diagram.End,
		Mermaid: o.as == "mermaid", Dark: o.dark, Summary: o.summary}
	if o.given("to") {
		options.To = raft.Time(o.to.Microseconds())
	}
	return diagram.Export(r, options)
}

// write writes the recording, or the sequence diagram that was drawn of it.
func (o *exportOptions) write(out io.Writer, r *export.Recording, drawn string) error {
	if o.as == "trace" { // the only binary format
		out = console.Data(out)
	} else {
		out = console.NewWriter(out)
	}
	if o.isDiagram() {
		_, err := io.WriteString(out, drawn)
		return err
	}
	w := bufio.NewWriter(out)
	if o.as == "svg" {
		at := raft.Time(o.at.Microseconds())
		if !o.given("at") {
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
