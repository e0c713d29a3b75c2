package answers

import (
	"testing"

	"github.com/raftarium/raftarium/internal/learn/script"
	"github.com/raftarium/raftarium/internal/testenv"
)

// "Edit this run" must open the answer's own run, with a tick at every expectation.
func TestEveryRunOpensInTheEditor(t *testing.T) {
	testenv.Slow(t)
	for _, a := range Loaded(t).Answers {
		for _, run := range a.Runs {
			if r := script.Run([]byte(run.Script)); len(r.Problems) > 0 || r.Lesson.URI != run.URI {
				t.Errorf("%s: the editor has another run, with the problems %v", a.Name, r.Problems)
			}
		}
	}
}
