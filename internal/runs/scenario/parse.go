package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/text/textfile"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// Parse parses a scenario, as any editor saves it or as it is pasted from a document. The title
// defaults to name. An error that belongs to a line starts with "NAME.txt:LINE: ", or with
// "NAME:LINE: " if name is the path of a file.
func Parse(name, text string) (*Scenario, error) {
	if len(text) > maxText {
		return nil, fmt.Errorf("%s: a scenario may have at most %d bytes", fileOf(name), maxText)
	}
	p := &parser{s: &Scenario{Name: name, Title: name, Config: defaults()}, file: fileOf(name),
		vocabulary: newVocabulary()}
	plain, err := textfile.Decode([]byte(text))
	if err != nil {
		return nil, p.encodingError(err)
	}
	for raw := range strings.SplitSeq(textfile.Spaces(string(plain)), "\n") {
		p.number++
		if err := p.line(strings.TrimSpace(raw)); err != nil {
			return nil, err
		}
	}
	if err := cmp.Or(p.asked(), p.resolved(nil), p.checkSettings()); err != nil {
		return nil, err
	}
	return p.s, nil
}

// fileOf returns the file that errors name for a scenario. A name with a dot or a path separator is
// already a path.
func fileOf(name string) string {
	if strings.ContainsAny(name, `./\`) {
		return name
	}
	return name + ".txt"
}

// encodingError adds the file to an error of package textfile, and the line if the error names one.
func (p *parser) encodingError(err error) error {
	if words := strings.Fields(err.Error()); len(words) > 1 && words[0] == "line" {
		return fmt.Errorf("%s:%s: %w", p.file, words[1], err)
	}
	return fmt.Errorf("%s: %w", p.file, err)
}

// Line reads a line by itself: a setting, which it changes in cfg, or a command, which it returns.
// So other texts can use the words of scenarios, as the stories of package raft do.
func Line(text string, cfg *sim.Config) ([]trace.Command, error) {
	l := &line{file: "line", number: 1, words: strings.Fields(text), nodes: cfg.Nodes}
	word := l.next()
	if s, ok := settingNamed(word); ok {
		return nil, cmp.Or(s.read(l, cfg), l.end())
	}
	v, ok := verbNamed(word)
	if !ok {
		return nil, l.errorf("%s is neither a setting nor a command", shown(word))
	}
	cmds, err := v.read(l, cfg)
	return cmds, cmp.Or(err, l.end())
}

type parser struct {
	s          *Scenario
	file       string
	number     int
	vocabulary vocabulary
	stated     []statedSetting // the settings so far
	open       bool            // the last line was of a caption
	span       raft.Time       // of the steps so far
	nodes      int             // how many servers there are by now; 0 for as many as at first
	quiz       quiz
}

// line reads one line.
func (p *parser) line(text string) error {
	if mark, rest, ok := p.markOf(text); ok {
		return p.question(mark, rest)
	}
	if err := p.asked(); err != nil {
		return err
	}
	if caption, ok := strings.CutPrefix(text, ">"); ok {
		return p.caption(strings.TrimSpace(caption))
	}
	p.open = false
	l := &line{file: p.file, number: p.number, words: p.vocabulary.split(text),
		nodes: max(p.nodes, p.s.Config.Nodes)}
	switch {
	case len(l.words) == 0 || isFence(text):
		return nil
	case l.peek() == "spotlight" || l.peek() == "light":
		return p.spotlight(l)
	case isSetting(l.words):
		return p.setting(l)
	}
	step := Step{Line: p.number, Text: strings.Join(l.words, " ")}
	if err := p.step(l, &step); err != nil {
		return err
	}
	if err := l.end(); err != nil {
		return err
	}
	return p.add(l, step)
}

func (p *parser) add(l *line, step Step) error {
	if len(p.s.Steps) == maxSteps {
		return l.errorf("a scenario may have at most %d steps", maxSteps)
	}
	if p.span += step.Span; p.span > maxTotal {
		return l.errorf(`a scenario may run for at most %s; "run until" counts with its time limit`,
			spanText(maxTotal))
	}
	if err := p.resolved(&step); err != nil {
		return err
	}
	p.s.Steps = append(p.s.Steps, step)
	for i := range step.Commands {
		p.nodes = grown(max(p.nodes, p.s.Config.Nodes), &step.Commands[i])
	}
	return nil
}

// grown gives how many servers there are behind a command: who is wiped is replaced, and a change
// may name a new one.
func grown(nodes int, cmd *trace.Command) int {
	switch cmd.Kind {
	case trace.CommandWipe:
		return min(nodes+1, sim.MaxNodes)
	case trace.CommandChange:
		for _, id := range slices.Concat(cmd.Change.Vote, cmd.Change.Learn) {
			nodes = max(nodes, int(id))
		}
	}
	return nodes
}

// caption adds a line to the caption that is open, or begins one.
func (p *parser) caption(text string) error {
	if p.open {
		last := &p.s.Steps[len(p.s.Steps)-1]
		last.Text = strings.TrimSpace(last.Text + " " + text)
		return nil
	}
	p.open = true
	l := &line{file: p.file, number: p.number}
	return p.add(l, Step{Kind: Caption, Line: p.number, Text: text})
}

// step reads a line that does something, lets time pass, or expects something.
func (p *parser) step(l *line, step *Step) (err error) {
	word := l.next()
	switch word {
	case "run":
		step.Kind = Run
		return p.run(l, step)
	case "expect":
		if l.accept("refused") {
			step.Refused = true
			return p.command(l, step, l.next())
		}
		step.Kind = Expect
		step.until, err = l.conditions(p.s)
		return err
	}
	return p.command(l, step, word)
}

// command reads a line that does something.
func (p *parser) command(l *line, step *Step, word string) (err error) {
	v, ok := verbNamed(word)
	if !ok {
		return l.unknownCommand(word, step.Refused)
	}
	step.Kind = Do
	step.Commands, err = v.read(l, &p.s.Config)
	return err
}

func (p *parser) run(l *line, step *Step) (err error) {
	if !l.accept("until") {
		if word := l.peek(); slices.Contains(termNames(), word) || isNear(word, "until") {
			return l.expected(`"until" or a duration such as 500ms`, word)
		}
		step.Span, err = l.span()
		return err
	}
	if step.until, err = l.conditions(p.s); err != nil {
		return err
	}
	if step.Span = maxWithin; l.accept("within") {
		step.Span, err = l.span()
	}
	return err
}
