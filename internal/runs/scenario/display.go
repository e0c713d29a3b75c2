package scenario

import "slices"

// This file parses the lines that control how the page displays a scenario. They do not affect
// the run. "show" and "light" are only validated here; scripts/build-wasm reads them.

// layout parses the argument of the setting "layout".
func (p *parser) layout(l *line) error {
	layouts := []string{"ring", "rows", "sequence"}
	word := l.next()
	if !slices.Contains(layouts, word) {
		return l.choice("layout", word, layouts)
	}
	p.s.Layout = word
	return nil
}

// checkSubject validates the argument of the setting "show".
func checkSubject(l *line) error {
	subjects := []string{"disk", "serials", "members", "progress"}
	if word := l.next(); !slices.Contains(subjects, word) {
		return l.choice("subject", word, subjects)
	}
	return nil
}

// spotlight parses a "spotlight" or "light" line, which selects what the page highlights with the
// preceding caption.
func (p *parser) spotlight(l *line) error {
	last := len(p.s.Steps) - 1
	if last < 0 || p.s.Steps[last].Kind != Caption {
		return l.errorf("%q must directly follow a caption or its question", l.words[0])
	}
	target := &p.s.Steps[last].Spotlight
	if l.words[0] == "light" {
		target = new(string)
	}
	return l.text(l.next(), target)
}
