package levels_test

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/labtexts"
)

var (
	rewrite  = flag.Bool("rewrite", false, "rewrite the expected verdicts in testdata/wrong")
	everyRun = flag.Bool("every-run", false, "make every run of each level, and shrink every failure")
)

// answer is an edit of our solution. See testdata/README.md for the format.
type answer struct {
	name  string
	edits []string // the lines that start with - or +
	says  []string // the lines that start with ~
	want  string   // the lines that start with >
}

func readAnswers(t *testing.T, path string) (answers []*answer) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(strings.ReplaceAll(string(text), "\r\n", "\n")) {
		switch last := len(answers) - 1; line[0] {
		case '=':
			answers = append(answers, &answer{name: strings.TrimSpace(line[1:])})
		case '-', '+':
			answers[last].edits = append(answers[last].edits, line)
		case '~':
			answers[last].says = append(answers[last].says, line)
		case '>':
			answers[last].want += line
		}
	}
	return answers
}

func writeAnswers(t *testing.T, path string, answers []*answer) {
	t.Helper()
	var blocks []string
	for _, a := range answers {
		blocks = append(blocks, "= "+a.name+"\n"+strings.Join(a.edits, "")+
			strings.Join(a.says, "")+a.want)
	}
	if err := os.WriteFile(path, []byte(strings.Join(blocks, "\n")), 0o644); err != nil {
		t.Fatal(err)
	}
}

// edit applies the answer's edits to the level's section of a file.
func (a *answer) edit(t *testing.T, l levels.Level, file string) string {
	t.Helper()
	original := cmp.Or(l.Section(), file) // the last test has no section
	section := original
	for rest := a.edits; len(rest) > 0; {
		var before, after []string
		for ; len(rest) > 0 && rest[0][0] == '-'; rest = rest[1:] {
			before = append(before, regexp.QuoteMeta(strings.TrimSpace(rest[0][1:])))
		}
		for ; len(rest) > 0 && rest[0][0] == '+'; rest = rest[1:] {
			after = append(after, strings.TrimSuffix(rest[0][2:], "\n"))
		}
		old := regexp.MustCompile(strings.Join(before, `\s*`))
		if n := len(old.FindAllString(section, -1)); n != 1 {
			t.Fatalf("the section has %q %d times, want once", old, n)
		}
		section = old.ReplaceAllLiteralString(section, strings.Join(after, "\n"))
	}
	return strings.Replace(file, original, section, 1)
}

// A wrong answer must fail at its own level, with a line of that level's section. Only an
// exception may happen in the given code instead.
func TestStartersAndWrongAnswersFail(t *testing.T) {
	testenv.Slow(t)
	for _, l := range testenv.Sample(levels.All(), 3) {
		t.Run(l.ID, func(t *testing.T) {
			t.Parallel()
			path := "testdata/wrong/" + l.ID + ".txt"
			answers := readAnswers(t, path)
			if len(answers) < 4 || len(answers[0].edits) > 0 {
				t.Fatalf("%s must have the starter and at least three wrong answers", path)
			}
			var texts []string
			for _, a := range testenv.Size(answers, answers[l.Number%4:][:1]) {
				t.Run(a.name, func(t *testing.T) { texts = append(texts, a.check(t, l)...) })
			}
			t.Run("translations", func(t *testing.T) { labtexts.Check(t, texts) })
			if *rewrite {
				writeAnswers(t, path, answers)
			}
		})
	}
}

// check tests a wrong answer, and returns the texts of its verdict.
func (a *answer) check(t *testing.T, l levels.Level) []string {
	source := l.Starter()
	if len(a.edits) > 0 {
		source = a.edit(t, l, l.Solution())
	}
	f := failure(t, l, source, len(a.edits) == 0 || *everyRun)
	v := &f.Verdict
	story := describe(source, f)
	t.Log(story)
	for _, line := range a.says {
		if text := strings.TrimSpace(line[1:]); !strings.Contains(story, text) {
			t.Errorf("the story does not say %q", text)
		}
	}
	if v.Kind == verdict.Crash && v.Rule != "" {
		t.Errorf("an error is shown with the rule %q", v.Rule)
	}
	line := mainLine(v)
	if at := levelAt(source, line); at != l.Number && (at != 0 || v.Kind != verdict.Crash) {
		t.Errorf("the main line, %d, is not in the level's section", line)
	}
	title := regexp.MustCompile(`\d+`).ReplaceAllString(v.Title, "#")
	got := fmt.Sprintf("> %s: %s\n> %s\n", v.Check, title, textAt(source, line))
	if *rewrite {
		a.want = got
	} else if got != a.want {
		t.Errorf("got\n%swant\n%s", got, a.want)
	}
	return labtexts.Of(v)
}
