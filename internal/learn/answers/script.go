package answers

// This file turns the lines of an answer's run into a plain script of the scenario language.

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/runs/museum/exhibits"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/viz/scene"
)

// scriptBuilder collects the lines of a script.
type scriptBuilder struct {
	run       *Run
	inherited []string // the settings of the lesson or exhibit
	remaining []string // its lines that have not been copied yet
	lines     []string
}

// buildScript sets the script of r, the texts and highlights of its steps, and what it hides.
func (r *Run) buildScript(title string, lines []string) error {
	b := scriptBuilder{run: r}
	for _, line := range lines {
		if err := b.add(splitLine(line)); err != nil {
			return err
		}
	}
	if r.From == (Ref{}) {
		b.inherited = exhibits.DefaultSettings("")
	}
	settings := slices.DeleteFunc(b.inherited, func(setting string) bool {
		word, _ := splitLine(setting)
		return slices.ContainsFunc(b.lines, hasPrefix(word+" "))
	})
	all := slices.Concat([]string{"title " + title}, settings, b.lines)
	for i := range r.cues {
		r.cues[i].after += len(all) - len(b.lines)
	}
	r.Script = strings.Join(all, "\n") + "\n"
	return nil
}

func hasPrefix(prefix string) func(string) bool {
	return func(line string) bool { return strings.HasPrefix(line, prefix) }
}

func (b *scriptBuilder) add(word, rest string) error {
	if _, ok := cueKinds[word]; ok {
		return b.addCue(word, rest)
	}

	r := b.run
	switch word {
	case "":
		return nil
	case "from":
		return b.from(strings.Fields(rest))
	case "through":
		end := slices.IndexFunc(b.remaining, hasPrefix(rest))
		if end < 0 {
			return fmt.Errorf("no further line of %s starts with %q", r.From.Name, rest)
		}
		b.lines, b.remaining = append(b.lines, b.remaining[:end+1]...), b.remaining[end+1:]
		return nil
	case "hide":
		for name := range strings.FieldsSeq(rest) {
			if scene.ParseHidden(name) == 0 {
				return fmt.Errorf("cannot hide %q; viz/internal/narration/hidden.go has the names",
					name)
			}
			r.Hidden = append(r.Hidden, name)
		}
		return nil
	case ">":
		r.Steps = append(r.Steps, Step{Text: rest})
		b.lines = append(b.lines, "")
		r.cues = append(r.cues, cue{sequence.Cue{Kind: sequence.CueSection}, len(b.lines) + 1})
	case "light", "cover":
		if len(r.Steps) == 0 {
			return fmt.Errorf("a %s line must follow a caption", word)
		}
		if word == "cover" {
			r.Cover = len(r.Steps) - 1
			return nil
		}
		r.Steps[len(r.Steps)-1].Light = rest
	}

	b.lines = append(b.lines, strings.TrimSpace(word+" "+rest))
	return nil
}

// from reads the script of a lesson or a staged exhibit, without its texts.
func (b *scriptBuilder) from(args []string) error {
	fixed := len(args) == 3 && args[0] == KindExhibit && args[2] == "fixed"
	if (len(args) != 2 && !fixed) || len(b.lines) > 0 {
		return errors.New(`the first line may be "from lesson NAME" or "from exhibit NAME [fixed]"`)
	}

	b.run.From = Ref{args[0], args[1]}
	text, err := b.source(b.run.From)
	if err != nil {
		return err
	}
	parsed, err := scenario.Parse(args[1], text)
	if err != nil {
		return err
	}

	dropped := []string{"", "title", "lesson", "section", ">", "?", "-", "+", "=", "light",
		"spotlight"}
	if fixed {
		dropped = append(dropped, "bug")
	}
	for i, line := range strings.Split(text, "\n") {
		switch word, rest := splitLine(line); {
		case slices.Contains(dropped, word):
		case i+1 < parsed.Steps[0].Line:
			b.inherited = append(b.inherited, word+" "+rest)
		default:
			b.remaining = append(b.remaining, strings.TrimSpace(word+" "+rest))
		}
	}
	return nil
}

// source returns the script that ref names. The run hides whatever an exhibit hides.
func (b *scriptBuilder) source(ref Ref) (string, error) {
	if ref.Kind == KindLesson {
		return scenario.Source(ref.Name)
	}
	exhibits, err := exhibits.All()
	if err != nil {
		return "", err
	}
	for _, x := range exhibits {
		if ref.Kind == KindExhibit && x.Run.Name == ref.Name {
			b.run.Hidden = append(b.run.Hidden, x.Hidden...)
			if subject, ok := strings.CutPrefix(x.Picture, "show:"); ok {
				return "show " + subject + "\n" + x.Script, nil
			}
			return x.Script, nil
		}
	}
	return "", fmt.Errorf("%s %s is neither a lesson nor a staged exhibit", ref.Kind, ref.Name)
}
