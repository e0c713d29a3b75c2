package observation

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/raft"
)

// newLeader returns the leader of three voters, with nothing to commit.
func newLeader() *server {
	v := newServer()
	v.state = GroupState{LeaderTerm: 2, Commit: 10, HasLog: true, Voters: 3}
	v.run(s)
	return v
}

func TestAnIdleLeaderIsNotBlocked(t *testing.T) {
	v := newLeader()
	if v.run(60 * s); v.report.NoCommit != (NoCommit{}) || len(v.Blockages(v.now)) > 0 {
		t.Errorf("the report is %s", v.report.Encode())
	}
}

func TestABusyLeaderThatCommitsIsNotBlocked(t *testing.T) {
	v := newLeader()
	v.state.Pending = true
	for range 20 {
		v.state.Commit++
		if v.run(1500 * ms); v.report.NoCommit != (NoCommit{}) || len(v.Blockages(v.now)) > 0 {
			t.Fatalf("the report is %s", v.report.Encode())
		}
	}
}

func TestAWriteThatWaitsBlocksUntilTheNextCommit(t *testing.T) {
	v := newLeader()
	v.state.Pending = true
	if v.run(2750 * ms); v.report.NoCommit.For != 0 {
		t.Errorf("after less than 3 s, the report is %s", v.report.Encode())
	}

	want := NoCommit{For: 10 * s, Commit: 10, AsLeader: true, PendingFor: 10 * s}
	if v.run(7500 * ms); v.report.NoCommit != want {
		t.Errorf("got %+v, want %+v", v.report.NoCommit, want)
	}

	v.state.Commit, v.state.Pending = 11, false
	v.run(ReportInterval)
	ended := v.Blockages(v.now)
	if v.report.NoCommit.For != 0 || len(ended) != 1 || ended[0].Open || ended[0].Length != 10*s {
		t.Errorf("after a commit, the report is %s, and the blockages are %+v", v.report.Encode(), ended)
	}
}

func TestRefusedWritesBlockOnlyWhileTheyKeepComing(t *testing.T) {
	v := newLeader()
	for range 5 {
		v.state.Refused = true
		v.run(ReportInterval)
		v.state.Refused = false
		v.run(s)
	}
	if got := v.report.NoCommit; got.For < 5*s || got.PendingFor != 0 {
		t.Errorf("while writes are refused, the report has %+v", got)
	}
	if v.run(refusalMemory); v.report.NoCommit.For != 0 {
		t.Errorf("long after the last one, the report is %s", v.report.Encode())
	}
}

func TestAServerThatWaitsForItsFirstLeaderIsNotBlocked(t *testing.T) {
	v := newServer()
	v.state = GroupState{Leaderless: true, Voters: 3}
	if v.run(30 * s); len(v.Blockages(v.now)) > 0 {
		t.Errorf("the blockages are %+v", v.Blockages(v.now))
	}
}

func TestFailedRequestsAreReportedIfTheyPersist(t *testing.T) {
	for name, test := range map[string]struct {
		sample  Requests
		span    raft.Time
		percent int64
	}{
		"a tenth fail":                 {Requests{All: 10, Failed: 1, Why: "no leader; try again"}, 10 * s, 10},
		"a hundredth fail":             {Requests{All: 100, Failed: 1}, 10 * s, 0},
		"all fail during one failover": {Requests{All: 100, Failed: 100}, 750 * ms, 0},
	} {
		v := newLeader()
		v.state.Writes = test.sample
		v.run(test.span)

		var got Problem
		if len(v.report.Problems) > 0 {
			got = v.report.Problems[0]
		}
		hasCause := got.Kind == condition.WritesFail && got.Why == "no leader"
		if got.Percent != test.percent || hasCause != (test.percent > 0) {
			t.Errorf("%s: the report is %s", name, v.report.Encode())
		}

		v.state.Writes = Requests{All: 1}
		if v.run(failureWindow); len(v.report.Problems) > 0 {
			t.Errorf("%s: afterwards, the report is %s", name, v.report.Encode())
		}
	}
}

