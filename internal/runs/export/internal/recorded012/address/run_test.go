// Package recorded runs again what was recorded.
package recorded

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/trace"
)

// A recorded run of 3.913 s, seed 48. Its address opens it in the page, too.
const address = "sim:?nodes=6&seed=48&store=file&machine=kv&scenario=swarm"

// TestRecordedRun runs it as far as it was recorded: the same events, and what they break.
func TestRecordedRun(t *testing.T) {
	const wantEvents, wantHash = 1697, 0xd5289dd1c1dea395
	wantBroken := []string{}
	run, err := branch.OpenIn(address, mutant.Break)
	if err != nil {
		t.Fatal(err)
	}
	var events, hash uint64
	var broken []string
	for room := make([]trace.Event, 0, 1); ; {
		got, _, err := run.Next(1<<50, room)
		if err != nil {
			t.Fatalf("behind %d events: %v", events, err)
		}
		if len(got) == 0 {
			break
		}
		if got[0].Body.Kind().InRun() {
			if events == wantEvents { // what the last one breaks has been told
				break
			}
			events++
			hash = trace.HashEvent(hash, &got[0])
		}
		if v, ok := got[0].Body.(trace.Violation); ok && !slices.Contains(broken, v.Check) {
			broken = append(broken, v.Check)
			t.Logf("%s is broken: %s", v.Check, v.Text)
		}
	}
	if events != wantEvents {
		t.Fatalf("the run ends behind %d events of %d", events, wantEvents)
	}
	if hash != wantHash {
		t.Errorf("the hash of %d events is %016x and not %016x", events, hash, uint64(wantHash))
	}
	if !slices.Equal(broken, wantBroken) {
		t.Errorf("broken are %v, and not %v", broken, wantBroken)
	}
}
