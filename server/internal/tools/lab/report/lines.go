package report

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/server/internal/cli/console"
)

const (
	// storyIndent is the column at which the text of a story's step starts.
	storyIndent = 14
	// A statement takes at most maxRows rows of the terminal, and its location at most maxLocation
	// columns. Any part of a statement may be the faulty one, so only huge ones are cut off.
	maxRows, maxLocation = 8, 32
	// effectGap is the minimum number of spaces before a line's effect.
	effectGap = 4
)

var (
	// opensLiteral matches an assignment or call whose struct or object continues on the next line.
	opensLiteral     = regexp.MustCompile(`(?:[^=!<>]=|<-|return|[(,]) *&?[\w.]*\{$`)
	endsWithOperator = regexp.MustCompile(`(?: [-+*/<>]|[=!<>]=)$`)
	field            = regexp.MustCompile(`^\w+(?::[^=].*)?,$`)
	alignment        = regexp.MustCompile(`^(\w+: ) +`)
)

// writeLines writes the program's lines under a step of the story. Each has its location, its
// source text if the report has the source, and its effect. A line that ran at another time than
// the step starts with its own time.
func (r *Report) writeLines(w io.Writer, s *verdict.Step) {
	locations, codes := make([]string, len(s.Lines)), make([]string, len(s.Lines))
	locationWidth, codeWidth := 0, 0
	for i, line := range s.Lines {
		location := []rune(escape(line.File) + ":" + strconv.Itoa(line.Number))
		if extra := len(location) - maxLocation; extra > 0 {
			location = append([]rune("..."), location[extra+3:]...)
		}
		locations[i], codes[i] = string(location), escape(r.statementAt(line))
		locationWidth = max(locationWidth, len(location))
	}

	indent := storyIndent + locationWidth + 2
	fits := func(codeWidth int, effect string) bool {
		return indent+codeWidth+effectGap+utf8.RuneCountInString(effect) <= columns
	}
	for i, line := range s.Lines { // align the effects that fit beside their statements
		if n := utf8.RuneCountInString(codes[i]); line.Effect != "" && fits(n, line.Effect) {
			codeWidth = max(codeWidth, n)
		}
	}

	for i, line := range s.Lines {
		time, effect := "", escape(line.Effect)
		if line.At != s.At {
			time = clock(line.At)
		}

		rows := wrapCode(codes[i], columns-indent)
		switch last := &rows[len(rows)-1]; {
		case effect == "":
		case *last == "":
			rows = wrapCode(effect, columns-indent)
		case fits(max(codeWidth, utf8.RuneCountInString(*last)), effect):
			*last = fmt.Sprintf("%-*s%*s%s", codeWidth, *last, effectGap, "", effect)
		case fits(utf8.RuneCountInString(*last), effect):
			*last += strings.Repeat(" ", effectGap) + effect
		default:
			for _, row := range wrapCode(effect, columns-indent-effectGap) {
				rows = append(rows, strings.Repeat(" ", effectGap)+row)
			}
		}

		lead := fmt.Sprintf("%*s  %-*s  ", storyIndent-2, time, locationWidth, locations[i])
		if line.Wrong {
			lead = "!" + lead[1:]
		}
		for _, row := range rows {
			row = strings.TrimRight(lead+row, " ")
			if line.Wrong {
				console.PrintColoured(w, console.Red, row)
				row = ""
			}
			fmt.Fprintln(w, row)
			lead = strings.Repeat(" ", indent)
		}
	}
}

// writeLegend says what the marks of a story claim, and what they do not.
func writeLegend(w io.Writer, story []verdict.Step) {
	var text string
	var lines []verdict.Line
	for _, s := range story {
		lines = append(lines, s.Lines...)
		if s.Neutral {
			text = "Start at the step with *. It may be correct in itself. "
		}
	}
	if slices.ContainsFunc(lines, func(l verdict.Line) bool { return l.Wrong }) {
		text += "The line with ! produced the wrong value."
	} else if len(lines) > 0 {
		text += "These lines ran. The mistake may be in one of them, or in code that is missing."
	}
	if text != "" {
		fmt.Fprintln(w)
		paragraph(w, "", text, plain)
	}
}

// statementAt returns the source text of a line, with the lines that obviously continue it. It
// returns "" if the report has no source.
func (r *Report) statementAt(line verdict.Line) string {
	const maxBytes = 1000
	if r.Source == nil {
		return ""
	}
	source, _ := r.Source(line.File)
	text, number := "", 0
	for row := range strings.Lines(source) {
		number++
		if number < line.Number {
			continue
		}
		row = withoutComment(line.File, strings.TrimSpace(row[:min(len(row), maxBytes)]))
		text = strings.TrimSpace(text + " " + alignment.ReplaceAllString(row, "$1"))
		continues := strings.TrimRight(text, `&|,(\`) != text || opensLiteral.MatchString(text) ||
			endsWithOperator.MatchString(text) || hasOpenCondition(text)
		if len(text) >= maxBytes || !continues || field.MatchString(text) {
			break
		}
	}
	return text
}

// hasOpenCondition reports whether text starts a condition whose parentheses are still open. In
// Python and JavaScript, its next line may start with the operator.
func hasOpenCondition(text string) bool {
	keyword, _, _ := strings.Cut(strings.TrimPrefix(text, "} else "), " ")
	return slices.Contains([]string{"if", "elif", "while"}, keyword) &&
		!strings.HasSuffix(text, "{") && !strings.HasSuffix(text, ":") &&
		strings.Count(text, "(") > strings.Count(text, ")")
}

// withoutComment removes a comment from the end of a line, unless it may be part of a string.
func withoutComment(file, row string) string {
	start := " //"
	if strings.HasSuffix(file, ".py") {
		start = " #"
	}
	code, _, _ := strings.Cut(row, start)
	for _, quote := range []string{`"`, "'", "`"} {
		if strings.Count(code, quote)%2 != 0 || strings.Contains(code, `\`+quote) {
			return row
		}
	}
	return code
}

// escape replaces tabs with spaces, and other characters that are not printable with Go's escape
// sequences. These include the characters that control a terminal or reverse the text's direction.
func escape(text string) string {
	var out strings.Builder
	for _, c := range text {
		switch {
		case c == '\t':
			out.WriteByte(' ')
		case unicode.IsGraphic(c):
			out.WriteRune(c)
		default:
			out.WriteString(strings.Trim(strconv.QuoteRune(c), "'"))
		}
	}
	return out.String()
}

// wrapCode breaks a statement into a few rows, at spaces if possible. It ends the last row
// with "..." if the statement is longer.
func wrapCode(code string, width int) (rows []string) {
	rest := []rune(code)
	for len(rest) > width {
		if len(rows) == maxRows-1 {
			return append(rows, string(rest[:width-3])+"...")
		}
		end := width
		for end > width/2 && rest[end] != ' ' {
			end--
		}
		if rest[end] != ' ' {
			end = width
		}
		rows = append(rows, string(rest[:end]))
		rest = []rune("  " + strings.TrimLeft(string(rest[end:]), " "))
	}
	return append(rows, string(rest))
}
