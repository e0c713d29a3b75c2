package scenario

import (
	"slices"
	"strings"
)

// This file parses the lines that control how the page displays a scenario. They do not affect
// the run.

// layout parses the argument of the setting "layout".
func (p *parser) layout(l *line) error {
	layouts := []string{"ring", "rows"}
	word := l.next()
	if !slices.Contains(layouts, word) {
		return l.choice("layout", word, layouts)
	}
	p.s.Layout = word
	return nil
}

// spotlight parses a "spotlight ..." line, which selects what the page highlights during the
// preceding caption.
func (p *parser) spotlight(l *line) error {
	last := len(p.s.Steps) - 1
	if last < 0 || p.s.Steps[last].Kind != Caption {
		return l.errorf("a spotlight must directly follow a caption or its question")
	}
	return set(&p.s.Steps[last].Spotlight, strings.Join(l.words[1:], " "), l)
}
