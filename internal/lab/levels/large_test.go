package levels_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/unitcheck"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/labtexts"
)

func onlyLarge(list []unitcheck.Example) []unitcheck.Example {
	return slices.DeleteFunc(list, func(e unitcheck.Example) bool { return !e.IsLarge() })
}

func TestEveryLevelEndsWithLargeExamples(t *testing.T) {
	for _, l := range requiredLevels() {
		if len(onlyLarge(unitcheck.Of(l.Number))) == 0 {
			t.Errorf("level %d has no large example", l.Number)
		}
		list := unitcheck.For(l.Number)
		first := slices.IndexFunc(list, unitcheck.Example.IsLarge)
		if large := len(onlyLarge(slices.Clone(list))); first != len(list)-large {
			t.Errorf("level %d runs a small example after a large one", l.Number)
		}
	}
}

func TestAnswersThatAssumeSmallNumbersFail(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const path = "testdata/examples/large-wrong.txt"
	var texts []string
	answers := readAnswers(t, path)
	for _, a := range testenv.Sample(answers, 8) {
		number, _, _ := strings.Cut(a.name, ":")
		l := find(t, number)
		source := a.edit(t, l, l.Solution())
		r, err := unitcheck.Run(t.Context(), load(t, source), onlyLarge(unitcheck.Of(l.Number)), nil)
		if err != nil || r.Verdict == nil {
			t.Errorf("%s: no example fails; the error is %v", a.name, err)
			continue
		}
		if got := picture(source, r.Verdict); *rewrite {
			a.want = got
		} else if got != a.want {
			t.Errorf("%s: got\n%swant\n%s", a.name, got, a.want)
		}
		texts = append(texts, r.Verdict.Title, r.Verdict.Rule, r.Verdict.Example.Actual.Note)
	}
	if *rewrite {
		writeAnswers(t, path, answers)
	}
	labtexts.Check(t, slices.DeleteFunc(texts, func(text string) bool { return text == "" }))
}

// These answers are correct, but do too much work for a long log, or handle it in parts.
func TestSlowAnswersFailNoLargeExample(t *testing.T) {
	testenv.SkipIfShort(t) // runs many Rafts in QuickJS
	for _, a := range readAnswers(t, "testdata/examples/large-right.txt") {
		t.Run(a.name, func(t *testing.T) {
			t.Parallel()
			number, _, _ := strings.Cut(a.name, ":")
			l := find(t, number)
			r := mustPassExamples(t, a.edit(t, l, l.Solution()), onlyLarge(unitcheck.Of(l.Number)))
			if r.Passed == 0 {
				t.Errorf("all %d examples are skipped", r.Skipped)
			}
		})
	}
}
