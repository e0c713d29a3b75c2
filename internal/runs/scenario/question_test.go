package scenario

import (
	"reflect"
	"strings"
	"testing"
)

const asking = `title a

> S1 and S2
> stand for election.
? Who
? can win?
- S1
+ S2
- Nobody
= Its log
= is newer.
run 10ms
> S2 leads.
`

func TestACaptionAsksWhatWillCome(t *testing.T) {
	s, err := Parse("x", asking)
	if err != nil {
		t.Fatal(err)
	}
	want := &Question{Line: 5, Text: "Who can win?", Answers: []string{"S1", "S2", "Nobody"},
		Right: 1, Why: "Its log is newer."}
	if got := s.Steps[0].Question; !reflect.DeepEqual(got, want) {
		t.Errorf("it asks %+v, want %+v", got, want)
	}
	if n := len(s.Steps); n != 3 || s.Steps[2].Question != nil {
		t.Errorf("there are %d steps, the last one asks %v", n, s.Steps[n-1].Question)
	}
}

// Whoever asks wrongly is told where, and how it is done.
func TestWrongQuestions(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"? Who\n", "\n? Who\n", `x.txt:6: a question ("?") must directly follow a caption`},
		{"? Who\n? can win?\n", "", `x.txt:5: a question ("?") must directly follow a caption`},
		{"- Nobody", "-", "x.txt:9: expected a text"},
		{"- S1\n+ S2\n- Nobody", "+ S2", "x.txt:5: a question needs 2 to 4 answers, but this one has 1"},
		{"- S1\n", "- S1\n- S3\n- S4\n", "x.txt:5: a question needs 2 to 4 answers, but this one has 5"},
		{"+ S2", "- S2", "x.txt:5: a question needs one right answer (\"+\"), but this one has 0"},
		{"- Nobody", "+ Nobody", "x.txt:5: a question needs one right answer (\"+\"), but this one has 2"},
		{"- Nobody", "- S1", "x.txt:9: this answer is listed twice"},
		{"= Its log\n= is newer.\n", "", "x.txt:5: a question needs a line that starts with"},
		{"is newer.\n", "is newer.\n- S5\n", "x.txt:12: write the question"},
		{"- Nobody\n", "? Really?\n", "x.txt:9: write the question"},
		{"run 10ms\n", "", "x.txt:5: a question must be followed by"},
		{"> S2 leads.\n", "", "x.txt:5: a question must be followed by"},
		{"run 10ms\n> S2 leads.\n", "", "x.txt:5: a question must be followed by"},
	} {
		text := strings.Replace(asking, c.old, c.new, 1)
		if _, err := Parse("x", text); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q instead of %q: %v, want %s", c.new, c.old, err, c.want)
		}
	}
}

// The library asks where people are often wrong, and the right answer has no place of its own.
func TestTheLibraryAsks(t *testing.T) {
	questions, places := 0, map[int]int{}
	for _, name := range Names() {
		for _, s := range lesson(t, name).Steps {
			q := s.Question
			if q == nil {
				continue
			}
			questions++
			places[q.Right]++
			if !strings.HasSuffix(q.Text, "?") || !strings.HasSuffix(q.Why, ".") {
				t.Errorf("%s.txt:%d: %q is asked, as %q", name, q.Line, q.Text, q.Why)
			}
			for _, a := range q.Answers {
				if strings.HasSuffix(a, ".") || len(a) > 40 {
					t.Errorf("%s.txt:%d: %q is no short answer", name, q.Line, a)
				}
			}
		}
	}
	if questions < 10 {
		t.Errorf("the library asks %d questions", questions)
	}
	for place, n := range places {
		if n > questions*2/3 {
			t.Errorf("%d of %d right answers are number %d", n, questions, place+1)
		}
	}
}
