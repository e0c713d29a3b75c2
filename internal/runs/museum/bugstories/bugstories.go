// Package bugstories holds the stories of the museum of bugs: their texts, which
// internal/runs/museum parses, and what the page shows with them. The format is described at the
// top of bugstories.txt.
package bugstories

import (
	_ "embed"
	"strings"
)

//go:embed bugstories.txt
var file string

// Display states what the page shows with a story.
type Display struct {
	Layout  string   // "rows", or empty for the page's choice
	Shown   []string // the optional elements of the stage that the story needs
	Promise string   // the broken promise, if the title of the failed check does not describe it
	// These are spotlights (see scene.ParseSpotlight).
	Before, During, After string
}

// Of returns the display settings of a bug's story, and its other "key: text" lines. Both are empty
// if the bug has no story.
func Of(bug string) (d Display, lines []string) {
	found := false
	for line := range strings.Lines(file) {
		text, indented := strings.CutPrefix(strings.TrimRight(line, "\r\n"), "\t")
		if !indented {
			found = text == bug
		} else if found && !d.set(text) {
			lines = append(lines, text)
		}
	}
	return d, lines
}

// set applies a line to d, and reports whether the line is a display setting.
func (d *Display) set(line string) bool {
	switch key, text, _ := strings.Cut(line, ": "); key {
	case "layout":
		d.Layout = text
	case "show":
		d.Shown = strings.Fields(text)
	case "promise":
		d.Promise = text
	case "light before":
		d.Before = text
	case "light during":
		d.During = text
	case "light after":
		d.After = text
	default:
		return false
	}
	return true
}
