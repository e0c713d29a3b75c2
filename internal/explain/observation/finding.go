package observation

import (
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/raft"
)

// Finding is one problem in a Report, with the exact times that the report rounds or omits.
type Finding struct {
	Kind condition.Kind
	Peer raft.NodeID
	// Age is the time since the first sample, and Length the time from the first to the last.
	Age, Length raft.Time
	// Took is the total of the stalls, or the mean of the slow writes or round trips.
	Took  raft.Time
	Count int64  // of the stalls
	Why   string // see Link.Why and Problem.Why
}

// Findings returns the problems in the report that Report has just returned.
func (g *Group) Findings(now raft.Time, r *Report) (findings []Finding) {
	add := func(reported bool, from, to raft.Time, f Finding) {
		if reported {
			f.Age, f.Length = now-from, to-from
			findings = append(findings, f)
		}
	}
	stalls := g.Process.stalls.series.significant()
	add(r.Stalls.Count > 0, stalls.from, stalls.to,
		Finding{Kind: condition.DidNotRun, Took: stalls.total, Count: stalls.count})
	add(r.StuckFor > 0, g.writingSince, now, Finding{Kind: condition.DiskStuck})
	add(r.FullFor > 0, g.fullSince, now, Finding{Kind: condition.DiskFull})

	slowDisk := Finding{Kind: condition.DiskSlow, Took: g.disk.run.mean()}
	if r.Write.Took > 0 {
		slowDisk.Kind = condition.DiskWritesSlow
	}
	add(r.slowDisk() > 0, g.disk.run.since, g.disk.run.lastSlow, slowDisk)

	for _, p := range g.reported {
		add(p.Kind.Info().Row.Stored != "", p.since, p.last, Finding{Kind: p.Kind, Why: p.Why})
	}

	for i, l := range g.Process.links {
		reported, excess := &r.Links[i], &l.distance.excess
		down := Finding{Kind: condition.LinkDown, Peer: l.Peer, Why: l.Why}
		if l.hasShutDown() {
			down.Why = HasShutDown
		}
		add(reported.Why != "", l.downSince, now, down)
		add(reported.RoundTrip.Took > 0 && !reported.Harmless, excess.since, excess.lastSlow,
			Finding{Kind: condition.LinkSlow, Peer: l.Peer, Took: excess.mean()})
		add(reported.BehindFor > 0, g.leadership.behindSince[l.Peer], now,
			Finding{Kind: condition.Behind, Peer: l.Peer})
	}
	return findings
}

// stallSeries sums up all stalls of one report, including those that have left its window.
type stallSeries struct {
	stall   // from the start of the first to the end of the last
	longest stall
	total   raft.Time
	count   int64
}

func (s *stallSeries) add(one stall) {
	if s.count == 0 {
		s.from = one.from
	}
	if one.length() > s.longest.length() {
		s.longest = one
	}
	s.to = one.to
	s.total += one.length()
	s.count++
}

// significant returns the series, or only its longest stall if the others add at most a tenth.
func (s *stallSeries) significant() stallSeries {
	if longest := s.longest.length(); s.total-longest <= longest/10 {
		return stallSeries{stall: s.longest, total: longest, count: 1}
	}
	return *s
}
