package main

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// checkedProperty is the result for one property in the output of 'check --json'.
type checkedProperty struct {
	Name    string `json:"name"`
	Status  string `json:"status"`
	Section string `json:"section"`
	Why     string `json:"why,omitempty"` // why the property was not fully checked
}

func (f *findings) note(name string, status check.Status, section, why string) {
	f.checked = append(f.checked, checkedProperty{name, status.String(), section, why})
}

// killLimit is a limit of all checks of real servers.
const killLimit = "A server that was killed counts as stopped after its last recorded event, " +
	"unless its disk or another server shows otherwise."

// printScope prints what the results cover.
func (f *findings) printScope(out io.Writer, h *trace.Header, isLab bool) {
	if isLab {
		fmt.Fprintln(out, "This is a run of 'raftarium lab'. It was checked while it ran, and "+
			"only the violations that were recorded then are reported.")
	} else if h.Epoch != 0 && f.events > 0 {
		format := func(at raft.Time) string {
			return time.UnixMicro(h.Epoch + int64(at/raft.Microsecond)).Format(time.DateTime)
		}
		period := fmt.Sprintf("The results cover one Raft group, from %s to %s.", format(f.first),
			format(f.last))
		f.limits = append(f.limits, period, killLimit)
		fmt.Fprintf(out, "%s\n%s\n", period, killLimit)
	}

	if f.midRun {
		fmt.Fprintln(out, "The recording begins in the middle of the run. What happened earlier "+
			"was not checked.")
	}
	for _, v := range f.earlier {
		fmt.Fprintf(out, "Before the recording began, %s was broken: %s\n", v.Check, v.Text)
	}
}

// summarise prints how many properties could be checked in a recording without a violation. Most
// recordings of live clusters start mid-run, so that is printed as a normal result too, although
// the exit status is exit.Undecided.
func (f *findings) summarise(out io.Writer, isUndecided bool) {
	counts := map[string]int{}
	for _, p := range f.checked {
		counts[p.Status]++
	}
	var parts []string
	for _, kind := range []struct {
		status check.Status
		text   string
	}{{check.Holds, "held"}, {check.Partial, "held where checked"},
		{check.NotObservable, "could not be checked"}} {
		if n := counts[kind.status.String()]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, kind.text))
		}
	}
	fmt.Fprintf(out, "\nNo violation was found. Of %d properties, %s.\n", len(f.checked),
		strings.Join(parts, ", "))
	if !isUndecided {
		if len(f.limits) > 0 {
			fmt.Fprintln(out, "Every recording of this kind has the limits that are named above.")
		}
		return
	}

	if f.missed > 0 {
		fmt.Fprintf(out, "The recording lacks %d events of the run.\n", f.missed)
	} else if f.gaps {
		fmt.Fprintln(out, "The recording lacks some events of the run.")
	}
	if f.fog {
		fmt.Fprintln(out, "It does not have enough data about every server.")
	}
	fmt.Fprintf(out, "The exit status is %d, undecided, because the recording covers only a part "+
		"of the run.\n", exit.Undecided)
}

// printJSON prints the findings as one JSON document. verdict is the error that the command
// returns, or nil if all properties hold.
func (f *findings) printJSON(out io.Writer, verdict error) error {
	type violation struct {
		Check string `json:"check"`
		Text  string `json:"text"`
	}
	doc := struct {
		Verdict    string            `json:"verdict"`
		Why        string            `json:"why,omitempty"`
		Events     uint64            `json:"events"`
		Missed     uint64            `json:"missed"`
		MidRun     bool              `json:"midRun"`
		Limits     []string          `json:"limits,omitempty"`
		Properties []checkedProperty `json:"properties"`
		Violations []violation       `json:"violations"`
	}{"holds", "", f.events, f.missed, f.midRun, f.limits, f.checked, []violation{}}
	if verdict != nil {
		doc.Verdict, doc.Why = "undecided", verdict.Error()
	}
	for _, v := range f.broken {
		doc.Verdict, doc.Violations = "broken", append(doc.Violations, violation{v.Check, v.Text})
	}
	return printJSON(out, doc)
}
