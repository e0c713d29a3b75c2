package report

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/verdict"
)

func TestALongLogIsWrappedBetweenItsEntries(t *testing.T) {
	row := verdict.Row{Label: "Its log was"}
	for _, index := range []int{1, 99, 100, 101, 102} {
		row.Entries = append(row.Entries, verdict.Entry{Index: index, Term: 1001, Command: "a"})
	}
	var got strings.Builder
	writeRow(&got, row, len(row.Label), false)
	const want = "" +
		"  Its log was  [1: a, term 1001] … [99: a, term 1001] [100: a, term 1001] [101: a, term 1001]\n" +
		"               [102: a, term 1001]\n"
	if got.String() != want {
		t.Errorf("got\n%swant\n%s", &got, want)
	}
}
