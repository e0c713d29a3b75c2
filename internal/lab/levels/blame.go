package levels

// This file decides whether a bug belongs to an earlier level than the one that found it.

import (
	"regexp"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/verdict"
)

// Blame returns the earlier level whose code has the bug that v describes. The source is the file
// that was tested. It returns false if the bug is in this level's code, or if it cannot tell.
//
// The evidence is the section of the verdict's main line, or else the level that is about the
// broken rule. A level is never blamed if the file lacks its section, or if that section has the
// same code as our solution.
func (l Level) Blame(source string, v *verdict.Verdict) (earlier Level, ok bool) {
	current := min(l.Number, required+1)
	if l.ID == final.ID {
		current = required + 1
	}
	lines := strings.Split(source, "\n")
	numbers, sections := levelOfLines(lines), sectionsOf(source)
	byLine, byRule, text := 0, levelOfRule(v.Rule), ""
	if n := mainLine(v); n >= 1 && n <= len(lines) {
		byLine, text = numbers[n-1], lines[n-1]
	}
	suspect := func(number int) bool {
		return number >= 1 && number < current && sections[number] != "" &&
			codeOf(sections[number]) != codeOf(solutions[number])
	}
	switch {
	case byLine >= current:
	case byRule == current:
		// The rule is new, so earlier code is at fault only if it no longer calls this level's.
		call := "." + lessons[current].method + "("
		if suspect(byLine) && strings.Contains(codeOf(solutions[byLine]), call) &&
			!strings.Contains(codeOf(sections[byLine]), call) {
			return all[byLine-1], true
		}
	case v.Kind == verdict.Crash && strings.Contains(codeOf(solutions[byLine]), codeOf(text)):
		// The line is right, and has been given a wrong value by an unknown other line.
	case suspect(byLine):
		return all[byLine-1], true
	case suspect(byRule):
		return all[byRule-1], true
	}
	return Level{}, false
}

// mainLine returns the number of the line that explains a verdict best, or 0.
func mainLine(v *verdict.Verdict) int {
	for _, s := range v.Story {
		for _, line := range s.Lines {
			if line.Main {
				return line.Number
			}
		}
	}
	return 0
}

var commentOrSpace = regexp.MustCompile(`//.*|\s+`)

// codeOf returns a text without its comments and white space.
func codeOf(text string) string { return commentOrSpace.ReplaceAllString(text, "") }
