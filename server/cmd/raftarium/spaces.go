package main

import (
	"bytes"
	"fmt"
	"regexp"
	"unicode/utf8"
)

// oddSpace matches a line of a settings file up to a Unicode space that YAML does not accept as a
// separator: in the indentation, within or after the name, or in front of the value. Such spaces
// come with text that was copied from a web page. They are allowed in values and comments.
var oddSpace = regexp.MustCompile(`^[ \t]*(?:-[ \t]*|[\w-]+[ \t]*(?::[ \t]*)?)?` +
	`[\x{a0}\x{1680}\x{2000}-\x{200b}\x{202f}\x{205f}\x{3000}]`)

// checkSpaces returns an error that names the first such line. The YAML parser would blame a later
// line, or read the space as part of a name or value.
func checkSpaces(path string, text []byte) error {
	number := 0
	for line := range bytes.Lines(text) {
		number++
		if match := oddSpace.Find(line); match != nil {
			space, _ := utf8.DecodeLastRune(match)
			kind := "special"
			if space == '\u00a0' || space == '\u202f' {
				kind = "no-break"
			}
			return fmt.Errorf("--config %s: line %d has a %s space (%U) in column %d: replace it "+
				"with an ordinary space", path, number, kind, space, utf8.RuneCount(match))
		}
	}
	return nil
}
