package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/server/internal/admin/exit"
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

// summarise prints how many properties could be checked in a recording that starts mid-run and
// contains no violation. Every recording of a live cluster starts mid-run, so this is printed as a
// normal result, although the exit status is still exit.Undecided.
func (f *findings) summarise(out io.Writer) {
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
	if f.missed > 0 {
		fmt.Fprintf(out, "The recording lacks %d events of the run.\n", f.missed)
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
		Properties []checkedProperty `json:"properties"`
		Violations []violation       `json:"violations"`
	}{"holds", "", f.events, f.missed, f.midRun, f.checked, []violation{}}
	if verdict != nil {
		doc.Verdict, doc.Why = "undecided", verdict.Error()
	}
	for _, v := range f.broken {
		doc.Verdict, doc.Violations = "broken", append(doc.Violations, violation{v.Check, v.Text})
	}
	return printJSON(out, doc)
}
