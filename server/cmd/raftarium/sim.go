package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/outfile"
)

// simOptions is what the command line says of a simulation.
type simOptions struct {
	cfg    sim.Config
	span   time.Duration
	faults bool
	json   bool
	events bool
	out    outfile.Target
	link   string

	address string    // of the run that link leads to
	remarks io.Writer // for what is not the result
}

func simCommand() *cobra.Command {
	o := simOptions{cfg: sim.DefaultConfig()}
	cmd := &cobra.Command{
		Use:   "sim",
		Short: "Run a simulated cluster from a seed, checked as it runs",
		Long: console.Paragraphs("Run a simulated cluster, faster than real time. The same seed " +
			"and flags produce the same events, and so the same hash, on every machine. The exit " +
			"status is 3 if a property of Raft is violated."),
		Example: `  raftarium sim --nodes 5 --seed 7 --for 60s --json
  raftarium sim --faults --seed 3 --for 30s --events | less
  raftarium sim --for 10s --out run.raftrace && raftarium check run.raftrace
  raftarium sim --link 'http://localhost:8080/?nodes=5&seed=7&run=...' --events`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			o.remarks = cmd.ErrOrStderr()
			if cmd.Flags().Changed("link") && strings.TrimSpace(o.link) == "" {
				return exit.Invalid(errors.New("--link is empty: give it a link from the web UI"))
			}
			return o.run(cmd.OutOrStdout(), cmd.Flags().Changed("for"))
		},
	}
	f := cmd.Flags()
	f.IntVar(&o.cfg.Nodes, "nodes", o.cfg.Nodes, "`number` of servers, 1 to 101")
	f.Uint64Var(&o.cfg.Seed, "seed", o.cfg.Seed, "`number` that seeds all random choices")
	f.DurationVar(&o.span, "for", time.Minute, "simulated time to run, e.g. 30s or 5m")
	cmdflag.Choice(cmd, &o.cfg.Store, "store", o.cfg.Store,
		append(slices.Clone(cmdflag.Stores), "browser"),
		"where servers save their state; memory is lost in a crash; browser is like file")
	cmdflag.Machine(cmd, &o.cfg.Machine)
	cmdflag.Choice(cmd, &o.cfg.Scenario, "scenario", o.cfg.Scenario, sim.Scenarios(),
		"preset for the client load and the network timing")
	f.BoolVar(&o.faults, "faults", false, "add random faults: crashes, pauses, cut links, lost "+
		"messages")
	f.BoolVar(&o.json, "json", false, "print the result as JSON")
	f.BoolVar(&o.events, "events", false, "print a line for each important event")
	f.StringVar(&o.out.Path, "out", "", "write a recording to this `file`")
	forceFlag(cmd, &o.out.Force, "--out")
	f.StringVar(&o.link, "link", "", "replay this `link` from the web UI, up to the same moment; "+
		"replaces the flags that describe the cluster")
	return cmd
}

// simResult is what a run comes to. Numbers of 64 bits that say who rather than how many are text.
type simResult struct {
	Nodes      int             `json:"nodes"`
	Seed       string          `json:"seed"`
	Rules      int             `json:"rules"`
	Seconds    float64         `json:"seconds"`
	Events     uint64          `json:"events"`
	Hash       string          `json:"hash"`
	Leader     string          `json:"leader"`
	Term       raft.Term       `json:"term"`
	Commit     raft.Index      `json:"commitIndex"`
	Checks     []checkLine     `json:"checks"`
	Violations []violationLine `json:"violations"`
	WallMillis int64           `json:"wallMillis"`
}

type checkLine struct {
	Name   string `json:"name"`
	Status string `json:"status"`
}

type violationLine struct {
	Check  string  `json:"check"`
	Text   string  `json:"text"`
	Second float64 `json:"second"`
}

// cluster begins what is asked for.
func (o *simOptions) cluster(spanGiven bool) (*sim.Cluster, error) {
	if o.link == "" {
		return sim.New(o.cfg)
	}
	l, err := sharelink.Read(o.link)
	if err != nil {
		return nil, err
	}
	c, at, err := branch.Cluster(l.Address, mutant.Break)
	if err != nil {
		return nil, err
	}
	if l.Remark != "" {
		fmt.Fprintln(o.remarks, "raftarium:", l.Remark)
	}
	o.cfg, o.address = c.Config(), l.Address
	if l.At > 0 {
		at = l.At
	}
	if at > 0 && !spanGiven {
		o.span = time.Duration(at) * time.Microsecond
	}
	return c, nil
}

