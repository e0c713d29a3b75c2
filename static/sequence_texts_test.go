package static

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

// diagramTexts holds one example of each text of sequence diagrams, by the text without its numbers.
type diagramTexts map[string]string

var digits = regexp.MustCompile(`\d+`)

func (texts diagramTexts) add(text string) string {
	texts[digits.ReplaceAllString(text, "0")] = text
	return verbatim.Strip(text)
}

// addRun plays a run, and adds what the page shows, exports and reads aloud of it, at both levels.
func (texts diagramTexts) addRun(t *testing.T, source trace.Source, isOver func(raft.Time) bool) {
	t.Helper()
	header := source.Header()
	recorder := sequence.NewRecorder(&header, nil, 0)
	for until := raft.Time(0); !isOver(until); until += raft.Second {
		events, _, err := source.Next(until, nil)
		if err != nil {
			t.Fatal(err)
		}
		for i := range events {
			recorder.Observe(&events[i])
		}
	}
	for _, isSummary := range []bool{true, false} {
		d := recorder.Diagram(sequence.Options{MaxEvents: 1000, Summary: isSummary})
		sequencesvg.Draw(d, sequencesvg.View{Width: 360, Translate: texts.add}).Document()
		sequencesvg.Draw(d, sequencesvg.View{Width: 1550, Translate: texts.add, Now: &trace.State{}})
		for row := range d.Rows {
			for _, phrase := range d.Describe(row) {
				texts.add(phrase)
			}
		}
	}
}

// TestSequenceDiagramsAreTranslated prints the translations with -v. The phrases that these runs do
// not show are covered by TestEveryPhraseInTheSourceHasARow.
func TestSequenceDiagramsAreTranslated(t *testing.T) {
	testenv.Slow(t)
	verbatim.SetEnabled(true)
	defer verbatim.SetEnabled(false)
	lessons, err := scenario.All()
	if err != nil {
		t.Fatal(err)
	}
	texts := diagramTexts{}
	for _, lesson := range testenv.Sample(lessons, 3) {
		p, err := lesson.Play()
		if err != nil {
			t.Fatal(err)
		}
		texts.addRun(t, p, func(raft.Time) bool { return p.Over() })
	}
	const length = 5 * raft.Second
	for seed := range uint64(testenv.Size(100, 5)) {
		c, err := sim.New(sim.Swarm(seed, length))
		if err != nil {
			t.Fatal(err)
		}
		texts.addRun(t, c, func(at raft.Time) bool { return at > length })
	}
	english := slices.Sorted(maps.Values(texts))
	// The names of RPCs and the variables of Figure 2 stay as they are.
	name := regexp.MustCompile(`\b[A-Za-z][a-z]+[A-Z]\w+`)
	for code, translations := range checkTranslated(t, "sequence.txt", english) {
		for i, said := range translations {
			if testing.Verbose() {
				t.Logf("%s: %s → %s", code, english[i], said)
			}
			for _, want := range name.FindAllString(english[i], -1) {
				if !strings.Contains(said, want) {
					t.Errorf("%q has lost %s in %s: %q", english[i], want, code, said)
				}
			}
		}
	}
}
