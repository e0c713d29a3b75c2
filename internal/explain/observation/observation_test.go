package observation

import (
	"reflect"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

const (
	ms = raft.Millisecond
	s  = raft.Second
)

// server drives a Group as the node loop does.
type server struct {
	Group
	now    raft.Time
	state  GroupState
	link   LinkState
	writes Latencies
	report *Report
}

func newServer() *server {
	v := &server{Process: &Process{}, link: LinkState{Peer: 2, Boot: 1}}
	v.Process.Start(0)
	v.run(5 * s)
	return v
}

// run lets the process run for a time.
func (v *server) run(span raft.Time) {
	for end := v.now + span; v.now < end; {
		v.now += TickInterval
		v.Process.Tick(v.now)
		if v.now%ReportInterval == 0 || v.now >= end {
			v.Process.SetLinks(v.now, []LinkState{v.link})
			v.report = v.Report(v.now, v.state, &v.writes)
			v.writes = Latencies{}
		}
	}
}

// fsyncs runs fsyncs of the given durations, one after the other.
func (v *server) fsyncs(durations ...raft.Time) {
	for _, took := range durations {
		v.run(took)
		v.Saved(v.now, 0, took)
	}
	v.run(TickInterval)
}

func (v *server) pings(durations ...raft.Time) {
	for _, took := range durations {
		v.run(max(took, s))
		v.Process.RoundTrip(v.now, 2, took)
	}
	v.run(TickInterval)
}

func TestAReportSurvivesItsEncoding(t *testing.T) {
	want := &Report{Settling: true, Stalls: Stalls{1, 2, 3, 4}, Fsync: Slow{5, 6, 20}, StuckFor: 7, FullFor: 8,
		Write: Slow{18, 19, 40}, LogDeleted: true,
		Writes: Writes{9, 10}, Links: []Link{{Peer: 2}, {Peer: 3, Why: "it answers: x=1 why=2", DownFor: 11,
			RoundTrip: Slow{12, 13, 30}, BytesPerSecond: 14, Restarts: 15, RestartsWithin: 16, BehindFor: 17}}}
	if got := Parse(want.Encode()); !reflect.DeepEqual(got, want) {
		t.Errorf("%q was parsed as %+v", want.Encode(), got)
	}
	// An error message cannot add a clause.
	forged := Report{Links: []Link{{Peer: 2, Why: "a; 3 why=b"}}}
	if got := Parse(forged.Encode()); len(got.Links) != 1 {
		t.Errorf("%q has the links %+v", forged.Encode(), got.Links)
	}
}

// Recordings hold reports, so this text must keep its meaning.
func TestParseReadsTheFirstFormatAndSkipsWhatItDoesNotKnow(t *testing.T) {
	got := Parse("self fsync=400000 fsyncFor=25000000 stuckFor=-1 new=3; disk2 x=1; 2; " +
		"3 downFor=7000000 why=connection refused")
	want := &Report{Fsync: Slow{400 * ms, 25 * s, 0}, Links: []Link{{Peer: 2}, {Peer: 3, DownFor: 7 * s, Why: Refused}}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}
	if got := Parse("something else"); got != nil {
		t.Errorf("a text that is no report was parsed as %+v", got)
	}
}

func TestOccasionalSlowFsyncsAreNotReported(t *testing.T) {
	v := newServer()
	for range 60 {
		v.fsyncs(150*ms, 2*ms, 2*ms, 2*ms, 2*ms)
		if v.run(s); v.report.Fsync != (Slow{}) {
			t.Fatalf("after %d s, the report has %+v", v.now/s, v.report.Fsync)
		}
	}
}

func TestOneVeryLongFsyncIsReportedUntilItIsOld(t *testing.T) {
	v := newServer()
	if v.fsyncs(2900 * ms); v.report.Fsync.Took != 2900*ms {
		t.Errorf("the report has %+v", v.report.Fsync)
	}
	if v.run(11 * s); v.report.Fsync != (Slow{}) {
		t.Errorf("an idle disk is still reported as %+v", v.report.Fsync)
	}
}

func TestALongFsyncAmongFastOnesIsUnevenAndOutliersDoNotProlongIt(t *testing.T) {
	v := newServer()
	fast := slices.Repeat([]raft.Time{ms}, 40)
	v.fsyncs(2900 * ms)
	if v.fsyncs(fast...); v.report.Fsync.Took != 2900*ms || v.report.Fsync.FastPercent != 90 {
		t.Errorf("the report has %+v", v.report.Fsync)
	}
	for range 6 {
		v.fsyncs(125 * ms)
		v.fsyncs(fast...)
	}
	if v.report.Fsync != (Slow{}) {
		t.Errorf("occasional slow fsyncs have kept the report %+v", v.report.Fsync)
	}
}

func TestAWriteThatDoesNotFinishIsReported(t *testing.T) {
	v := newServer()
	v.state.Writing = true
	for range 8 { // a long write that advances
		v.state.DiskProgress++
		if v.run(s); v.report.StuckFor != 0 {
			t.Fatal("a disk that makes progress was reported as stuck")
		}
	}
	if v.run(6 * s); v.report.StuckFor != 6*s {
		t.Errorf("the disk is stuck for %d µs", v.report.StuckFor)
	}
}

func TestPausesAreNotBlamedOnTheDiskOrALink(t *testing.T) {
	v := newServer()
	for range 30 {
		v.now += 400 * ms
		v.Saved(v.now, 0, 402*ms) // these arrive before the next tick
		v.Saved(v.now, 402*ms, 0)
		v.Process.RoundTrip(v.now, 2, 401*ms)
		v.run(100 * ms)
	}
	r := v.report
	if v.disk.verdict().Took != 0 || r.Links[0].RoundTrip != (Slow{}) {
		t.Errorf("the report blames the disk or the link: %s", r.Encode())
	}
	if r.Stalls.Count != 20 || r.Stalls.Total < 7*s || r.Stalls.Total > 8*s || r.Stalls.Window != 10*s ||
		r.Stalls.For != 14*s {
		t.Errorf("the stalls are %+v", r.Stalls)
	}
	if v.run(11 * s); v.report.Stalls != (Stalls{}) {
		t.Errorf("old stalls are reported: %+v", v.report.Stalls)
	}
}

func TestShortStallsAreNotReportedAndALongOneUnsettles(t *testing.T) {
	v := newServer()
	for range 30 {
		v.now += 75 * ms
		if v.run(s); v.report.Stalls.Count > 0 || v.report.Settling {
			t.Fatalf("the report is %s", v.report.Encode())
		}
	}
	v.run(11 * s)
	v.state.Writing = true
	v.run(s)
	v.now += 20 * s
	v.run(TickInterval)
	if r := v.report; !r.Settling || r.Stalls.Total != 20*s || r.Stalls.Window != 20*s || r.StuckFor != 0 {
		t.Errorf("after a pause of 20 s, the report is %s", r.Encode())
	}
	if v.run(3 * s); v.report.Settling {
		t.Error("the server has not settled")
	}
}

func TestAPeerThatResumesIsNotASlowLink(t *testing.T) {
	v := newServer()
	v.run(4 * s)
	for _, took := range []raft.Time{4 * s, 3 * s, 2 * s, s} {
		v.Process.RoundTrip(v.now, 2, took)
	}
	if v.pings(ms); v.report.Links[0].RoundTrip != (Slow{}) {
		t.Errorf("the report is %s", v.report.Encode())
	}
	v.pings(ms, ms, ms, ms, ms, ms)
	if v.pings(160*ms, 160*ms, 160*ms); v.report.Links[0].RoundTrip.Took != 160*ms {
		t.Errorf("a slow link is reported as %s", v.report.Encode())
	}
}

func TestFastPingsAmongSlowOnesAreReportedButARecoveryIsNot(t *testing.T) {
	v := newServer()
	if v.pings(250*ms, ms, 250*ms, ms, 250*ms); v.report.Links[0].RoundTrip.FastPercent != 40 {
		t.Errorf("a lossy link is reported as %s", v.report.Encode())
	}
	v = newServer()
	if v.pings(250*ms, 250*ms, 250*ms, ms, ms); v.report.Links[0].RoundTrip.FastPercent != 0 {
		t.Errorf("a link that recovers is reported as %s", v.report.Encode())
	}
}

func TestALinkIsDownSinceThePeerFellSilent(t *testing.T) {
	v := newServer()
	v.link.Why, v.link.SilentBefore = NoAnswer, 3*s
	if v.run(750 * ms); v.report.Links[0].Why != "" {
		t.Error("a short failure was reported")
	}
	if !v.report.Links[0].Unconfirmed {
		t.Error("a link that is down counts as confirmed")
	}
	want := Link{Peer: 2, Why: NoAnswer, DownFor: 5 * s, Unconfirmed: true}
	if v.run(2 * s); v.report.Links[0] != want {
		t.Errorf("the link is %+v", v.report.Links[0])
	}
}

func TestRestartsAreCountedTogetherAndThenForgotten(t *testing.T) {
	v := newServer()
	restart := func(boot uint32, downtime raft.Time) {
		v.link.Boot, v.link.Why = 0, Refused
		v.run(downtime)
		v.link.Boot, v.link.Why = boot, ""
		v.run(s)
	}
	restart(2, s)
	restart(3, s)
	restart(4, 20*s)
	if l := v.report.Links[0]; l.Restarts != 3 || l.RestartsWithin != 26*s {
		t.Errorf("the link is %+v", l)
	}
	if v.run(10 * s); v.report.Links[0].Restarts != 0 {
		t.Errorf("a peer that stays up is reported as %+v", v.report.Links[0])
	}
	v.run(60 * s)
	if restart(5, s); v.report.Links[0].Restarts != 1 {
		t.Errorf("a later restart is reported as %+v", v.report.Links[0])
	}
}

func TestALeaderReportsSteadyWritesButNotAFew(t *testing.T) {
	v := newServer()
	v.state.LeaderTerm = 2
	for range 7 {
		v.writes.Add(3 * ms)
		if v.run(s); v.report.Writes != (Writes{}) {
			t.Fatalf("one write a second is reported as %+v", v.report.Writes)
		}
	}
	for i := range 7 * 40 {
		if v.writes.Add(3 * ms); i%50 == 0 {
			v.writes.Add(150 * ms)
		}
		v.run(TickInterval)
	}
	if w := v.report.Writes; w.PerSecond < 37 || w.PerSecond > 44 || w.Within != 200*ms {
		t.Errorf("the writes are %+v", w)
	}
	if v.run(5 * s); v.report.Writes != (Writes{}) {
		t.Errorf("an idle leader reports %+v", v.report.Writes)
	}
}

func TestTheTimeInWhichAGroupWasQuiescentDoesNotLowerItsRate(t *testing.T) {
	v := newServer()
	v.state.LeaderTerm = 2
	v.run(s)
	for range 3600 * s / TickInterval { // no reports
		v.now += TickInterval
		v.Process.Tick(v.now)
	}
	for range 3*40 + 20 {
		v.writes.Add(3 * ms)
		v.run(TickInterval)
	}
	if w := v.report.Writes; w.PerSecond < 37 || w.PerSecond > 44 {
		t.Errorf("the writes are %+v", w)
	}
}

func TestAFollowerIsBehindOnlyIfItLacksOldEntries(t *testing.T) {
	v := newServer()
	v.state.LeaderTerm = 2
	commit := func(seconds int, lag raft.Index) {
		for range 4 * seconds {
			v.state.Commit += 25
			v.state.Followers = []Follower{{2, v.state.Commit - min(lag, v.state.Commit)}}
			v.run(ReportInterval)
		}
	}
	if commit(10, 150); v.report.Links[0].BehindFor != 0 {
		t.Errorf("a lag of 1.5 s is reported: %s", v.report.Encode())
	}
	if commit(5, 400); v.report.Links[0].BehindFor < 5*s {
		t.Errorf("a lag of 4 s is not reported: %s", v.report.Encode())
	}
	if commit(1, 0); v.report.Links[0].BehindFor != 0 {
		t.Errorf("a follower that has caught up is reported: %s", v.report.Encode())
	}
}
