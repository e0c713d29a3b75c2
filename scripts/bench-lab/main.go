// Command bench-lab measures 'raftarium lab' against its targets and prints Markdown tables. It
// runs the real command on the test programs of internal/lab/reference, compiled to WASI
// modules. Run it from the root of the repository, on Linux:
//
//	make bench-lab ARGS="-parts bugs -only vote"
//
// Positional arguments are paths of additional Raft implementations, which are reported in a
// separate table.
//
// # The injected bugs
//
// docs/benchmarks.md counts 43 bugs from the museum (raft/mutant), and five that are common among
// students. The lab finds all but two of the museum's, which only delay progress:
// old-term-unanswered and time-out-by-success. The museum's other 32 bugs are not counted. Figure 2
// of the paper allows two of them. The rest need what the lab lacks: membership changes (15), disk
// faults (8), leases (4), quiescence (2) or leadership transfer (1).
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"
)

// options holds the command-line flags and arguments.
type options struct {
	program    string
	baseline   string
	speedSeeds int
	parts      []string
	only       *regexp.Regexp
	seconds    int
	seeds      int
	paths      []string
}

// bench holds the state of one benchmark run.
type bench struct {
	options
	ctx      context.Context
	out, log io.Writer
	dir      string // temporary directory
	goCache  string // the user's GOCACHE
	subjects struct{ Correct, Bugs []subject }
	summary  [][]string // rows of description, result and target
}

// parts lists the measurements in the order in which they run.
var parts = []struct {
	name    string
	measure func(*bench) error
}{
	{"latency", (*bench).latency},
	{"speed", (*bench).speed},
	{"repeat", (*bench).repeat},
	{"bugs", (*bench).bugs},
	{"correct", (*bench).correct},
	{"paths", (*bench).otherPrograms},
}

func main() {
	var o options
	var names []string
	for _, p := range parts {
		names = append(names, p.name)
	}

	flag.StringVar(&o.program, "program", "bin/raftarium", "the program to measure")
	flag.StringVar(&o.baseline, "baseline", "",
		"another build of the program to compare the speed with")
	flag.IntVar(&o.speedSeeds, "speed-seeds", 300, "seeds for each measurement of speed")
	chosen := flag.String("parts", strings.Join(names, ","), "the measurements to make")
	only := flag.String("only", "", "a `regexp` for the names in the parts bugs and correct")
	flag.IntVar(&o.seconds, "seconds", 60, "how long each search for a bug may take")
	flag.IntVar(&o.seeds, "seeds", 1000, "seeds for each correct program")
	limit := flag.Duration("limit", 2*time.Hour, "stop after this time, and print what is measured")
	flag.Parse()

	o.parts, o.paths = strings.Split(*chosen, ","), flag.Args()
	var err error
	o.only, err = regexp.Compile(*only)
	for _, name := range o.parts {
		if !slices.Contains(names, name) {
			err = fmt.Errorf("-parts: %q is not one of %s", name, strings.Join(names, ", "))
		}
	}
	if o.seconds < 1 || o.seeds < 1 || o.speedSeeds < 1 {
		err = errors.New("-seconds, -seeds and -speed-seeds must be at least 1")
	}

	if err == nil {
		err = run(o, *limit)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench-lab:", err)
		os.Exit(1)
	}
}

func run(o options, limit time.Duration) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	dir, err := os.MkdirTemp("", "bench-lab-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	b := &bench{options: o, ctx: ctx, out: os.Stdout, log: os.Stderr, dir: dir}
	err = b.prepare()
	for _, p := range parts {
		if err == nil && slices.Contains(o.parts, p.name) {
			err = p.measure(b)
		}
	}
	b.table("Summary", []string{"what", "measured", "target"}, b.summary)
	if ctx.Err() != nil {
		return errors.New("stopped early, so the tables are incomplete: raise -limit")
	}
	return err
}

// table prints a Markdown table with a heading. It prints nothing if there are no rows.
func (b *bench) table(title string, header []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(b.out, "### %s\n\n| %s |\n|%s\n", title, strings.Join(header, " | "),
		strings.Repeat("---|", len(header)))
	escape := strings.NewReplacer("|", `\|`, "\n", " ")
	for _, row := range rows {
		for _, cell := range row {
			fmt.Fprintf(b.out, "| %s ", escape.Replace(cell))
		}
		fmt.Fprintln(b.out, "|")
	}
	fmt.Fprintln(b.out)
}

func (b *bench) summarize(what, target, format string, args ...any) {
	b.summary = append(b.summary, []string{what, fmt.Sprintf(format, args...), target})
}
