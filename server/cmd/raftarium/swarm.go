package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/swarmrun"
)

// swarmOptions is what the command line says of a swarm.
type swarmOptions struct {
	swarmrun.Options
	seconds uint64
	shard   string
	json    bool
}

func swarmCommand() *cobra.Command {
	o := swarmOptions{}
	cmd := &cobra.Command{
		Use:   "swarm",
		Short: "Test many simulated clusters under random faults",
		Long: console.Paragraphs("Run one simulated cluster per seed. The seed determines its " +
			"size, options, load and faults. A run fails if a Raft property is violated, or if " +
			"the cluster does not serve clients again soon after the last fault. A failing run " +
			"is minimized and saved as a scenario. The exit status is 3 if any seed failed."),
		Example: `  raftarium swarm --seconds 1800
  raftarium swarm --seeds 10000 --shard 3/16 --json
  raftarium swarm --from 4711 --seeds 1`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd.OutOrStdout()) },
	}
	f := cmd.Flags()
	f.Uint64Var(&o.From, "from", 1, "first `seed`")
	f.Uint64Var(&o.Seeds, "seeds", 0, "`number` of seeds, over all shards; 0 for no limit")
	f.Uint64Var(&o.seconds, "seconds", 0, "stop after this many `seconds`; 0 for no limit")
	f.StringVar(&o.shard, "shard", "0/1", "run only part `i/n` of the seeds, with i from 0 to n-1")
	f.IntVar(&o.Jobs, "jobs", 1, "`number` of clusters to run at the same time")
	f.BoolVar(&o.json, "json", false,
		"print a line of JSON for each seed that failed, and one with the totals")
	f.IntVar(&o.MaxShrinkRuns, "shrink", 2000,
		"`number` of runs to spend on minimizing a failure; 0 for none")
	f.StringVar(&o.Dir, "out", ".", "`directory` for the scenarios of failures")
	return cmd
}

// parseShard parses the value of --shard.
func parseShard(shard string) (index, of uint64, err error) {
	i, n, ok := strings.Cut(shard, "/")
	var errs [2]error
	index, errs[0] = strconv.ParseUint(strings.TrimSpace(i), 10, 32)
	of, errs[1] = strconv.ParseUint(strings.TrimSpace(n), 10, 32)
	if !ok || errs[0] != nil || errs[1] != nil || index >= of {
		return 0, 0, exit.Usagef("--shard %q: must be i/n with i from 0 to n-1, as 0/4", shard)
	}
	return index, of, nil
}

// parse checks the flags, and completes o.Options from them.
func (o *swarmOptions) parse() (err error) {
	if o.Shard, o.Shards, err = parseShard(o.shard); err != nil {
		return err
	}
	switch {
	case o.Seeds == 0 && o.seconds == 0:
		return exit.Invalid(errors.New("--seeds or --seconds is missing: say when to stop"))
	case o.seconds > 1<<31:
		return exit.Usagef("--seconds %d: must be at most %d", o.seconds, 1<<31)
	case o.Jobs < 1 || o.Jobs > 1024:
		return exit.Usagef("--jobs %d: must be between 1 and 1024", o.Jobs)
	case o.MaxShrinkRuns < 0:
		return exit.Usagef("--shrink %d: must not be negative", o.MaxShrinkRuns)
	}
	if info, err := os.Stat(o.Dir); err == nil && !info.IsDir() { // better now than at a failure
		return exit.Usagef("--out %s: this is a file; name a directory", o.Dir)
	}
	o.Duration = time.Duration(o.seconds) * time.Second
	return nil
}

// swarmTotal is the last line.
type swarmTotal struct {
	Rules int    `json:"rules"`
	Shard string `json:"shard"`
	swarmrun.Totals
}

func (o *swarmOptions) run(out io.Writer) error {
	if err := o.parse(); err != nil {
		return err
	}
	totals, err := swarmrun.Run(o.Options, func(f *swarmrun.Failure) error {
		return o.printFailure(out, f)
	})
	if err := cmp.Or(err, o.printTotals(out, totals)); err != nil {
		return err
	}
	if totals.Failed == 0 {
		return nil
	}
	return exit.Error{Status: exit.Violation, Err: fmt.Errorf("%d of %d seeds failed",
		totals.Failed, totals.Seeds)}
}

func (o *swarmOptions) printFailure(out io.Writer, f *swarmrun.Failure) error {
	if o.json {
		return json.NewEncoder(out).Encode(f)
	}
	text := fmt.Sprintf("seed %s, %.3f s: %s: %s: %s\n  %s\n  %s\n", f.Seed, f.Second,
		f.Verdict, f.Check, f.Text, f.Command, f.Link)
	if f.Scenario != "" {
		text += "  " + f.Scenario + "\n"
	}
	_, err := io.WriteString(out, text)
	return err
}

func (o *swarmOptions) printTotals(out io.Writer, t swarmrun.Totals) error {
	if o.json {
		return json.NewEncoder(out).Encode(swarmTotal{sim.Version, o.shard, t})
	}
	_, err := fmt.Fprintf(out, "%s, %d events in %.1f s: %d failed, %d recovered late\n",
		humanize.Count(int(t.Seeds), "seed"), t.Events, t.Seconds, t.Failed, t.Slow)
	return err
}
