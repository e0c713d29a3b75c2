package report

import (
	"fmt"
	"io"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/cli/console"
)

// Values for the emphasis argument of paragraph.
const plain, emphasised = false, true

// Budget describes the limits at which a run is ended.
var Budget = fmt.Sprintf("the budget of %d messages or %d steps", engine.MaxMessages,
	engine.MaxSteps)

// columns is the width at which text is wrapped.
const columns = 100

// paragraph writes word-wrapped text. The first line starts with lead, and later lines are indented
// by its width. Control characters are removed, because text may include the program's output.
func paragraph(w io.Writer, lead, text string, emphasis bool) {
	write := func(lead, line string) {
		fmt.Fprint(w, lead)
		if emphasis {
			console.PrintColoured(w, console.Red, line)
			line = ""
		}
		fmt.Fprintln(w, line)
	}
	line, indent := "", utf8.RuneCountInString(lead)
	for word := range strings.FieldsSeq(trace.PlainText(text)) {
		if line != "" && indent+utf8.RuneCountInString(line+word) >= columns {
			write(lead, line)
			line, lead = "", strings.Repeat(" ", indent)
		}
		line = strings.TrimPrefix(line+" "+word, " ")
	}
	write(lead, line)
}

// WritePackageWarning writes which Raft package is tested, if there are several.
func (r *Report) WritePackageWarning(w io.Writer) {
	if r.PackageWarning != "" {
		paragraph(w, "Warning: ", r.PackageWarning, plain)
	}
}

// WriteProgram writes how the program is run, and which of its messages were not recognised. The
// recognised messages are listed too if r.Verbose is set.
func (r *Report) WriteProgram(w io.Writer) {
	name := r.Program
	if !strings.HasSuffix(path.Clean(filepath.ToSlash(name)), r.Package) {
		name += " (" + r.Package + ")"
	}
	paragraph(w, "", name+" runs "+r.Mode+". "+r.Stage, plain)
	if len(r.Fields) > 0 {
		paragraph(w, "", "Replays read "+strings.Join(r.Fields, ", ")+".", plain)
	}
	if r.Verbose && len(r.Recognised) > 0 {
		fmt.Fprintln(w, "Messages that were recognised in the trial run:")
		for _, line := range r.Recognised {
			paragraph(w, "  ", line, plain)
		}
	}
	for _, line := range r.Unsure {
		paragraph(w, "  ? ", line, plain)
	}
	for _, line := range r.Warnings {
		paragraph(w, "Warning: ", line, plain)
	}
	if r.Draft != "" {
		fmt.Fprintf(w, "Some rules cannot be checked. If a line with ? shows a bug, fix that. "+
			"Otherwise complete\nthis draft, and pass it with --mapping:\n  %s\n", r.Draft)
	}
}

// WriteResult writes the verdict, or a summary of the search if no rule was violated. On a
// terminal, the heading and the step with the wrong decision are red.
func (r *Report) WriteResult(w io.Writer) {
	switch {
	case r.Verdict != nil && r.Verdict.Example != nil:
		r.writeExample(w)
	case r.Verdict != nil:
		r.writeVerdict(w)
	default:
		r.writeSummary(w)
		r.writeCourseWarnings(w)
	}
}

var headings = map[verdict.Kind]string{verdict.Safety: "Your Raft broke a rule",
	verdict.Liveness: "Your Raft made no progress", verdict.Crash: "A server failed"}

func (r *Report) writeVerdict(w io.Writer) {
	v := r.Verdict
	fmt.Fprintln(w)
	paragraph(w, "", headings[v.Kind]+": "+v.Title, emphasised)

	size := humanize.Count(v.Messages, "message")
	if v.Messages < v.OriginalMessages {
		size = fmt.Sprintf("shortened from %s to %d", humanize.Count(v.OriginalMessages, "message"),
			v.Messages)
	}
	fmt.Fprintf(w, "Seed %d, %s, %s, %s.\n", v.Seed, humanize.Count(v.Servers, "server"),
		humanize.Count(v.Faults, "fault"), size)
	if r.CourseTest != "" {
		fmt.Fprintf(w, "The lab found this in a simulation of the course's %s.\n", r.CourseTest)
	}

	fmt.Fprintln(w)
	for i, s := range v.Story {
		mark, text := " ", s.Text
		if s.Wrong {
			mark = ">"
		} else if s.Neutral {
			mark = "*"
		}
		if s.Inferred {
			text += " (Inferred from what it did later.)"
		}
		paragraph(w, fmt.Sprintf("%s%2d. %-8s ", mark, i+1, clock(s.At)), text, s.Wrong)
		r.writeLines(w, &s)
	}
	writeLegend(w, v.Story)

	rule := "The rule: " + v.Rule
	if v.Section != "" {
		rule = fmt.Sprintf("The rule (section %s of the paper): %s", v.Section, v.Rule)
	}
	if v.Rule != "" {
		fmt.Fprintln(w)
		paragraph(w, "", rule, plain)
	}
	if v.Exhibit != "" {
		fmt.Fprintf(w, "A similar bug is in the museum, at /?museum=%s of Raftarium's page.\n",
			v.Exhibit)
	}

	for _, line := range v.Warnings {
		if !slices.Contains(r.Warnings, line) {
			paragraph(w, "Warning: ", line, plain)
		}
	}

	// The time of a crash is one microsecond after the step in which the program failed.
	if n := len(v.Prints); n > 0 && v.Prints[n-1].At < v.At-1 {
		fmt.Fprintln(w, "\nPrinted before the marked step:")
	} else if n > 0 {
		fmt.Fprintln(w, "\nPrinted at that moment:")
	}
	for _, p := range v.Prints {
		fmt.Fprintf(w, "  %7s %s  %s\n", clock(p.At), v.Name(p.Server), trace.PlainText(p.Text))
	}

	if v.Detail != "" {
		fmt.Fprintln(w)
	}
	for line := range strings.Lines(v.Detail) {
		line = strings.ReplaceAll(strings.TrimSuffix(line, "\n"), "\t", "    ")
		fmt.Fprintln(w, "  "+trace.PlainText(line))
	}

	r.writeNextSteps(w)
}

func (r *Report) writeNextSteps(w io.Writer) {
	fmt.Fprintln(w)
	r.writeLevel(w)
	if r.NoReplay {
		paragraph(w, "", "The failure did not recur on the lab's own network, so this run was not "+
			"shortened, and the page cannot replay it.", plain)
	}
	switch {
	case r.Repeatable && r.Repeat != "":
		fmt.Fprintln(w, "Repeat it:", r.Repeat)
	case r.Repeatable:
		paragraph(w, "", fmt.Sprintf("This is the shortened run from before your change, and it "+
			"still fails. Seed %d now leads to another run, so --seed does not repeat it.",
			r.Verdict.Seed), plain)
	default:
		fmt.Fprintln(w, "This run was in real time, so it was not shortened and cannot be "+
			"repeated.")
	}
	if r.Recording != "" {
		fmt.Fprintln(w, "Recording:", r.Recording)
	}
}

func clock(micros int64) string { return fmt.Sprintf("%.3f s", float64(micros)/1e6) }
