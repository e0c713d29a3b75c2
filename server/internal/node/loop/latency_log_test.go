package loop

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
)

func TestFluctuatingLatenciesDoNotFloodTheLog(t *testing.T) {
	timeout := func(why raft.Reason, left raft.Time) func(*reporter) {
		return func(r *reporter) {
			r.observeNote(&raft.Note{Kind: raft.NoteTimeoutChanged, Why: why, Left: left})
		}
	}
	report := func(fsync, roundTrip raft.Time) func(*reporter) {
		return func(r *reporter) {
			r.reportSlowDisk(observation.SlowDisk{Took: fsync})
			r.reportSlowness(&observation.Report{
				Links: []observation.Link{{Peer: 2, RoundTrip: observation.Slow{Took: roundTrip}}}})
		}
	}
	for name, c := range map[string]struct {
		raise, recover func(*reporter)
		lastLine       string
	}{
		"election timeout": {timeout(raft.WhySlowDisk, 900*raft.Millisecond),
			timeout(raft.WhyRecovered, 150*raft.Millisecond),
			`"the election timeout has changed" node=S1 timeout=150ms `},
		"fsync": {report(900*raft.Millisecond, 0), report(0, 0), `"fsync on S1 is no longer slow"`},
		"round trip": {report(0, 900*raft.Millisecond), report(0, 0),
			`"a round trip from S1 to S2 is no longer slow"`},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, out := newTestReporter()
				wait := func(d time.Duration) {
					time.Sleep(d)
					r.observeTurn(&turnStats{began: time.Now()}, 0)
				}
				lines := func() []string { return strings.Split(strings.TrimSpace(out.String()), "\n") }
				for i := range 75 { // five minutes
					c.raise(r)
					wait(2 * time.Second)
					c.recover(r)
					if i == 0 && len(lines()) != 2 {
						t.Fatalf("the first changes were not logged immediately:\n%s", out)
					}
					wait(2 * time.Second)
				}
				c.raise(r)
				c.recover(r)
				wait(time.Minute)
				wait(time.Hour)
				got := lines()
				if len(got) != latencyLogBurst+6 {
					t.Errorf("six minutes of changes were logged in %d lines:\n%s", len(got), out)
				}
				last := got[len(got)-1]
				if !strings.Contains(last, c.lastLine) || !strings.Contains(last, "highest=900ms notShown=1") {
					t.Errorf("the last line should have the final value and a summary: %s", last)
				}
			})
		})
	}
}
