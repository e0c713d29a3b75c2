package levels_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/leveltest"
	"github.com/raftarium/raftarium/internal/lab/unitcheck"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/labtexts"
)

func mustPassExamples(t *testing.T, source string, list []unitcheck.Example) unitcheck.Result {
	t.Helper()
	r, err := unitcheck.Run(t.Context(), load(t, source), testenv.Sample(list, 11), nil)
	if err != nil {
		t.Fatal(err)
	} else if r.Verdict != nil {
		t.Fatalf("correct code fails an example:\n%s", picture(source, r.Verdict))
	}
	return r
}

// sample returns at most n evenly spaced examples of a level, or all of them with -every-run.
func sample(l levels.Level, n int) (list []unitcheck.Example) {
	all := unitcheck.Of(l.Number)
	for i, e := range all {
		if *everyRun || i%(len(all)/n+1) == 0 {
			list = append(list, e)
		}
	}
	return list
}

// picture returns an example's title, its rows and its wrong lines, each as a line after "> ".
func picture(source string, v *verdict.Verdict) string {
	text := "> " + v.Title + "\n"
	for _, s := range v.Story {
		text += "> " + s.Text + "\n"
	}
	for _, c := range v.Example.Calls {
		for _, line := range c.Lines {
			if line.Wrong {
				text += fmt.Sprintf("> Wrong line: %s\n", textAt(source, line.Number))
			}
		}
	}
	return text
}

func TestCorrectAnswersPassTheExamplesOfTheirLevel(t *testing.T) {
	testenv.Slow(t)
	for _, l := range testenv.Sample(requiredLevels(), 3) {
		t.Run(l.ID, func(t *testing.T) {
			t.Parallel()
			r := mustPassExamples(t, l.Solution(), unitcheck.Of(l.Number))
			if r.Passed == 0 || r.Skipped > 0 {
				t.Errorf("our solution passes %d examples, and skips %d", r.Passed, r.Skipped)
			}
			for _, a := range readAnswers(t, "testdata/right/"+l.ID+".txt") {
				t.Run(a.name, func(t *testing.T) {
					mustPassExamples(t, a.edit(t, l, l.Solution()), sample(l, 50))
				})
			}
		})
	}
}

// unusualRafts returns correct programs in other styles, by name.
func unusualRafts(t *testing.T) map[string]string {
	sources := map[string]string{}
	paths, _ := filepath.Glob("testdata/complete/*.js")
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		sources[filepath.Base(path)] = string(text)
	}
	for _, a := range readAnswers(t, "testdata/examples/right.txt") {
		sources[a.name] = a.edit(t, levels.Final(), levels.Final().Solution())
	}
	for _, l := range levels.All()[len(requiredLevels()):] {
		sources[l.ID] = l.Solution()
	}
	return sources
}

func TestUnusualRaftsPassTheExamples(t *testing.T) {
	testenv.SkipIfShort(t) // runs many Rafts in QuickJS
	var list []unitcheck.Example
	for _, l := range requiredLevels() {
		list = append(list, sample(l, 8)...)
	}
	for name, source := range unusualRafts(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := mustPassExamples(t, source, list)
			t.Logf("%d examples pass, and %d are skipped", r.Passed, r.Skipped)
		})
	}
}

// failingExample returns the verdict of a wrong answer, which must show values in its section.
func failingExample(t *testing.T, l levels.Level, a *answer) (source string, v *verdict.Verdict) {
	t.Helper()
	if source = l.Starter(); len(a.edits) > 0 {
		source = a.edit(t, l, l.Solution())
	}
	r, err := leveltest.Run(t.Context(), load(t, source), leveltest.Test{Level: l, Source: source})
	if err != nil || r.Failure == nil || r.Failure.Verdict.Example == nil {
		t.Fatalf("%s: no example fails; the error is %v", a.name, err)
	}
	v = &r.Failure.Verdict
	if len(a.edits) > 0 && !slices.ContainsFunc(v.Example.Calls, func(c verdict.Call) bool {
		return slices.ContainsFunc(c.Lines, func(line verdict.ValueLine) bool {
			return line.Values != "" && levelAt(source, line.Number) == l.Number
		})
	}) {
		t.Errorf("%s: no line of the level has values:\n%s", a.name, picture(source, v))
	}
	return source, v
}

func TestStartersAndWrongAnswersFailAnExample(t *testing.T) {
	testenv.Slow(t)
	for _, l := range testenv.Sample(requiredLevels(), 4) {
		t.Run(l.ID, func(t *testing.T) {
			t.Parallel()
			answers := readAnswers(t, "testdata/wrong/"+l.ID+".txt")
			if l.Number > 4 && !*everyRun {
				answers = answers[:1] // the examples of these levels take longer
			}
			for _, a := range answers {
				t.Logf("%s\n%s", a.name, picture(failingExample(t, l, a)))
			}
		})
	}
}

func TestTheSmallestFailingExampleIsShown(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const path = "testdata/examples/wrong.txt"
	var texts []string
	answers := readAnswers(t, path)
	for _, a := range testenv.Sample(answers, 6) {
		level, _, _ := strings.Cut(a.name, ":")
		source, v := failingExample(t, find(t, level), a)
		if got := picture(source, v); *rewrite {
			a.want = got
		} else if got != a.want {
			t.Errorf("%s: got\n%swant\n%s", a.name, got, a.want)
		}
		texts = append(texts, v.Title, v.Rule)
		for _, row := range append(v.Example.Given, v.Example.Required, v.Example.Actual) {
			texts = append(texts, row.Label, row.Note)
		}
	}
	if *rewrite {
		writeAnswers(t, path, answers)
	}
	labtexts.Check(t, slices.DeleteFunc(texts, func(text string) bool { return text == "" }))
}
