package status

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
)

func TestBackgroundRequestsDoNotChangeTheQuestion(t *testing.T) {
	a := &assessment.Assessment{Service: assessment.NoLeader, Others: []assessment.Request{
		{Op: "put", Outcome: assessment.Waiting}, {Op: "get", Outcome: assessment.Waiting}}}
	if got, want := Questions(a, false), []string{AskLeader}; !slices.Equal(got, want) {
		t.Errorf("without a request of the visitor: got %q, want %q", got, want)
	}
	a.Requests = []assessment.Request{{Op: "put", Outcome: assessment.Waiting, Own: true}}
	if got, want := Questions(a, false), []string{AskLeader, AskCommit}; !slices.Equal(got, want) {
		t.Errorf("with the visitor's write: got %q, want %q", got, want)
	}
}

func TestAHeadlineKeepsAllBlamedFaultsOrNone(t *testing.T) {
	// Each letter is a fact, and B is a blamed one.
	for facts, want := range map[string]string{"aBB": "aBB", "aBBc": "aBB", "aBBB": "aBBB",
		"aBBBc": "aBBB", "aBBBBc": "ac", "abcB": "abc", "abBBBcd": "abc"} {
		var b builder
		for _, letter := range facts {
			b.Facts = append(b.Facts, Statement{Text: string(letter), Blamed: letter == 'B'})
		}
		b.shorten()
		got := ""
		for _, s := range b.Facts {
			got += s.Text
		}
		if got != want {
			t.Errorf("%s is shortened to %s, want %s", facts, got, want)
		}
	}
}
