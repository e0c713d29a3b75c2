package answers

// This file parses the lines of an answer before its run.

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/text/textfile"
)

var (
	validFileName = regexp.MustCompile(`^\d+(-[a-z0-9]+)+\.txt$`)
	sentenceBreak = regexp.MustCompile(`[.?!] \p{Lu}`)
)

// readText returns the text of a file, whichever editor has saved it.
func readText(dir fs.FS, file string) (string, error) {
	body, err := fs.ReadFile(dir, file)
	if err == nil {
		body, err = textfile.Decode(body)
	}
	if err != nil {
		return "", fmt.Errorf("reading %s: %w", file, err)
	}
	return string(body), nil
}

// splitLine returns the first word of a line and the rest. Both are empty for a comment.
func splitLine(line string) (word, rest string) {
	word, rest, _ = strings.Cut(strings.Join(strings.Fields(line), " "), " ")
	if strings.HasPrefix(word, "#") {
		return "", ""
	}
	return word, rest
}

func loadAnswer(dir fs.FS, file string) (*Answer, error) {
	if !validFileName.MatchString(path.Base(file)) {
		return nil, fmt.Errorf("%s: name the file like 01-two-leaders.txt, in lower case", file)
	}
	text, err := readText(dir, file)
	if err != nil {
		return nil, err
	}

	topic := slices.IndexFunc(Topics, func(t Topic) bool { return t.Name == path.Dir(file) })
	a := &Answer{Name: nameOf(file), Topic: Topics[topic]}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		word, rest := splitLine(line)
		if word == "---" {
			if err := a.compileRuns(lines[i:]); err != nil {
				return nil, fmt.Errorf("%s: %w", file, err)
			}
			break
		}
		if err := a.parseLine(word, rest); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", file, i+1, err)
		}
	}

	if err := a.validate(); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return a, nil
}

func (a *Answer) parseLine(word, rest string) error {
	switch word {
	case "":
	case "question":
		a.Question = rest
	case "answer":
		a.Sentences = append(a.Sentences, rest)
	case "item":
		if a.ListTo == 0 {
			a.ListFrom, a.ListTo = len(a.Sentences), len(a.Sentences)
		}
		if a.ListFrom == 0 || a.ListTo != len(a.Sentences) {
			return errors.New("item lines must be consecutive, and follow the first answer line")
		}
		a.Sentences, a.ListTo = append(a.Sentences, rest), a.ListTo+1
	case "names":
		a.Names = rest
	case "subjects":
		a.Subjects = rest
	case "search":
		a.Search = strings.TrimSpace(a.Search + " " + rest)
	case "cannot":
		a.Cannot = rest
	case "explains":
		a.Explains = append(a.Explains, strings.Fields(rest)...)
	case "source":
		source, err := parseSource(rest)
		a.Sources = append(a.Sources, source)
		return err
	case "related":
		for field := range strings.FieldsSeq(rest) {
			ref := Ref{KindAnswer, field}
			if kind, name, ok := strings.Cut(field, ":"); ok {
				ref = Ref{kind, name}
			}
			a.Related = append(a.Related, ref)
		}
	case "fact":
		a.Facts = append(a.Facts, Fact{Text: rest})
	case "cite", "see":
		if len(a.Facts) == 0 {
			return fmt.Errorf("a %s line must follow a fact", word)
		}
		return a.Facts[len(a.Facts)-1].parseLine(word, rest)
	default:
		return fmt.Errorf("unknown line %q; internal/learn/answers/doc.go has the format", word)
	}
	return nil
}

func (f *Fact) parseLine(word, rest string) error {
	if word == "see" {
		f.See = rest
		return nil
	}
	label, address, ok := strings.Cut(rest, " https://")
	if !ok {
		return errors.New("a cite line needs a label with the version, and then an https address")
	}
	f.Sources = append(f.Sources, Source{label, "https://" + address})
	return nil
}

func (a *Answer) validate() error {
	switch {
	case a.Question == "" || len(a.Sources) == 0 || len(a.Related) == 0:
		return errors.New("an answer needs the lines question, source and related")
	case len(a.Sentences) == 0 || slices.ContainsFunc(a.Sentences, sentenceBreak.MatchString):
		return errors.New("write the answer in answer and item lines, with one sentence each")
	case len(a.Runs) == 0 && a.Cannot == "":
		return errors.New("add a run after ---, or a cannot line that says why there is none")
	}
	for _, f := range a.Facts {
		if len(f.Sources) == 0 {
			return fmt.Errorf("the fact %q needs a cite line", f.Text)
		}
	}
	for _, name := range a.Explains {
		isNamed := func(k *status.Kind) bool { return k.Name() == name }
		if !slices.ContainsFunc(status.Kinds(), isNamed) {
			return fmt.Errorf("internal/explain/status has no kind named %q", name)
		}
	}
	return nil
}
