package engine

import (
	"testing"

	"github.com/raftarium/raftarium/internal/lab/step"
)

type virtualProgram struct{ step.Program }

func (virtualProgram) Info() step.Info { return step.Info{} }

func TestAReusedMessageIDIsPairedOnlyIfThatIsCertain(t *testing.T) {
	key := requestKey{"n1", "7"}
	older, newer := &arrival{envelope: &envelope{}}, &arrival{envelope: &envelope{}}
	duplicate := &arrival{envelope: older.envelope}
	for name, c := range map[string]struct {
		second, inThisStep, want *arrival
	}{
		"a duplicate":                   {duplicate, duplicate, older},
		"a request that just arrived":   {newer, newer, newer},
		"two requests that are waiting": {newer, nil, nil},
	} {
		e := &server{Session: &Session{Program: virtualProgram{}},
			unanswered: map[requestKey][]*arrival{key: {older, c.second}}, stepRequest: c.inThisStep}
		got := e.takeRequest(key)
		if certain := e.limitations.rules == ""; certain != (c.want != nil) || certain && got != c.want {
			t.Errorf("%s: got the wrong request, or the wrong limitation %q", name, e.limitations.rules)
		}
	}
}
