package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/admin/loadgen"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

// benchOptions holds the flags of the bench command.
type benchOptions struct {
	connection
	load loadgen.Config
}

func benchCommand() *cobra.Command {
	var o benchOptions
	cmd := &cobra.Command{
		Use:        "bench",
		SuggestFor: []string{"benchmark", "perf"},
		Short:      "Measure the throughput and latency of a running cluster",
		Long: console.Paragraphs("Measure the throughput and latency of a running cluster. Each "+
			"client waits for a response before it sends its next request. The result includes "+
			"latency percentiles and a histogram.",
			"The benchmark writes keys that start with raftarium-bench/ and deletes them "+
				"afterwards. Ledger entries cannot be deleted, so benchmarking a ledger requires "+
				"--append."),
		Example: `  raftarium bench
  raftarium bench --clients 256 --size 1000 --reads 90 --for 30s
  raftarium bench --json > result.json`,
		Args: noArgs, RunE: func(cmd *cobra.Command, _ []string) error {
			return o.run(cmd)
		},
	}

	o.gracefulFlags(cmd, remote.DefaultTimeout, "how long to wait for each request, e.g. 500ms "+
		"or 1m")
	f := cmd.Flags()
	f.IntVar(&o.load.Clients, "clients", 64, "`number` of clients, 1 to 10000")
	f.IntVar(&o.load.ValueBytes, "size", 100, "value size in `bytes`, 1 to 1000000")
	f.IntVar(&o.load.ReadPercent, "reads", 0, "`percent` of requests that are reads")
	f.DurationVar(&o.load.Duration, "for", 10*time.Second, "how long to run, e.g. 30s or 5m")
	f.BoolVar(&o.load.Append, "append", false, "append to the cluster's ledger; the entries are "+
		"permanent")
	return cmd
}

func (o *benchOptions) check() error {
	switch {
	case o.load.Clients < 1 || o.load.Clients > 10_000:
		return exit.Usagef("--clients %d: must be between 1 and 10000", o.load.Clients)
	case o.load.ValueBytes < 1 || o.load.ValueBytes > 1_000_000:
		return exit.Usagef("--size %d: must be between 1 and 1000000", o.load.ValueBytes)
	case o.load.ReadPercent < 0 || o.load.ReadPercent > 100:
		return exit.Usagef("--reads %d: must be between 0 and 100", o.load.ReadPercent)
	case o.load.Duration <= 0:
		return exit.Usagef("--for %v: must be more than 0", o.load.Duration)
	case o.load.Append && o.load.ReadPercent > 0:
		return exit.Invalid(errors.New("--reads cannot be used with --append"))
	}
	return nil
}

func (o *benchOptions) run(cmd *cobra.Command) error {
	if err := o.check(); err != nil {
		return err
	}

	c, err := o.Connect(cmd.Context())
	if err != nil {
		return err
	}
	defer c.Close()

	st, err := c.Status(cmd.Context())
	switch {
	case err != nil:
		return cmp.Or(o.CheckReachable(), o.explainError("measuring", err))
	case st.Machine == "ledger" && !o.load.Append:
		return errors.New("this cluster has a ledger, and what is appended stays there; use " +
			"--append if that does no harm")
	case st.Machine != "ledger" && o.load.Append:
		return errors.New("--append needs a cluster with --machine ledger")
	}

	r, err := o.load.Run(cmd.Context(), c, cmd.ErrOrStderr())
	if err != nil {
		return o.explainError("measuring", err)
	}

	if o.json {
		err = printJSON(cmd.OutOrStdout(), r)
	} else {
		printBench(cmd.OutOrStdout(), r)
	}

	switch {
	case err != nil || r.Writes.Count+r.Reads.Count > 0:
		return err
	case r.Err == nil || cmd.Context().Err() != nil:
		return errors.New("no request succeeded before the measurement ended")
	}
	return fmt.Errorf("no request succeeded: %w", o.explainError("the first one", r.Err))
}

func printBench(out io.Writer, r *loadgen.Result) {
	fmt.Fprintf(out, "%s, values of %s, %.1f s\n", humanize.Count(r.Clients, "client"),
		humanize.Count(r.ValueBytes, "byte"), r.Seconds)
	for _, kind := range []struct {
		name string
		*loadgen.Stats
	}{{"writes", &r.Writes}, {"reads", &r.Reads}} {
		if kind.Count > 0 {
			fmt.Fprintf(out, "\n%d %s, %.0f per second\n", kind.Count, kind.name, kind.PerSecond)
			printLatency(out, kind.Stats)
		}
	}
	if r.Errors > 0 {
		fmt.Fprintf(out, "\n%s; the first one: %s\n", humanize.Count(int(r.Errors),
			"failed request"), r.FirstError)
	}
}

// printLatency prints the percentiles and a bar chart of the histogram.
func printLatency(out io.Writer, s *loadgen.Stats) {
	fmt.Fprintf(out, "  mean %v, 50 %% %v, 90 %% %v, 99 %% %v, 99.9 %% %v, max %v\n\n",
		roundMicros(s.Mean), roundMicros(s.P50), roundMicros(s.P90), roundMicros(s.P99),
		roundMicros(s.P999), roundMicros(s.Max))
	tallest := int64(1)
	for _, b := range s.Histogram {
		tallest = max(tallest, b.Count)
	}
	for _, b := range s.Histogram {
		width := int((b.Count*40 + tallest - 1) / tallest)
		fmt.Fprintf(out, "  up to %8v  %5.1f %%  %s\n", roundMicros(b.UpToMicros),
			100*float64(b.Count)/float64(s.Count), strings.Repeat("#", width))
	}
}

// roundMicros converts microseconds to a duration with three significant digits.
func roundMicros(micros int64) time.Duration {
	d, unit := time.Duration(micros)*time.Microsecond, time.Duration(1)
	for d/unit >= 1000 {
		unit *= 10
	}
	return d.Round(unit)
}
