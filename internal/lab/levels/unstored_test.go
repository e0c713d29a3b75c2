package levels_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func TestAnEntryThatWasNeverStoredIsNotCalledDeleted(t *testing.T) {
	testenv.SkipIfShort(t) // runs many Rafts in QuickJS
	t.Parallel()
	_, tested := editedLab(t, "6", "if any\n      this.log.push(entry);", "if any")
	o := trySeed(t, tested, 2)
	if o.Finding == nil || o.Finding.AcknowledgedAt == 0 {
		t.Fatalf("the finding is %+v, want one that assumes that an entry was stored", o.Finding)
	}
	f, err := tested.Explain(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	const want = "acknowledged an entry, but reported a log without it"
	for _, title := range []string{f.Verdict.Title, o.Finding.WithObservedTitle().Title} {
		if !strings.HasSuffix(title, want) {
			t.Errorf("the title is %q, want it to end with %q", title, want)
		}
	}
}
