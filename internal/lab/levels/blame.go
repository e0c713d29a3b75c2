package levels

// This file edits a visitor's file for the experiments that find the level of a bug.

import (
	"regexp"
	"slices"
	"strings"
)

// Earlier returns the required levels that come before l.
func (l Level) Earlier() []Level {
	if l.ID == final.ID || l.Optional {
		return slices.Clone(all[:required])
	}
	return slices.Clone(all[:l.Number-1])
}

// WithOurSection returns a source in which the level's section is replaced with our solution. It
// returns false if the source does not have that section in one piece.
func (l Level) WithOurSection(source string) (string, bool) {
	source = strings.ReplaceAll(source, "\r\n", "\n")
	section := sectionsOf(source)[l.Number]
	if l.ID == final.ID || section == "" || !strings.Contains(source, section) {
		return "", false
	}
	return strings.Replace(source, section, l.Section(), 1), true
}

// HasOurSection reports whether the level's section of a source differs from our solution only in
// comments and white space.
func (l Level) HasOurSection(source string) bool {
	return codeOf(sectionsOf(source)[l.Number]) == codeOf(l.Section())
}

// Line reports whether a line of a source is in the level's section, and if so, whether our
// solution has the same code.
func (l Level) Line(source string, number int) (inSection, isOurs bool) {
	lines := strings.Split(source, "\n")
	if l.ID == final.ID || number < 1 || number > len(lines) ||
		levelOfLines(lines)[number-1] != l.Number {
		return false, false
	}
	return true, slices.ContainsFunc(strings.Split(l.Section(), "\n"), func(ours string) bool {
		return codeOf(ours) == codeOf(lines[number-1])
	})
}

var commentOrSpace = regexp.MustCompile(`//.*|\s+`)

// codeOf returns a text without its comments and white space.
func codeOf(text string) string { return commentOrSpace.ReplaceAllString(text, "") }
