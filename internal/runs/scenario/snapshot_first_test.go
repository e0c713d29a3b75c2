package scenario_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
)

// The new learner S3 acknowledges a snapshot before any of its replies to an append reaches the
// leader. The leader then resets the match index, although S3 has neither restarted nor lost an
// entry. The swarm found this run with seed 47625.
func TestANewMemberMayAcknowledgeASnapshotFirst(t *testing.T) {
	s, err := scenario.Parse(t.Name(), `title Test
nodes 1
seed 47625
clients 1
think 500ms
unsure on
adaptive on
timeoutFactor 2
run 10ms
kill S1
run 90ms
restart S1
run 70ms
set electionTimeout 640ms 1280ms
run 20ms
change learn S2
run 10ms
change learn S3
run 1230ms
set loss 30%
run 180ms
snapshot
run 750ms
run 5ms
expect holds all`)
	if err != nil {
		t.Fatal(err)
	}
	result, err := s.Run()
	if err != nil {
		t.Fatal(err)
	}
	if err := result.Err(); err != nil {
		t.Error(err)
	}
	const want = "learns that S3 has started with no data or with old data"
	if text := result.Text(); !strings.Contains(text, want) {
		t.Errorf("the run does not say %q:\n%s", want, text)
	}
}
