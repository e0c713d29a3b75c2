package course

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
)

var built = sync.OnceValues(Build)

func load(t *testing.T) *Course {
	t.Helper()
	c, err := built()
	if err != nil {
		t.Fatal(err)
	}
	return c
}

var markup = regexp.MustCompile(`\|[^\]]+\]|[\[*]`)

// screen returns the text of a step's card in reading order, using the longer of the two quiz
// responses.
func screen(s *Step) string {
	parts := []string{s.Title, s.Text, s.Button}
	if s.Verdict != "" {
		parts = append(parts, "Not quite.")
	}
	return strings.Join(append(parts, s.Answers...), " ")
}

// countWords counts the words in text, treating a write such as "x = 5" as one word.
func countWords(text string) int {
	return len(strings.Fields(strings.ReplaceAll(markup.ReplaceAllString(text, ""), " = ", "=")))
}

func TestStepsAreShort(t *testing.T) {
	for _, s := range load(t).Steps {
		if n := countWords(screen(s)); n > 40 {
			t.Errorf("step %s has %d words, want at most 40", s.ID, n)
		}
		// A screen may have eight controls, and five are fixed: home, contents, Explore, Back and
		// Replay.
		if len(s.Answers) > 3 {
			t.Errorf("step %s has %d answers, want at most 3", s.ID, len(s.Answers))
		}
		if s.Until > s.At && s.Seconds < 2 {
			t.Errorf("step %s plays for %v s, want at least 2", s.ID, s.Seconds)
		}
	}
}

func TestTheCourseTakesAboutTenMinutes(t *testing.T) {
	const wordsPerSecond = 240.0 / 60
	seconds := 0.0
	for _, s := range load(t).Steps {
		seconds += float64(countWords(screen(s)))/wordsPerSecond + s.Seconds
	}
	t.Logf("%d steps, %.1f minutes", len(load(t).Steps), seconds/60)
	if seconds < 8*60 || seconds > 11*60 {
		t.Errorf("reading and watching take %.1f minutes, want 8 to 11", seconds/60)
	}
}

func TestEveryChapterHasSomethingToDoAndToPredict(t *testing.T) {
	c := load(t)
	for i, title := range c.Chapters {
		var action, question, verdict bool
		for _, s := range c.Steps {
			if s.Chapter == i {
				action = action || s.Action != nil
				question = question || len(s.Answers) > 0
				verdict = verdict || s.Verdict != ""
			}
		}
		if !action || !question || !verdict {
			t.Errorf("%s: action %v, question %v, verdict %v; want all three", title, action,
				question, verdict)
		}
	}
}

// jargon lists patterns for Raft's technical terms, including some that the course never defines.
var jargon = []string{"consensus", "leader|leads?", "followers?", "logs?", "entry|entries", "no-op",
	`append\w*`, "saves?|saved", "majority|majorities", `(un)?commit\w*`, "appl(y|ies|ied)",
	"heartbeats?", "timeouts?|timed? out", "candidates?", `elect\w*`, "vot(e|es|ed|ing|ers?)",
	"terms?", "behind", "quorum", "nodes?", "index", `replica\w*`, "RPCs?", `partition\w*`,
	"snapshots?", "state machine", `truncat\w*`, "clusters?", "clients?"}

func TestNoTermIsUsedBeforeItsDefinition(t *testing.T) {
	c := load(t)
	for _, term := range jargon {
		use := regexp.MustCompile(`(?i)\b(` + term + `)\b`)
		definition := regexp.MustCompile(`(?i)\*(` + term + `)\*`)
		first := slices.IndexFunc(c.Steps, func(s *Step) bool {
			return use.MatchString(c.Chapters[s.Chapter] + c.Runs[s.Run].RuleOff + " " + screen(s))
		})
		if first >= 0 && !definition.MatchString(c.Steps[first].Text) {
			t.Errorf("step %s uses %q before a step defines it", c.Steps[first].ID, term)
		}
	}
}

// Labels and symbols in the cluster picture must stay hidden until a caption has explained them.
func TestTheStageShowsNothingBeforeItsDefinition(t *testing.T) {
	for name, definition := range map[string]string{"roles": "*leader*", "logs": "*entry*",
		"commit": "*committed*", "timers": "*timeout*", "terms": "*term*"} {
		for _, s := range load(t).Steps {
			if strings.Contains(s.Text, definition) {
				break
			}
			if !slices.Contains(s.Hidden, name) {
				t.Errorf("step %s shows %s before a caption defines %s", s.ID, name, definition)
			}
		}
	}
}

// TestFalseClaimsFailTheBuild falsifies one line of the real course at a time and expects an error.
func TestFalseClaimsFailTheBuild(t *testing.T) {
	const name = "chapters/2-log.txt"
	text, err := fs.ReadFile(chapterFiles, name)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ old, new, want string }{
		{"entry x = 5 on S1\n", "entry x = 5 on S1 S2\n", "it is true of [S1]"},
		{"value x = 5 on S1\n", "value x = 5 on none\n", "it is true of [S1]"},
		{"expect commit = 2 on S1", "expect commit = 2 on S3", "commit = 2 on S3: it is not so"},
		{"expect log 1@1 on all\n", "", "nothing checks the caption"},
		{"|e1@1]", "|e1@2]", "e1@2, which is in no log"},
		{"Here it is S1", "Here it is S4", "S4, which is not in the cluster"},
	} {
		edited := strings.Replace(string(text), c.old, c.new, 1)
		_, err := build(fstest.MapFS{name: {Data: []byte(edited)}})
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("with %q for %q: got %v, want %q", c.new, c.old, err, c.want)
		}
	}
}

func TestNamedThingsLightUpInTheirColours(t *testing.T) {
	c := load(t)
	s := c.Steps[slices.IndexFunc(c.Steps, func(s *Step) bool { return s.ID == "rival-entry" })]
	if want := "S5 e2@3 e2@2 tap:S5"; s.Spotlight != want {
		t.Errorf("spotlight is %q, want %q", s.Spotlight, want)
	}
	if got, want := fmt.Sprint(s.Terms), "map[S5:3 e2@3:3 t3:3 x = 5:2]"; got != want {
		t.Errorf("terms are %s, want %s", got, want)
	}
}

// Step IDs appear in shared URLs, so an ID may be added but never removed.
func TestPublishedAddressesStillNameSteps(t *testing.T) {
	ids, err := os.ReadFile("testdata/addresses.txt")
	if err != nil {
		t.Fatal(err)
	}
	published := strings.Fields(string(ids))
	for _, s := range load(t).Steps {
		if i := slices.Index(published, s.ID); i >= 0 {
			published = slices.Delete(published, i, i+1)
		} else {
			t.Errorf("add the new step %s to testdata/addresses.txt", s.ID)
		}
	}
	if len(published) > 0 {
		t.Errorf("these addresses no longer name a step: %s", published)
	}
}
