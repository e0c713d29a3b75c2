package static

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// trickyData looks like English, like punctuation that the matcher splits at, or like a mark.
var trickyData = []string{"yes", "leader", "no leader", "1.5 s", "x", "a: b; c. Down", "是 否",
	"{1} $&", "a  b", "prints: no", "\ufdd1yes\ufdd0", "\ufdd0no\ufdd1\ufdd2", "\ue000"}

// requestSentences returns the events and explanations of requests whose key and value are data.
func requestSentences(data string) (texts []string) {
	for _, op := range []string{"put", "get", "delete", "cas"} {
		state, id := &trace.State{}, trace.EventID{Node: raft.FirstOutsider, N: 1}
		for _, ev := range []trace.Event{
			{ID: trace.EventID{Node: 1, N: 1}, Body: trace.Started{}},
			{ID: id, Body: trace.Invoked{Client: 1, Node: 1, Op: op, Key: data, Value: data}},
			{ID: trace.EventID{Node: 1, N: 2},
				Body: trace.Requested{Request: id, Op: op, Key: data, Value: data}},
			{Body: trace.Returned{Client: 1, Request: id, Outcome: raft.OutcomeOK, Value: data}},
		} {
			text, _ := eventtext.Sentence(&ev, state, eventtext.Voice{})
			world.Apply(state, &trace.Bodies{}, &ev)
			texts = append(texts, text)
			for _, question := range []string{worldtest.AskCommit, worldtest.AskRead} {
				title, facts := worldtest.Explain(state, question, 0)
				texts = append(texts, title)
				for _, f := range facts {
					texts = append(texts, f.Text)
				}
			}
		}
	}
	return texts
}

// A sentence must be translated in the same way whatever its data is, and contain the data as it is.
func TestDataIsNeverTranslated(t *testing.T) {
	testenv.Slow(t)
	const neutral = "Q7"
	texts := requestSentences(neutral)
	count := len(texts)
	verbatim.SetEnabled(true)
	defer verbatim.SetEnabled(false)
	for _, data := range trickyData {
		texts = append(texts, requestSentences(data)...)
	}
	for _, code := range languages(t) {
		out := translate(t, catalog(t), code, texts)
		for i, got := range out.Said[count:] {
			if want := strings.ReplaceAll(out.Said[i%count], neutral, trickyData[i/count]); got != want {
				t.Errorf("%s: got %q, want %q", code, got, want)
			}
		}
		if len(out.Missing) > 0 {
			t.Errorf("%s has no rows for %q", code, out.Missing)
		}
	}
}

func TestExportedSentencesHaveNoMarks(t *testing.T) {
	texts := requestSentences("yes")
	if !slices.Contains(texts, "receives the request: yes = yes") ||
		strings.ContainsAny(strings.Join(texts, ""), "\ufdd0\ufdd1") {
		t.Errorf("got %+q", texts)
	}
}
