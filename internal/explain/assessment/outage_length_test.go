package assessment

import (
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestTheServersMeasurementsReplaceObservedOutages(t *testing.T) {
	const ms, s = raft.Millisecond, raft.Second
	// The observer saw no leader only between the step-down and the win.
	observed := []Period{{From: 20 * s, To: 20*s + 450}}
	measured := Failover{From: 17 * s, To: 20*s + ms, Length: Length{3000 * ms, 3400 * ms, 3200 * ms}}
	before := Failover{Previous: -60 * s, From: -58 * s, To: -55 * s}
	for name, c := range map[string]struct {
		failovers      []Failover
		count, unseen  int
		longest, since string
	}{
		"not measured": {nil, 1, 0, "at least 450", "0"},
		"measured":     {[]Failover{measured}, 1, 0, "about 3200000", "0"},
		"a transfer": {[]Failover{{From: 20 * s, To: 20*s + ms, Planned: true,
			Length: Length{AtMost: 220 * ms}}}, 0, 0, "at most 0", "0"},
		"a leader that never committed": {[]Failover{{From: 14 * s, To: 19 * s}, measured}, 1, 0, "about 3200000", "0"},
		"an earlier one":                {[]Failover{before}, 1, 1, "at least 450", "-60000000"},
		"measured and not earlier":      {[]Failover{before, measured}, 2, 0, "at least 3000000", "-60000000"},
	} {
		a := Assessment{Now: 30 * s, Outages: Outages{Periods: observed}}
		a.MeasureOutages(nil, &Record{Failovers: c.failovers})
		o := &a.Outages
		qualifier, value := o.Longest().Estimate()
		if len(o.Lengths) != c.count || o.Unseen != c.unseen ||
			qualifier+strconv.Itoa(int(value)) != c.longest || strconv.Itoa(int(o.Since)) != c.since {
			t.Errorf("%s: the outages are %+v, and the longest is %s%d", name, o, qualifier, value)
		}
	}
}

func TestRoundingKeepsABoundTrue(t *testing.T) {
	const length = 1_270_000
	for l, want := range map[Length]raft.Time{{AtLeast: length}: 1_200_000,
		{AtMost: length - 60_000}: 1_300_000, {About: length}: 1_300_000} {
		if _, got := l.Estimate(); got != want {
			t.Errorf("%+v is shown as %d, want %d", l, got, want)
		}
	}
}

func TestATransferDoesNotEraseTheOutageBeforeIt(t *testing.T) {
	const s = raft.Second
	a := Assessment{Now: 50 * s, Outages: Outages{Periods: []Period{{From: 10 * s, To: 40 * s}}}}
	a.MeasureOutages(nil, &Record{Failovers: []Failover{{From: 35 * s, To: 40 * s}, {From: 40 * s, To: 41 * s, Planned: true}}})
	if got := a.Outages.Longest(); got != (Length{AtLeast: 30 * s}) {
		t.Errorf("the longest outage is %+v", got)
	}
}

func TestAnUpperBoundSaysNothingAboutAnUnmeasuredOutage(t *testing.T) {
	a := Assessment{}
	a.MeasureOutages(nil, &Record{Failovers: []Failover{{From: -90, To: -80}, {From: -20, To: -10, Length: Length{AtMost: 10}}}})
	if a.Outages.Unseen != 1 {
		t.Errorf("the outages are %+v, want one of unknown length", a.Outages)
	}
}

func TestAnObservedOutageIsNotCountedAgain(t *testing.T) {
	const s = raft.Second
	recorded := Failover{From: 15 * s, To: 30 * s, Length: Length{AtLeast: 15 * s}}
	for _, observed := range []Period{{From: 12 * s, To: 30 * s}, {From: 15 * s, To: -1}} {
		a := Assessment{Now: 40 * s, Outages: Outages{Periods: []Period{observed}}}
		a.MeasureOutages(nil, &Record{Failovers: []Failover{recorded}})
		if len(a.Outages.Lengths) != 1 {
			t.Errorf("with the observed outage %+v, the lengths are %+v", observed, a.Outages.Lengths)
		}
	}
}
