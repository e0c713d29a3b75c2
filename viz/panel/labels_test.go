package panel

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/labels"
)

func TestARowQuotesANameThatIsARole(t *testing.T) {
	w := &writer{b: []byte("{"), own: labels.Labels{Names: []string{"leader", "(e)"}}}
	(&Row{Name: "S1", Text: "follows S2"}).writeFields(w)
	if got := string(w.b); !strings.Contains(got, `"node":"“leader”"`) {
		t.Errorf("the row is %s", got)
	}
}
