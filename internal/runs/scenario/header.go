package scenario

// This file parses the lines before the first step: texts about the scenario, and settings.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// descriptive lists the settings that do not affect the run. They may be on any line.
var descriptive = [...]string{"title", "lesson", "section", "layout", "show"}

// statedSetting is a setting that a scenario has stated.
type statedSetting struct {
	name string
	line int
}

func settingNames() []string {
	names := append([]string{"bug"}, descriptive[:]...)
	for _, s := range settings() {
		names = append(names, s.name)
	}
	return names
}

// isSetting reports whether the words of a line state a setting. "delay" and "duplicate" are also
// commands, whose first argument is not a number.
func isSetting(words []string) bool {
	if _, ok := verbNamed(words[0]); ok {
		return (words[0] == "delay" || words[0] == "duplicate") && len(words) > 1 &&
			isDigit(words[1][0])
	}
	return slices.Contains(settingNames(), words[0])
}

// setting parses a line for which isSetting is true.
func (p *parser) setting(l *line) error {
	name := l.next()
	if err := p.checkPosition(l, name); err != nil {
		return err
	}
	if name == "nodes" {
		p.nodes = 0 // a step before this line has counted the default number
	}
	p.stated = append(p.stated, statedSetting{name, l.number})
	if err := p.settingValue(l, name); err != nil {
		return err
	}
	return l.end()
}

// checkPosition returns an error if a setting is repeated, or if it follows a step that it would
// have affected.
func (p *parser) checkPosition(l *line, name string) error {
	first := slices.IndexFunc(p.s.Steps, func(s Step) bool {
		return s.Kind != Caption && (s.Kind != Do || s.Commands[0].Kind != trace.CommandSet ||
			s.Commands[0].Setting != trace.SettingElections)
	})
	late := first >= 0 && !slices.Contains(descriptive[:], name)
	if late && (name == "loss" || name == "clients") {
		return l.errorf(`move this setting above line %d, or write "set %s" to change it here`,
			p.s.Steps[first].Line, name)
	}
	for _, earlier := range p.stated {
		if earlier.name == name {
			return l.errorf("%q is already set on line %d", name, earlier.line)
		}
	}
	if late {
		return l.errorf("%q applies to the whole run; move it above line %d", name,
			p.s.Steps[first].Line)
	}
	return nil
}

func (p *parser) settingValue(l *line, name string) error {
	switch name {
	case "title":
		return l.text(name, &p.s.Title)
	case "lesson":
		return l.text(name, &p.s.Lesson)
	case "section":
		return l.text(name, &p.s.Section)
	case "layout":
		return p.layout(l)
	case "show":
		return checkSubject(l)
	case "bug":
		return p.bug(l)
	}
	s, _ := settingNamed(name)
	return s.read(l, &p.s.Config)
}

// text takes the rest of a line, which follows the given word.
func (l *line) text(after string, to *string) error {
	*to, l.words = strings.Join(l.words, " "), nil
	if *to == "" {
		return l.errorf("expected a text after %q", after)
	}
	return nil
}

func (p *parser) bug(l *line) error {
	name := l.next()
	m, ok := mutant.Named(name)
	if !ok {
		return l.choice("bug", name, bugNames())
	}
	p.s.Bug = name
	m.Break(&p.s.Config)
	return nil
}

// checkSettings returns an error if the simulator rejects the settings. It names the last setting
// without which they would be valid, or else the last setting.
func (p *parser) checkSettings() error {
	_, err := sim.New(p.s.Config)
	if err == nil {
		return nil
	}
	l, plain := &line{file: p.file, number: 1}, defaults()
	if len(p.stated) > 0 {
		l.number = p.stated[len(p.stated)-1].line
	}
	for _, stated := range slices.Backward(p.stated) {
		cfg := p.s.Config
		if s, ok := settingNamed(stated.name); ok && s.copy(&cfg, &plain) {
			if _, err := sim.New(cfg); err == nil {
				l.number = stated.line
				break
			}
		}
	}
	return l.errorf("invalid settings: %s",
		strings.TrimPrefix(strings.TrimPrefix(err.Error(), "sim: "), "raft: "))
}
