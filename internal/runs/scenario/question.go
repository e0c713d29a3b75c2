package scenario

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// Question is what people are asked at a caption, before they see what comes. It changes nothing in
// the run.
type Question struct {
	Line    int // in the file, from 1
	Text    string
	Answers []string // two to four
	Right   int      // which of them is right, from 0
	Why     string   // that is so, in a sentence
}

// A question has so many answers.
const (
	leastAnswers = 2
	mostAnswers  = 4
)

// The marks that a question's lines begin with, in their order.
const (
	asks  = '?'
	wrong = '-'
	right = '+'
	why   = '='
)

// quiz is the question in the reading.
type quiz struct {
	open   *Question // whose next line may follow; nil for none
	rights int       // of its answers are marked as right
	told   *Question // that no caption has resolved yet; nil for none
	passed bool      // time has passed since it was asked
}

// markOf splits a line of a quiz question into its first character (?, -, + or =) and its text. ok
// is false for other lines. The space between the two may be omitted after a caption, and inside a
// question.
func (p *parser) markOf(text string) (mark byte, rest string, ok bool) {
	first, size := utf8.DecodeRuneInString(text)
	if rest = text[size:]; strings.ContainsRune(dashes, first) {
		first = wrong
	}
	expected := p.quiz.open != nil || p.open && first == asks
	if !strings.ContainsRune("?-+=", first) || rest != "" && rest[0] != ' ' && !expected {
		return 0, "", false
	}
	return byte(first), strings.TrimSpace(rest), true
}

// question reads a line of a question.
func (p *parser) question(mark byte, text string) error {
	l, q := &line{file: p.file, number: p.number}, p.quiz.open
	switch {
	case text == "":
		return l.errorf("expected a text after %q", string(rune(mark)))
	case mark == asks && p.open:
		p.open = false
		p.quiz = quiz{open: &Question{Line: p.number, Text: text, Right: -1}}
		p.s.Steps[len(p.s.Steps)-1].Question = p.quiz.open
	case q == nil:
		return l.errorf(`a question ("?") must directly follow a caption, and its answers ` +
			`must directly follow the question`)
	case mark == why:
		q.Why = strings.TrimSpace(q.Why + " " + text)
	case q.Why != "" || mark == asks && len(q.Answers) > 0:
		return l.errorf(`write the question ("?") first, then the answers ("-" and "+"), ` +
			`and then the explanation ("=")`)
	case mark == asks:
		q.Text += " " + text
	case slices.Contains(q.Answers, text):
		return l.errorf("this answer is listed twice")
	default:
		if mark == right {
			q.Right = len(q.Answers)
			p.quiz.rights++
		}
		q.Answers = append(q.Answers, text)
	}
	return nil
}

// asked ends the question in the reading, if there is one.
func (p *parser) asked() error {
	q := p.quiz.open
	if q == nil {
		return nil
	}
	p.quiz.open, p.quiz.told = nil, q
	l := &line{file: p.file, number: q.Line}
	switch n := len(q.Answers); {
	case n < leastAnswers || n > mostAnswers:
		return l.errorf("a question needs %d to %d answers, but this one has %d", leastAnswers,
			mostAnswers, n)
	case p.quiz.rights != 1:
		return l.errorf(`a question needs one right answer ("+"), but this one has %d`,
			p.quiz.rights)
	case q.Why == "":
		return l.errorf(`a question needs a line that starts with "=" and explains the answer`)
	}
	return nil
}

// resolved holds that a caption behind a question tells what came, when something could come.
func (p *parser) resolved(step *Step) error {
	switch {
	case p.quiz.told == nil:
	case step != nil && step.Kind == Run:
		p.quiz.passed = true
	case step == nil || step.Kind == Caption && !p.quiz.passed:
		l := &line{file: p.file, number: p.quiz.told.Line}
		return l.errorf(`a question must be followed by a "run" line, and then by a caption ` +
			"that describes the outcome")
	case step.Kind == Caption:
		p.quiz = quiz{}
	}
	return nil
}
