package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/internal/traces/linear"
	"github.com/raftarium/raftarium/internal/traces/livelinear"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/admin/recording"
)

func checkCommand() *cobra.Command {
	var linearly, asJSON bool
	cmd := &cobra.Command{
		Use:   "check FILE",
		Short: "Check whether a recording violates a safety property of Raft",
		Long: console.Paragraphs("Check whether a binary or ndjson recording violates a safety "+
			"property of Raft. The exit status is 3 if a property is violated, and 0 if all were "+
			"checked throughout and hold. Otherwise it is 4, undecided: for example, the "+
			"recording starts in the middle of the run, events are missing, or the file is cut "+
			"off. With --linear, the command also checks whether the clients' operations "+
			"are linearizable.",
			"A property that could not be checked is listed as 'not observable', and one that "+
				"was checked only in part as 'partly checked', each with the reason. Limits "+
				"that every recording of the same kind has, such as one of real servers or of "+
				"a ledger, are printed too, but do not affect the exit status."),
		Example: `  raftarium check run.raftrace
  raftarium check run.ndjson || echo "status $?"`,
		Args: oneArg("a recording"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return checkFile(cmd.OutOrStdout(), args[0], linearly, asJSON)
		},
	}
	cmd.Flags().BoolVar(&linearly, "linear", false,
		"also check whether the clients' operations are linearizable")
	jsonFlag(cmd, &asJSON)
	return cmd
}

// mostOperations bounds how many operations of clients are looked at.
const mostOperations = 200_000

func checkFile(stdout io.Writer, path string, linearly, asJSON bool) error {
	out := stdout
	if asJSON {
		out = io.Discard
	}
	src, err := recording.Open(path)
	if err != nil {
		return err
	}
	f := findings{path: path, whole: src.Complete, lost: src.Lost, end: src.End,
		behind: src.Trailing, names: servernames.Of(&src.Header)}
	c, h := check.New(src.Header), livelinear.NewHistory(mostOperations)
	for {
		ev, err := src.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return fmt.Errorf("reading %s after %d events: %w", path, f.events, err)
		}
		f.take(&ev, c.Observe(&ev))
		if ev.Body.Kind() == trace.KindNewHistory {
			text, _ := eventtext.Sentence(&ev, nil, eventtext.Voice{})
			fmt.Fprintf(out, "Event %d: %s.\n", f.events, trace.PlainText(text))
		}
		f.gaps = f.gaps || (linearly && c.Limits()&check.Gaps != 0)
		if linearly && !f.gaps { // a write that is missing would make a correct read look wrong
			h.Observe(&ev)
		}
	}
	f.properties(out, c)
	lab := c.Limits()&check.MessagesOnly != 0
	if linearly && lab {
		f.vague = true
		f.note("linearizable", check.NotObservable, "8", "Not checked for a run of the lab.")
		fmt.Fprintf(out, "%-18s %-14s section %-12s Not checked for a run of the lab.\n",
			"linearizable", check.NotObservable, "8")
	} else if linearly {
		f.clients(out, h, f.midRun || !src.Header.Fresh())
	}
	f.printScope(out, &src.Header, lab)
	fmt.Fprintf(out, "%d events in %s\n", f.events, path)
	verdict := f.verdict(out)
	switch {
	case verdict == nil:
		f.summarise(out, false)
	case f.midRun && len(f.broken) == 0 && f.whole && f.behind == 0:
		f.summarise(out, true)
		verdict = reported{verdict}
	}
	if asJSON {
		return cmp.Or(f.printJSON(stdout, verdict), verdict)
	}
	return verdict
}

// findings is what the events of a recording come to.
type findings struct {
	path   string
	names  servernames.Names
	events uint64
	missed uint64
	midRun bool // the recording begins after the start of the cluster
	gaps   bool // events are missing, whether or not their number is known
	broken []trace.Violation
	whole  bool
	lost   error // why a binary recording ends that is not whole
	fog    bool  // of some server nothing is known
	vague  bool  // clients were asked for and not enough is known of them
	end    int   // of the recording, in bytes; behind it stand so many more
	behind int

	first, last raft.Time // of the events
	// shortfall is the reason that a property was checked less thoroughly than it would be in a
	// complete recording of the same kind.
	shortfall string
	// earlier holds the violations that the cluster's hub had found before the recording began.
	earlier      []trace.Violation
	seenKeyFrame bool

	checked []checkedProperty
	limits  []string // of every recording of this kind
}

// take takes an event and what it shows to be broken. What was found as the run went on counts too:
// more was known then.
func (f *findings) take(ev *trace.Event, found []trace.Violation) {
	if f.events == 0 {
		f.first = ev.At
	}
	f.events++
	f.last = max(f.last, ev.At)

	switch b := ev.Body.(type) {
	case trace.Missed:
		f.missed, f.gaps = f.missed+b.Count, true
	case trace.Violation:
		b.Text = f.names.Relabel(b.Text)
		found = append(found, b)
	case trace.KeyFrame:
		found = append(found, f.foundByHub(b.State)...)
	}
	for _, v := range found {
		if !hasViolation(f.broken, v) {
			f.broken = append(f.broken, v)
		}
	}
}

