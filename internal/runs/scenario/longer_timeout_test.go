package scenario_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
)

// S6 gives up on its leader under the old timeout, and votes just after the timeout was lengthened.
// The swarm found this run with seed 12843.
func TestALongerTimeoutDoesNotReviveALostLeader(t *testing.T) {
	s, err := scenario.Parse(t.Name(), `title Test
nodes 7
seed 12843
clients 1
fsync 20ms
look 5ms
heartbeat 30ms
promptBeats on
adaptive on
shrinkAfter 5ms
jitter 20ms
run 800ms
snapshot
run 1s
set roundTrip 36ms
set electionTimeout 150ms 300ms
set elections timer
run 600ms
wipe S4
run 200ms
set electionTimeout 1280ms 2560ms
run 100ms
expect term >= 2 on S6 and holds all`)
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
}
