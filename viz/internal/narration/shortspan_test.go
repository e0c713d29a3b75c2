package narration

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestAShortSpanKeepsEveryDigitThatDiffers(t *testing.T) {
	var w Words
	for want, span := range map[string][2]raft.Index{
		"9999999":            {9_999_999, 9_999_999},
		"…027":               {32_196_098_537_027, 32_196_098_537_027},
		"…010–025":           {32_196_098_537_010, 32_196_098_537_025},
		"…099990–100025":     {32_196_098_099_990, 32_196_098_100_025},
		"1–32196098537009":   {1, 32_196_098_537_009},
		"99999999–100000000": {99_999_999, 100_000_000},
	} {
		if got := w.ShortSpan(span[0], span[1]); got != want {
			t.Errorf("%v is written as %q, want %q", span, got, want)
		}
	}
}