// foundByHub returns the violations in a key frame that the first key frame did not have. Their own
// events are missing if the hub found them during a gap in the recording.
func (f *findings) foundByHub(state *trace.State) (found []trace.Violation) {
	if state == nil {
		return nil
	}
	for _, v := range state.Broken {
		v.Text = f.names.Relabel(v.Text)
		if !hasViolation(f.earlier, v) {
			found = append(found, v)
		}
	}

	if !f.seenKeyFrame {
		f.seenKeyFrame = true
		f.earlier = slices.DeleteFunc(found, func(v trace.Violation) bool {
			return hasViolation(f.broken, v)
		})
		return nil
	}
	return found
}

func hasViolation(list []trace.Violation, v trace.Violation) bool {
	return slices.ContainsFunc(list, func(o trace.Violation) bool {
		return o.Check == v.Check && o.Text == v.Text
	})
}

// usualLimits are those that depend on the kind of servers, and not on how complete a recording is.
const usualLimits = check.Reported | check.RealServers | check.ComparesChecksums | check.Adapted |
	check.LateConfigs | check.MessagesOnly | check.NoChecksums | check.RestartedEmpty

// properties prints the status of each property, and the reason if it was not fully checked.
func (f *findings) properties(out io.Writer, c *check.Checker) {
	limits := c.Limits()
	f.fog = limits&(check.ServerUnknown|check.Polled) != 0
	f.midRun, f.gaps = limits&check.MidRun != 0, f.gaps || limits&check.Gaps != 0
	for _, r := range c.Report() {
		k := slices.IndexFunc(f.broken, func(v trace.Violation) bool { return v.Check == r.Name })
		if k >= 0 { // the violation may have been recorded, and its events left out
			r.Status, r.Why = check.Broken, ""
		}
		f.note(r.Name, r.Status, r.Section, r.Why)
		fmt.Fprintf(out, "%-18s %-14s section %-12s %s\n", r.Name, r.Status, r.Section, r.Text)
		if r.Why != "" {
			fmt.Fprintf(out, "%-18s %s\n", "", r.Why)
		}

		_, usualWhy := (limits & usualLimits).Status(r.Name)
		if usualWhy != "" {
			f.limits = append(f.limits, r.Name+": "+usualWhy)
		}
		if f.shortfall == "" && r.Why != usualWhy {
			f.shortfall = r.Name + ": " + r.Why
		}
	}
}

// clients judges what clients were told, and says it in the line of a property. With anything,
// others may have written before.
func (f *findings) clients(out io.Writer, h *livelinear.History, anything bool) {
	r := linear.Judge(h.Operations(), anything)
	status, why := check.Holds, ""
	switch {
	case r.Verdict == linear.Broken:
		status = check.Broken
		f.broken = append(f.broken, trace.Violation{Check: "linearizable", Text: r.Text})
	case r.Verdict == linear.Unknown:
		status, why = check.NotObservable, r.Text
	case r.Operations == 0:
		status = check.NotObservable
		why = "Not checked: the recording has no answers that clients received."
	case h.Dropped():
		status = check.NotObservable
		why = fmt.Sprintf("Not checked: the recording has more than %d operations.", mostOperations)
	case f.gaps:
		status, why = check.Partial, "Checked only up to the first missing event."
	}
	f.vague = why != ""
	f.note("linearizable", status, "8", why)

	operations := "client operations"
	if r.Operations > 0 {
		operations = humanize.Count(r.Operations, "client operation")
	}
	fmt.Fprintf(out, "%-18s %-14s section %-12s One order of all %s explains every answer.\n",
		"linearizable", status, "8", operations)
	if why != "" {
		fmt.Fprintf(out, "%-18s %s\n", "", why)
	}
}

// verdict turns what was found into an exit status.
func (f *findings) verdict(out io.Writer) error {
	undecided := func(format string, args ...any) error {
		return exit.Error{Status: exit.Undecided, Err: fmt.Errorf(format, args...)}
	}
	switch {
	case len(f.broken) > 0:
		for _, v := range f.broken {
			fmt.Fprintf(out, "  %s: %s\n", v.Check, v.Text)
		}
		return exit.Error{Status: exit.Violation, Err: fmt.Errorf("%s: %s", f.path,
			humanize.Count(len(f.broken), "violation"))}
	case f.events == 0 && f.lost != nil:
		return undecided("%s: only the header can be read: %w; if the file was copied as text, "+
			"copy it again as binary", f.path, f.lost)
	case !f.whole:
		return undecided("%s is cut off; the part that is there violates nothing", f.path)
	case f.behind > 0:
		return undecided("%s ends at byte %d, but %d more bytes follow, which were not checked; "+
			"the recording itself violates nothing", f.path, f.end, f.behind)
	case f.missed > 0:
		return undecided("%s lacks %d events of the run; the others violate nothing that "+
			"could be checked", f.path,
			f.missed)
	case f.fog:
		return undecided("%s does not have enough data about every server to decide", f.path)
	case f.midRun:
		return undecided("%s begins in the middle of the run; the part that is there violates "+
			"nothing that could be checked", f.path)
	case f.gaps:
		return undecided("%s lacks some events of the run; the others violate nothing that "+
			"could be checked", f.path)
	case f.shortfall != "":
		return undecided("%s violates nothing, but was not checked throughout; %s", f.path,
			strings.TrimSuffix(f.shortfall, "."))
	case f.vague:
		return undecided("%s does not have enough data about clients to decide", f.path)
	}
	return nil
}