func TestAProblemEndsReadinessAtOnceAndIsReportedIfItLasts(t *testing.T) {
	v := newLeader()
	v.state.Problems = []Problem{{Kind: condition.NotReady, Why: "its certificate has expired"}}
	if v.run(s); v.report.Ready || len(v.report.Problems) > 0 {
		t.Errorf("after a second, the report is %s", v.report.Encode())
	}
	if v.run(2 * s); len(v.report.Problems) != 1 {
		t.Errorf("after three seconds, the report is %s", v.report.Encode())
	}
}

func TestAServerThatWaitsForItsDiskIsNotReady(t *testing.T) {
	v := newLeader()
	v.state.Writing = true
	if v.run(s); !v.report.Ready {
		t.Errorf("after a second, the report is %s", v.report.Encode())
	}
	if v.run(2 * s); v.report.Ready || v.report.StuckFor != 0 {
		t.Errorf("after three seconds, the report is %s", v.report.Encode())
	}
}

func TestALongDistanceIsHarmlessUnlessItGrowsOrThreatensTheTimeouts(t *testing.T) {
	for name, test := range map[string]struct {
		usual, later raft.Time
		isHarmless   bool
	}{
		"steady":           {140 * ms, 140 * ms, true},
		"with jitter":      {80 * ms, 130 * ms, true},
		"it was short":     {ms, 140 * ms, false},
		"it has tripled":   {140 * ms, 420 * ms, false},
		"beyond the limit": {600 * ms, 600 * ms, false},
	} {
		v := newServer()
		v.Process.MaxRoundTrip = 500 * ms
		for range 20 {
			v.pings(test.usual)
		}
		for range 10 {
			v.pings(test.later)
		}
		if link := v.report.Links[0]; link.RoundTrip.Took == 0 || link.Harmless != test.isHarmless {
			t.Errorf("%s: the link is %+v", name, link)
		}
	}
}

func TestACleanRestartIsNotCountedAsACrash(t *testing.T) {
	v := newServer()
	v.link = LinkState{Peer: 2, Why: Refused, StoppedBoot: 1}
	if v.run(ReportInterval); v.report.Links[0].StoppedBoot != 1 {
		t.Errorf("after the shutdown, the report is %s", v.report.Encode())
	}

	v.link = LinkState{Peer: 2, Boot: 2}
	if v.run(s); v.report.Links[0] != (Link{Peer: 2}) {
		t.Errorf("after the restart, the report is %s", v.report.Encode())
	}
}

func TestAMinorStallDoesNotMakeAPauseASeries(t *testing.T) {
	v := newServer()
	for _, pause := range []raft.Time{100 * ms, 12 * s} {
		v.now += pause
		v.run(s)
	}
	if v.report.Stalls.Count != 1 {
		t.Errorf("the stalls are %+v", v.report.Stalls)
	}
}

func TestTwoProcessesWithOneIDAreNoRestarts(t *testing.T) {
	v := newServer()
	for i := range uint32(20) {
		v.link.Boot = 1 + i%2
		v.run(ReportInterval)
	}
	if v.report.Links[0].Restarts != 0 {
		t.Errorf("the report is %s", v.report.Encode())
	}
}

func TestTheFirstGroupReportsTheFailuresOfAnother(t *testing.T) {
	v := newLeader()
	v.state.Writes = Requests{All: 3}
	orders, healthy := Group{Process: v.Process, Additional: true}, Group{Process: v.Process, Additional: true}
	for range 20 {
		orders.Report(v.now, GroupState{Writes: Requests{All: 1, Failed: 1, Why: "no leader"}}, &v.writes)
		healthy.Report(v.now, GroupState{Writes: Requests{All: 1000}}, &v.writes)
		v.run(ReportInterval)
	}

	p := v.report.Problems
	if len(p) != 1 || p[0].Percent != 25 || p[0].Why != "no leader" || v.report.NoCommit.For != 0 {
		t.Errorf("the report is %s", v.report.Encode())
	}
}
