package jsraft

// This file turns the values that prelude/values.js has recorded into the texts of a trace.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/jsmark"
	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft/trace"
)

// valueImage is a second copy of a program, with hooks that report values. Only the shadows of
// traced processes run it, so the hooks neither change nor slow down a search.
type valueImage struct {
	quickjs.Image
	sites []jsmark.Site
}

// loadValueImage returns nil if the hooks cannot be placed, or make the file too large to load.
// Traces then have their lines and changes, but no values.
func loadValueImage(engine quickjs.Engine, c *code) *valueImage {
	marked, sites, err := jsmark.MarkValues(c.text)
	if err != nil {
		return nil
	}
	image, err := engine.Load(c.scripts(marked, sites)...)
	if err != nil {
		return nil
	}
	return &valueImage{image, sites}
}

// mayHaveGetters matches the sources in which reading a field may run the program's code.
var mayHaveGetters = regexp.MustCompile(
	`\bget\s+\S+\s*\(|\bget\s*\[|Proxy|definePropert|defineGetter|Object\.create`)

// longFraction matches the digits of a number that are not worth showing, as in a random timeout.
var longFraction = regexp.MustCompile(`(\d\.\d\d)\d{4,}`)

// valueReader reads the values of one call.
type valueReader struct {
	operands map[operandKey]string // those whose formula is not complete yet
	frame    string                // of the value that is being read
}

// operandKey includes the frame, because a recursive function has several operands at one site.
type operandKey struct {
	frame string
	site  int
}

// addValues adds the values in a log to the lines of the same call.
func addValues(lines []step.Line, log string, sites []jsmark.Site) {
	r := valueReader{operands: map[operandKey]string{}}
	for fields := range slices.Chunk(strings.Split(log, "\t"), 4) {
		if len(fields) < 4 {
			continue
		}
		index, hasLine := wholeNumber(fields[0], 0, int64(len(lines)-1))
		number, hasSite := wholeNumber(fields[2], 0, int64(len(sites)-1))
		if !hasLine || !hasSite {
			continue
		}
		line, site := &lines[index], &sites[number]
		r.frame = fields[1]
		switch {
		case site.Kind == jsmark.Operand:
			r.operands[operandKey{r.frame, int(number)}] = fields[3]
		case site.Kind == jsmark.Assigned && isShownByChanges(line, fields[3]):
		default:
			text := trace.PlainText(r.text(site, strings.Split(fields[3], "\v")))
			if strings.Contains(text, ".") {
				text = longFraction.ReplaceAllString(text, "$1…")
			}
			line.Values = append(line.Values, step.Value{Line: site.Line, Text: text})
		}
	}
}

// isShownByChanges reports whether a line's changes already show the value that it assigned.
func isShownByChanges(line *step.Line, value string) bool {
	return slices.ContainsFunc(line.Changes, func(c step.Change) bool { return c.New == value })
}

var falsy = []string{"false", "0", "0n", `""`, "null", "undefined", "NaN"}

// text returns the text for the values of a site.
func (r *valueReader) text(site *jsmark.Site, values []string) string {
	if len(site.Names) == len(values) {
		sign := " = "
		if site.Kind == jsmark.FieldValue {
			sign = ": "
		}
		for i, name := range site.Names {
			values[i] = name + sign + values[i]
		}
		return strings.Join(values, ", ")
	}
	result, formula := values[0], values[0]
	if site.Kind == jsmark.Condition {
		result, formula = strconv.FormatBool(!slices.Contains(falsy, result)), abbreviate(result)
	}
	if site.Formula != nil {
		formula, _ = r.formula(site.Formula, false)
	} else if site.Kind == jsmark.Returned {
		return "return " + result
	}
	if site.Kind == jsmark.Call || formula == result {
		return formula
	}
	return formula + ": " + result
}

// formula returns a formula with the values of its operands, and whether any were evaluated. A
// part that was not evaluated is "…".
func (r *valueReader) formula(f *jsmark.Formula, isArgument bool) (string, bool) {
	text, evaluated := "", f.IsCall
	if f.Parts == nil {
		key := operandKey{r.frame, f.Site}
		text, evaluated = r.operands[key]
		if !isArgument {
			text = abbreviate(text)
		}
		delete(r.operands, key)
	}
	for _, part := range f.Parts {
		partText, ok := r.formula(part, f.IsCall)
		text, evaluated = text+part.Operator+partText, evaluated || ok
	}
	if !evaluated {
		return "…", false
	}
	return f.Before + text + f.After, true
}

// abbreviate omits the contents of an object or array, unless they are short.
func abbreviate(value string) string {
	const maxLength = 16
	if i := strings.IndexAny(value, `"[{`); len(value) > maxLength && i >= 0 && value[i] != '"' {
		return value[:i+1] + "…" + value[len(value)-1:]
	}
	return value
}
