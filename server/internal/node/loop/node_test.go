package loop

import (
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// A stopped or quiescent node has a deadline too distant for a time.Duration. If the conversion
// overflowed, the loop would spin instead of sleeping.
func TestANodeWithoutADeadlineSleeps(t *testing.T) {
	s := newStill(t)
	s.host.SaveFailed(s.now, s.lastWrite, "injected error")
	s.turn(nil)
	if st := s.Status(); !st.Stopped {
		t.Fatalf("the node has not stopped: %+v", st)
	}
	s.read = func() raft.Time { return raft.Time(time.Now().UnixMicro()) }
	if got := s.sleepTime(); got < time.Minute {
		t.Errorf("the loop sleeps for %v, want at least a minute", got)
	}
}
