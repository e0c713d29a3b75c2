package course

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// defaultSettings are the default scenario settings of a cluster. The election timeout is long
// enough that elections start only on request, and links are slow enough to follow a message by
// eye.
var defaultSettings = map[string]string{"title": "course", "preVote": "off", "checkQuorum": "off",
	"delay": "20ms", "jitter": "0ms", "fsync": "4ms", "heartbeat": "100ms", "election": "2s 4s"}

// parser reads the chapter files in order and splits them into scripts, one for each cluster.
type parser struct {
	lastRule string // the rule that was switched off most recently

	course  Course
	scripts []*script

	step   *Step // the step being read; nil in a cluster's setup
	paused bool  // no time has passed and no command was given since the step's caption
	layout string
	hidden []string
}

func (p *parser) parse(name, text string) error {
	for i, line := range strings.Split(text, "\n") {
		word, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		if word == "" || word == "#" {
			continue
		}
		if err := p.line(word, rest); err != nil {
			return fmt.Errorf("%s:%d: %w", name, i+1, err)
		}
	}
	return nil
}

func (p *parser) line(word, rest string) error {
	switch word {
	case "chapter":
		if steps := p.course.Steps; len(steps) == 0 || steps[len(steps)-1].Ending {
			p.course.Parts = append(p.course.Parts, len(p.course.Chapters))
		}
		p.course.Chapters = append(p.course.Chapters, rest)
		return nil
	case "exam":
		return p.includeExam()
	case "cluster":
		p.startScript(&script{settings: maps.Clone(defaultSettings)})
		return nil
	case "rewind":
		return p.rewind(rest)
	}

	if len(p.scripts) == 0 {
		return fmt.Errorf("%q needs a cluster line before it", word)
	}
	s := p.scripts[len(p.scripts)-1]

	switch word {
	case "off":
		s.rule, s.ruleOff, _ = strings.Cut(rest, ": ")
		s.settings["bug"], p.lastRule = s.rule, s.rule
	case "without":
		s.rule, s.ruleOff, _ = strings.Cut(rest, ": ")
		p.lastRule = s.rule
	case "draw":
		s.subject = rest
	case "on":
		delete(s.settings, "bug")
		s.rule, s.ruleOff = p.lastRule, ""
	case "step", "ending":
		return p.startStep(s, rest, word == "ending")
	case "layout", "hide", "show":
		p.setDisplay(word, rest)
	case ">", "-", "+", "button", "tap", "you", "light", "=", "*",
		"was", "beside", "goal", "impossible", "pick", "hint", "moves", "move",
		"route", "why", "because", "shown", "position":
		if p.step == nil {
			return fmt.Errorf("%q needs a step line before it", word)
		}
		return p.stepLine(s, word, rest)
	case "nodes", "seed", "store", "fsync", "election", "heartbeat", "maxBatch", "patient",
		"preVote", "snapshotEvery", "trailing", "chunkSize":
		s.settings[word] = rest
	default:
		p.paused = p.paused && word == "expect"
		if p.paused {
			p.step.expects++
		}
		s.lines = append(s.lines, word+" "+rest)
	}
	return nil
}

func (p *parser) startScript(s *script) {
	p.scripts = append(p.scripts, s)
	p.step, p.paused = nil, false
}

// rewind starts a script with the settings and commands that led to an earlier step. It drops the
// earlier expect lines, which may not hold once a rule is switched off.
func (p *parser) rewind(id string) error {
	for _, from := range p.scripts {
		end := slices.Index(from.lines, captionLine(id))
		if end < 0 {
			continue
		}
		lines := slices.DeleteFunc(slices.Clone(from.lines[:end]), func(line string) bool {
			return strings.HasPrefix(line, "expect ")
		})
		p.startScript(&script{settings: maps.Clone(from.settings), lines: lines,
			rule: from.rule, ruleOff: from.ruleOff, subject: from.subject,
			rewound: p.course.Step(id), origin: cmp.Or(from.origin, from)})
		return nil
	}
	return fmt.Errorf("cannot rewind to %q: no earlier step has that ID", id)
}

