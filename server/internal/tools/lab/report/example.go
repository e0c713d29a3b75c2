package report

// This file writes a failing example of a level.

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft/trace"
)

func (r *Report) writeExample(w io.Writer) {
	v, e := r.Verdict, r.Verdict.Example
	fmt.Fprintln(w)
	paragraph(w, "", v.Title+".", emphasised)
	fmt.Fprintf(w, "Example %d of %d is the smallest that fails. Your server is S1.\n", e.Passed+1,
		e.Total)

	rows, width := append(slices.Clone(e.Given), e.Required, e.Actual), 0
	for _, row := range rows {
		width = max(width, len(row.Label))
	}
	for i, row := range rows {
		if i == 0 || i == len(e.Given) {
			fmt.Fprintln(w)
		}
		writeRow(w, row, width, i == len(rows)-1)
	}

	r.writeCalls(w)
	if len(v.Prints) > 0 {
		fmt.Fprintln(w, "\nPrinted by these lines:")
	}
	for _, p := range v.Prints {
		fmt.Fprintln(w, " ", trace.PlainText(p.Text))
	}

	if v.Rule != "" {
		fmt.Fprintln(w)
		paragraph(w, "", fmt.Sprintf("The rule (section %s of the paper): %s", v.Section, v.Rule),
			plain)
	}

	r.writeNextSteps(w)
}

// writeCalls writes the lines that ran. Without r.Verbose it omits those outside the level's
// section, unless none of that section ran.
func (r *Report) writeCalls(w io.Writer) {
	v := r.Verdict
	inSection := func(line verdict.ValueLine) bool {
		return r.InSection != nil && r.InSection(line.Number)
	}
	brief := !r.Verbose && slices.ContainsFunc(v.Example.Calls, func(c verdict.Call) bool {
		return slices.ContainsFunc(c.Lines, inSection)
	})
	last := v.Story[len(v.Story)-1].Lines // has the line of an error or of a wrong field
	for _, c := range v.Example.Calls {
		heading := "\nLines that ran in " + c.Handler + ":\n"
		for _, line := range c.Lines {
			if !brief || inSection(line) || (len(last) > 0 && last[0].Number == line.Number) {
				fmt.Fprint(w, heading)
				r.writeValues(w, line)
				heading = ""
			}
		}
	}
	if brief {
		fmt.Fprintln(w, "--verbose also shows the lines outside the level's section.")
	}
}

// writeRow writes a row's label, and beside it each of its parts on a line of its own.
func writeRow(w io.Writer, row verdict.Row, width int, wrong bool) {
	lead, parts := fmt.Sprintf("%s %-*s  ", marker(">", wrong), width, row.Label), row.Parts()
	if len(parts) == 0 {
		fmt.Fprintln(w, strings.TrimRight(lead, " "))
	}
	if len(row.Entries) > 0 {
		parts = append(wrapEntries(parts[0], columns-len(lead)), parts[1:]...)
	}
	for _, part := range parts {
		paragraph(w, lead, part, wrong)
		lead = strings.Repeat(" ", len(lead))
	}
}

// wrapEntries splits a list of entries into lines that are shorter than width. It does not split an
// entry.
func wrapEntries(entries string, width int) (lines []string) {
	line := ""
	for entry := range strings.SplitAfterSeq(entries, "] ") {
		if line != "" && utf8.RuneCountInString(line+entry) >= width {
			lines, line = append(lines, line), ""
		}
		line += entry
	}
	return append(lines, line)
}

func marker(sign string, wrong bool) string {
	if wrong {
		return sign
	}
	return " "
}

// writeValues writes a line of the program, with its values beside it or else below it.
func (r *Report) writeValues(w io.Writer, line verdict.ValueLine) {
	const indent, valueColumn = 8, 60
	code := ""
	if r.Source != nil {
		source, _ := r.Source(r.ExampleFile)
		if all := strings.Split(source, "\n"); line.Number >= 1 && line.Number <= len(all) {
			code = escape(withoutComment("", strings.TrimSpace(all[line.Number-1])))
		}
	}
	lead := fmt.Sprintf("%s %4d  ", marker("!", line.Wrong), line.Number)
	rows, values := wrapCode(code, columns-indent), escape(line.Values)
	last := &rows[len(rows)-1]
	beside := fmt.Sprintf("%-*s  // %s", valueColumn-indent-2, *last, values)
	if values != "" && indent+utf8.RuneCountInString(beside) <= columns {
		*last, values = beside, ""
	}
	for _, row := range rows {
		fmt.Fprintln(w, strings.TrimRight(lead+row, " "))
		lead = strings.Repeat(" ", indent)
	}
	if values != "" {
		paragraph(w, lead+"    // ", values, plain)
	}
}
