package observation

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/raft"
)

// expectFsync fails the test unless the log and the metrics would show the given time for an fsync.
func (v *server) expectFsync(t *testing.T, when string, want raft.Time) {
	t.Helper()
	if got := v.disk.verdict(); got != (SlowDisk{Took: want}) {
		t.Errorf("%s, the disk is %+v; want an fsync of %d µs", when, got, want)
	}
}

func TestTwoSlowFsyncsInARowAreReportedHoweverFarApart(t *testing.T) {
	for _, pause := range []raft.Time{0, 12 * s, 29 * s, 300 * s} {
		v := newServer()
		v.fsyncs(600 * ms)
		v.expectFsync(t, "after one slow fsync", 0)

		v.run(pause + 600*ms)
		if !v.Saved(v.now, 0, 600*ms) {
			t.Errorf("a second slow fsync after %d s has not made the disk slow", pause/s)
		}
		v.run(TickInterval)
		v.expectFsync(t, "after two slow fsyncs", 600*ms)
	}
}

func TestSlowFsyncsWithFastOnesBetweenAreReportedFromTheThird(t *testing.T) {
	v := newServer()
	v.fsyncs(400*ms, 2*ms, 400*ms, 2*ms)
	v.expectFsync(t, "after two slow fsyncs", 0)

	v.fsyncs(400 * ms)
	if want := (Slow{400 * ms, s, 40}); v.report.Fsync != want {
		t.Errorf("the report has %+v, want %+v", v.report.Fsync, want)
	}
}

func TestASlowDiskStaysReportedForHalfAMinuteWithoutWrites(t *testing.T) {
	v := newServer()
	v.fsyncs(600*ms, 600*ms)
	for range 3 {
		v.run(31 * s)
		v.expectFsync(t, "31 s after a slow fsync", 600*ms)
		if v.report.Fsync != (Slow{}) {
			t.Errorf("the web UI is told %q without recent evidence", v.report.Encode())
		}
		v.fsyncs(600 * ms)
	}
	if v.report.Fsync.For != 96*s {
		t.Errorf("the disk has been slow for %d s, want 96", v.report.Fsync.For/s)
	}

	v.run(33 * s)
	v.expectFsync(t, "33 s after the last fsync", 0)
}

func TestADormantGroupKeepsItsSlowDiskUntilAnotherGroupFindsItFast(t *testing.T) {
	v := newServer()
	v.fsyncs(600*ms, 600*ms)
	v.state.Dormant = true
	v.run(100 * s)
	v.expectFsync(t, "after 100 s", 600*ms)

	other := Group{Process: v.Process}
	other.Saved(v.now, 0, ms)
	other.Saved(v.now, 0, ms)
	v.run(33 * s)
	v.expectFsync(t, "after fast writes of another group", 0)
}

func TestItTakesTwoFastFsyncsInARowToEndTheReport(t *testing.T) {
	v := newServer()
	v.fsyncs(600*ms, 600*ms, 2*ms)
	v.run(20 * s)
	v.expectFsync(t, "after one fast fsync", 600*ms)
	if v.report.Fsync != (Slow{}) {
		t.Errorf("the web UI is told %q, although the only recent fsync was fast", v.report.Encode())
	}

	v.fsyncs(600*ms, 2*ms, 2*ms)
	v.run(4 * s)
	v.expectFsync(t, "4 s after the last slow fsync", 600*ms)
	v.run(s)
	v.expectFsync(t, "5 s after the last slow fsync", 0)
}

func TestADiskJustBelowTheThresholdStaysReportedWithItsCurrentTime(t *testing.T) {
	v := newServer()
	medium := slices.Repeat([]raft.Time{75 * ms}, 200)
	v.fsyncs(medium...)
	v.expectFsync(t, "before any slow fsync", 0)

	v.fsyncs(125*ms, 125*ms)
	v.fsyncs(medium...)
	if took := v.report.Fsync.Took; took < 75*ms || took > 83*ms {
		t.Errorf("fsyncs of 75 ms are reported as %q", v.report.Encode())
	}
}

func TestASlowDiskThatGetsStuckIsStillSlow(t *testing.T) {
	v := newServer()
	v.fsyncs(600*ms, 600*ms)
	v.state.Writing = true
	v.run(60 * s)

	v.expectFsync(t, "while a write is pending", 600*ms)
	findings := v.Findings(v.now, v.report)
	if len(findings) != 1 || findings[0].Kind != condition.DiskStuck {
		t.Errorf("the findings are %+v, want only a stuck disk", findings)
	}
}

func TestTimeOutsideFsyncIsReportedButNotCalledAnFsync(t *testing.T) {
	for _, c := range []struct{ work, fsync, wantWrite, wantFsync raft.Time }{
		{work: 600 * ms, wantWrite: 600 * ms},
		{work: 75 * ms, fsync: 75 * ms, wantWrite: 150 * ms},
		{work: 25 * ms, fsync: 575 * ms, wantFsync: 600 * ms},
	} {
		v := newServer()
		for range 2 {
			v.run(c.work + c.fsync)
			v.Saved(v.now, c.work, c.fsync)
		}
		v.run(TickInterval)

		if v.report.Write.Took != c.wantWrite || v.report.Fsync.Took != c.wantFsync {
			t.Errorf("%+v: the report is %q", c, v.report.Encode())
		}
		findings := v.Findings(v.now, v.report)
		if len(findings) != 1 || (findings[0].Kind == condition.DiskWritesSlow) != (c.wantWrite > 0) {
			t.Errorf("%+v: the findings are %+v", c, findings)
		}
	}
}
