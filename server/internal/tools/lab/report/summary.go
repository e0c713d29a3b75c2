package report

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/text/humanize"
)

// maxNotCheckedLines limits the list of skipped checks without --verbose, so that the summary has
// at most 15 lines.
const maxNotCheckedLines = 7

// writeSummary writes the result of a search that found no violation.
func (r *Report) writeSummary(w io.Writer) {
	fmt.Fprintln(w)
	r.writeLevel(w)
	fmt.Fprintf(w, "No broken rule was found in %s (%s, %s).\n", humanize.Count(r.Runs, "run"),
		humanize.Count(int(r.SimulatedSeconds+0.5), "simulated second"),
		humanize.Count(r.Messages, "message"))
	r.writeInconclusive(w)

	fmt.Fprint(w, "That does not rule out a bug.")
	if r.Verbose || (r.Level != nil && r.Level.Number > 0) {
		fmt.Fprintln(w, "\n\nTried (a run may have several):")
		for _, name := range slices.Sorted(maps.Keys(r.Tried)) {
			fmt.Fprintf(w, "  %s (%s)\n", name, humanize.Count(r.Tried[name], "run"))
		}
		fmt.Fprintln(w)
	} else {
		fmt.Fprintf(w, " The lab tried %s; --verbose has the details.\n",
			humanize.Count(len(r.Tried), "fault script"))
	}

	fmt.Fprintln(w, "Not checked:")
	lines := 0
	for i, text := range r.NotChecked {
		var item strings.Builder
		paragraph(&item, "  ", text, plain)
		lines += strings.Count(item.String(), "\n")
		if lines > maxNotCheckedLines && !r.Verbose {
			fmt.Fprintf(w, "  and %d more, which --verbose lists\n", len(r.NotChecked)-i)
			return
		}
		fmt.Fprint(w, item.String())
	}
}

// writeInconclusive writes how many runs ended without a result, if any did.
func (r *Report) writeInconclusive(w io.Writer) {
	var reasons []string
	if r.Inconclusive > 0 {
		reasons = append(reasons, humanize.Count(r.Inconclusive, "run")+" exceeded "+Budget)
	}
	if r.Interrupted > 0 {
		reasons = append(reasons,
			"--seconds interrupted "+humanize.Count(r.Interrupted, "further run"))
	}
	if len(reasons) > 0 {
		paragraph(w, "", "Inconclusive: "+strings.Join(reasons, ", and ")+". "+r.Polling, plain)
	}
}

// writeCourseWarnings writes the warnings about the course's tests, each as a paragraph.
func (r *Report) writeCourseWarnings(w io.Writer) {
	for _, text := range r.CourseWarnings {
		fmt.Fprintln(w)
		paragraph(w, "Warning: ", text, plain)
	}
}
