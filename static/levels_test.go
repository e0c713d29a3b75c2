package static

import (
	"testing"

	"github.com/raftarium/raftarium/internal/lab/levels"
)

func TestEveryLevelIsTranslated(t *testing.T) {
	known := map[string]bool{}
	for _, r := range rows(t) { // another test checks that each row has every language
		known[r.english] = true
	}
	for _, l := range append(levels.All(), levels.Final()) {
		for _, text := range append([]string{l.Title, l.Task}, l.Hints...) {
			if !known[text] {
				t.Errorf("features/languages/texts has no row for level %s:\n\ten: %s", l.ID, text)
			}
		}
	}
}
