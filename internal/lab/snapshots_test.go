package lab

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/reference"
	"github.com/raftarium/raftarium/internal/lab/step"
)

// reapplyAfterRestore makes a server apply the last entry of its saved snapshot when it restarts.
func reapplyAfterRestore(r *step.Result) {
	for _, m := range r.Messages {
		var report struct{ Body step.CourseBody }
		if bytes.Contains(m, []byte(step.CourseRestored)) && json.Unmarshal(m, &report) == nil {
			again, _ := json.Marshal(map[string]any{"dest": step.Service,
				"body": step.CourseBody{Type: step.CourseApplied, Index: report.Body.Holds}})
			r.Messages = append(r.Messages, again)
		}
	}
}

func TestApplyingARestoredEntryFailsIfTheTesterReadsSnapshots(t *testing.T) {
	program := edited{reference.InProcess(reference.Variant{NoNoop: true}, step.Course), reapplyAfterRestore}
	l, err := New(t.Context(), withTester{program, step.Tester{ReadsSnapshots: true}}, Options{})
	if err != nil {
		t.Fatal(err)
	}
	failed, _ := search(t, l, 30)
	if failed == nil || !strings.HasSuffix(failed.Finding.Title, "which its snapshot already covers") {
		t.Errorf("got %+v", failed)
	}
}