// run runs it; spanGiven says that --for was given.
func (o *simOptions) run(out io.Writer, spanGiven bool) (err error) {
	if o.span < time.Microsecond || o.span > 1000*time.Hour {
		return exit.Usagef("--for %v: must be between 1µs and 1000h", o.span)
	}
	if n := o.cfg.Nodes; o.link == "" && (n < 1 || n > sim.MaxNodes) {
		return exit.Usagef("--nodes %d: must be between 1 and %d", n, sim.MaxNodes)
	}
	o.span = o.span.Truncate(time.Microsecond) // simulated time has no finer moments
	if o.json && o.events {
		return exit.Invalid(errors.New("--json and --events cannot be used together"))
	}
	if o.faults {
		o.cfg.Nemesis = sim.RandomFaults(raft.Time(o.span.Microseconds()) * 4 / 5)
	}
	c, err := o.cluster(spanGiven)
	if err != nil {
		return exit.Invalid(err)
	}
	w := bufio.NewWriter(out)
	defer func() { err = cmp.Or(err, w.Flush()) }()
	r := simRun{cluster: c, checker: check.New(c.Header()), state: &trace.State{},
		bodies: &trace.Bodies{}, voice: eventtext.VoiceOf(&trace.Header{URI: o.address})}
	if o.events {
		r.lines = w
	}
	play := func() error { return r.to(raft.Time(o.span.Microseconds())) }
	began := time.Now()
	if o.out.Path != "" {
		err = r.record(&o.out, o.address, play)
	} else {
		err = play()
	}
	if err != nil {
		return err
	}

	err = o.report(w, r.result(o, time.Since(began)))
	if printErr := w.Flush(); printErr != nil && o.out.Path != "" && len(r.violations) == 0 {
		return afterWriting(o.out.Path, printErr)
	}
	return err
}

// simRun drives a cluster and folds what happens.
type simRun struct {
	cluster    *sim.Cluster
	checker    *check.Checker
	state      *trace.State
	bodies     *trace.Bodies
	lines      io.Writer
	voice      eventtext.Voice
	recording  *trace.Writer
	violations []violationLine
}

// record calls play, and writes a recording of the run. address is the run's address, or empty for
// that of its cluster. The file is written only if play succeeds.
func (r *simRun) record(target *outfile.Target, address string, play func() error) error {
	if err := target.Check(); err != nil {
		return err
	}
	f, cleanUp, err := createOutput(target, outfile.Shared)
	if err != nil {
		return err
	}
	defer cleanUp()

	h := r.cluster.Header()
	if address != "" {
		// The address includes every command, so that the recording can be run again.
		h.URI = sim.TypedAddress(address)
	}
	if r.recording, err = trace.NewWriter(f, h); err != nil {
		return err
	}

	if err := play(); err != nil {
		return err
	}
	if err := r.recording.Close(); err != nil {
		return err
	}
	return f.Commit()
}

func (r *simRun) to(until raft.Time) error {
	buf := make([]trace.Event, 0, 1024)
	for {
		got, reached, err := r.cluster.Next(until, buf[:0])
		if err != nil {
			return err
		}
		for i := range got {
			if err := r.take(&got[i]); err != nil {
				return err
			}
		}
		if reached >= until {
			return nil
		}
	}
}

// take folds one event, judges it, prints it and records it.
func (r *simRun) take(ev *trace.Event) error {
	if r.lines != nil && eventtext.IconIn(ev, r.state) != "" {
		fmt.Fprintln(r.lines, eventtext.Line(ev, r.state, r.voice))
	}
	world.Apply(r.state, r.bodies, ev)
	found := r.checker.Observe(ev)
	if v, ok := ev.Body.(trace.Violation); ok {
		found = append(found, v)
	}
	for _, v := range found {
		r.violations = append(r.violations, violationLine{v.Check, v.Text, seconds(ev.At)})
	}
	if r.recording != nil {
		return r.recording.Append(ev)
	}
	return nil
}

func seconds(t raft.Time) float64 { return float64(t) / float64(raft.Second) }

func (r *simRun) result(o *simOptions, wall time.Duration) simResult {
	events, hash := r.cluster.Run()
	res := simResult{Nodes: o.cfg.Nodes, Seed: fmt.Sprint(o.cfg.Seed), Rules: sim.Version,
		Seconds: o.span.Seconds(), Events: events, Hash: fmt.Sprintf("%016x", hash),
		Checks: []checkLine{}, Violations: append([]violationLine{}, r.violations...),
		WallMillis: wall.Milliseconds()}
	for i := range r.state.Nodes {
		n := &r.state.Nodes[i]
		if n.Alive && n.Role == raft.Leader && n.Term >= res.Term {
			res.Leader, res.Term = n.ID.String(), n.Term
		}
		res.Commit = max(res.Commit, n.Commit)
	}
	for _, c := range r.checker.Report() {
		res.Checks = append(res.Checks, checkLine{c.Name, c.Status.String()})
	}
	return res
}

// report prints the result; a violation is an exit status of its own.
func (o *simOptions) report(w io.Writer, res simResult) error {
	if o.json {
		enc := json.NewEncoder(w)
		enc.SetIndent("", "  ")
		if err := enc.Encode(res); err != nil {
			return err
		}
	} else {
		leader := "no leader"
		if res.Leader != "" {
			leader = fmt.Sprintf("%s leads term %d", res.Leader, res.Term)
		}
		span := strconv.FormatFloat(res.Seconds, 'f', -1, 64)
		fmt.Fprintf(w, "%d nodes, seed %s, %s s: %d events, hash %s\n", res.Nodes, res.Seed, span,
			res.Events, res.Hash)
		fmt.Fprintf(w, "%s, committed to %d\n", leader, res.Commit)
		for _, c := range res.Checks {
			fmt.Fprintf(w, "  %-18s %s\n", c.Name, c.Status)
		}
		for _, v := range res.Violations {
			fmt.Fprintf(w, "%9.3f s  %s: %s\n", v.Second, v.Check, v.Text)
		}
	}
	if n := len(res.Violations); n > 0 {
		return exit.Error{Status: exit.Violation, Err: fmt.Errorf("%s found; the first: %s",
			humanize.Count(n, "violation"), res.Violations[0].Text)}
	}
	return nil
}