// setRewinds marks the steps that return to an earlier moment. It needs the times of all steps.
func (p *parser) setRewinds() {
	for i, s := range p.scripts {
		if s.rewound == nil {
			continue
		}
		before := p.scripts[i-1]
		if cmp.Or(before.origin, before) == s.origin &&
			before.steps[len(before.steps)-1].At > s.rewound.At+scenario.Turn {
			s.steps[0].RewindTo = s.rewound.At
		}
	}
}

func (p *parser) startStep(s *script, heading string, ending bool) error {
	id, title, _ := strings.Cut(heading, ": ")
	if p.course.Step(id) != nil {
		return fmt.Errorf("an earlier step already has the ID %q", id)
	}
	p.step = &Step{ID: id, Title: title, Chapter: len(p.course.Chapters) - 1,
		Part: len(p.course.Parts) - 1, Ending: ending, Run: len(p.scripts) - 1,
		Layout: p.layout, Hidden: p.hidden}
	p.paused = true
	p.course.Steps = append(p.course.Steps, p.step)
	s.steps = append(s.steps, p.step)
	// The empty line keeps the scenario parser from joining this caption with the previous one.
	s.lines = append(s.lines, "", captionLine(id))
	return nil
}

// setDisplay applies a layout, hide or show line to the current step and all later steps.
func (p *parser) setDisplay(word, rest string) {
	names := strings.Fields(rest)
	switch word {
	case "layout":
		p.layout = rest
	case "hide":
		p.hidden = names
	case "show":
		p.hidden = slices.DeleteFunc(slices.Clone(p.hidden), func(name string) bool {
			return slices.Contains(names, name)
		})
	}
	if p.step != nil {
		p.step.Layout, p.step.Hidden = p.layout, p.hidden
	}
}

func (p *parser) stepLine(s *script, word, rest string) error {
	step := p.step
	switch word {
	case "shown":
		step.ShownTitle = rest
	case "position":
		step.Position = rest
	case ">":
		step.Text = rest
	case "-", "+":
		if word == "+" {
			step.Right = len(step.Answers)
		}
		step.Answers = append(step.Answers, rest)
	case "=":
		step.Explanation = rest
	case "*":
		step.Learned = append(step.Learned, rest)
	case "was":
		step.Was = strings.Fields(rest)
	case "beside":
		id, label, _ := strings.Cut(rest, ": ")
		if p.course.Step(id) == nil {
			return fmt.Errorf("cannot show the picture of %q: no earlier step has that ID", id)
		}
		step.Beside = append(step.Beside, Figure{id, label})
	case "goal", "impossible", "pick", "hint", "moves", "move", "route", "why", "because":
		return step.goalLine(word, rest)
	case "button":
		step.Button = rest
	case "light":
		step.light = strings.Fields(rest)
	case "tap":
		taps, err := parseServers(rest)
		step.Action = &Action{Taps: taps}
		return err
	case "you":
		p.paused = false
		s.lines = append(s.lines, rest)
		return step.setAction(rest)
	}
	return nil
}

// setAction records the command that the visitor is asked to give.
func (s *Step) setAction(command string) error {
	cfg := sim.DefaultConfig()
	commands, err := scenario.Line(command, &cfg)
	if err != nil {
		return err
	}
	c := commands[0]
	if s.Action == nil {
		s.Action = &Action{Taps: []raft.NodeID{}}
		if c.Node != 0 && c.Kind != trace.CommandPropose {
			s.Action.Taps = append(s.Action.Taps, c.Node)
		}
	}
	s.Action.Type = c.Kind.String()
	for _, group := range c.Groups {
		var ids []int
		for _, id := range group {
			ids = append(ids, int(id))
		}
		s.Action.Groups = append(s.Action.Groups, ids)
	}
	return nil
}

// parseServers parses a list such as "S1 S2". The word "none" is the empty list.
func parseServers(list string) (ids []raft.NodeID, err error) {
	if list == "none" {
		return nil, nil
	}
	for name := range strings.FieldsSeq(list) {
		id, err := strconv.Atoi(strings.TrimPrefix(name, "S"))
		if err != nil {
			return nil, fmt.Errorf("%q is not a server name such as S1", name)
		}
		ids = append(ids, raft.NodeID(id))
	}
	return ids, nil
}
