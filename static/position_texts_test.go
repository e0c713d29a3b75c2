package static

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/internal/learn/board/notation"
	"github.com/raftarium/raftarium/internal/learn/board/replay"
	"github.com/raftarium/raftarium/internal/testenv"
)

// TestTextsAboutPositionsAreTranslated covers the sentences that contain lists or quoted input,
// which TestEveryPhraseInTheSourceHasARow checks only in parts.
func TestTextsAboutPositionsAreTranslated(t *testing.T) {
	testenv.Slow(t)
	var texts []string
	for _, text := range []string{"1 21", "1 x", "1/S1 down", "1 2 2/1 3/1 2 2", "3/4/1 term 5",
		"1 1 2 2 2 2 4/1 1 1 3/1 1 2 2 2/1/1 1 2 2 2 2", "1 2 4 leader/1 2/1 2/1 down/1 3 down",
		"2/1 1/1 4/1 1 5/1 1 5 term 6", "11 8 7", "1 _ 1/1", "1 2 gone/1/1", "1 gone/1 gone/1",
		"1 down/1 down/-", "see Figure 8\nS1: (20,2) (21,3)\nS2: (20,2)\nS3: -", "S1: 1\nS1: 2",
		"S1: 1\nS2: 1\n\nS1: 1 2\nS2: 1" + strings.Repeat("\nretry in 5 s", 9), strings.Repeat("1 ", 5000),
		"1 2/1 2/1 3 term 3", "1 leader/1 2/1 2", "1 2/1 3/1 4", "Of 9 nodes\nS1: 1\nS2: 1\nS3: 1\nS3 is down"} {
		r, invalid := notation.Read(text)
		if invalid != nil {
			texts = append(texts, invalid.Error())
			continue
		}
		p := r.Position
		a := board.Analyse(p)
		notes := strings.Join(r.Notes, " ") // as the card shows them
		texts = append(texts, notes, a.Reason, a.Assumptions, a.SafeWhy, r.Heading(a))
		for _, other := range r.Alternatives {
			texts = append(texts, other.Label)
		}
		for _, u := range a.Unsafe {
			if texts = append(texts, u.Why, u.Commit); u.Erasure == nil {
				continue
			}
			run, err := replay.Erasure(p, a, u.Index, u.Term)
			if err != nil {
				t.Fatal(err)
			}
			for _, step := range run.Steps {
				texts = append(texts, step.Text)
			}
		}
	}
	for _, code := range languages(t) {
		got := translate(t, catalog(t), code, texts)
		for _, said := range got.Said {
			if strings.Contains(said, " and ") || strings.Contains(said, " of ") {
				t.Errorf("%s: %q is partly in English", code, said)
			}
		}
		if len(got.Missing) > 0 {
			t.Errorf("%s has no rows for %q", code, got.Missing)
		}
	}
}
