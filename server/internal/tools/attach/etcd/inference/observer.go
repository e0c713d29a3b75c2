package inference

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// minRounds is the number of rounds that most conditions need. The members are not scraped at
// exactly the same time, so a single round can show a message as sent but not received.
const minRounds = 2

// Observer keeps the evidence of one cluster between rounds. Its memory depends only on the number
// of members. The zero value is ready to use.
type Observer struct {
	// KnowsFaults is set if the caller runs the members or proxies their traffic. It then knows
	// which processes and links have failed, so only disks and maintenance are checked.
	KnowsFaults bool

	now, previous raft.Time // the times of this round and the one before
	members       []*member
}

// Result is what has been inferred about one member in one round.
type Result struct {
	Node   raft.NodeID
	Report observation.Report
	// Findings has the current conditions that the event history records.
	Findings []observation.Finding
	// Finished has the operations that began and ended between two scrapes.
	Finished []observation.Finding

	// RestartedAt is set in the round in which a new process is first seen.
	RestartedAt raft.Time
	// Successor is set once after the member has handed over leadership on request. That member
	// was first seen to lead at SucceededAt.
	Successor   raft.NodeID
	SucceededAt raft.Time
}

// member holds the evidence about one member.
type member struct {
	Sample           // of the current round
	delta  *interval // nil unless the same process was scraped in this round and the previous one
	result Result

	lastScrape  *Metrics // the latest successful one
	unscraped   streak
	keepAlives  keepAlives
	disk        disk
	process     process
	maintenance maintenance
	links       map[etcd.ID]*link // from this member
}

// Observe adds a round, and returns a result for each of its members, in the same order.
func (o *Observer) Observe(round *Round) (results []Result) {
	o.begin(round)

	for _, m := range o.members {
		o.checkMaintenance(m)
		o.checkDisk(m)
	}
	if !o.KnowsFaults {
		o.checkProcesses()
		o.checkLinks()
		o.checkRoundTrips()
	}

	for _, m := range o.members {
		o.checkMissingSignals(m)
		slices.SortFunc(m.result.Report.Links, func(a, b observation.Link) int {
			return int(a.Peer) - int(b.Peer)
		})
		results = append(results, m.result)
	}
	return results
}

// checkMissingSignals reports which signals are missing for a member that is polled.
func (o *Observer) checkMissingSignals(m *member) {
	// A member that is down or starved misses scrapes, although its metrics URL is right.
	respondsWell := m.Raft != nil && m.process.slow.rounds == 0
	wasNeverScraped := m.RespondedAt != 0 && m.lastScrape == nil
	// Counting the first round for all members reports them together, even if some respond late.
	isFirstRound := o.previous == 0
	m.unscraped.set(m.Metrics == nil && (respondsWell || wasNeverScraped || isFirstRound), o.now)

	m.result.Report.NoMetrics = m.unscraped.rounds >= minRounds
	m.result.Report.HidesCampaigns = m.Raft != nil && m.Raft.Lagging
}

// begin pairs each member's sample with its evidence, and forgets the members that have left.
func (o *Observer) begin(round *Round) {
	earlier := o.members
	o.previous, o.now, o.members = o.now, round.At, nil

	for _, sample := range round.Members {
		m := &member{}
		k := slices.IndexFunc(earlier, func(e *member) bool { return e.ID == sample.ID })
		if k >= 0 {
			m = earlier[k]
		}
		m.advance(sample)
		o.members = append(o.members, m)
	}

	for _, m := range o.members {
		links := map[etcd.ID]*link{}
		for _, peer := range o.peersOf(m) {
			links[peer.ID] = m.links[peer.ID]
			if links[peer.ID] == nil {
				links[peer.ID] = &link{}
			}
		}
		m.links = links
	}
}

// advance makes a sample the current one.
func (m *member) advance(sample Sample) {
	was, is := m.Metrics, sample.Metrics
	m.Sample, m.delta, m.result = sample, nil, Result{Node: sample.Node}
	if is == nil {
		return
	}

	if m.lastScrape != nil && hasRestarted(m.lastScrape, is) {
		m.process.addRestart(m.lastScrape.At, is)
		m.keepAlives, m.disk, was = keepAlives{}, disk{}, nil
	}
	m.lastScrape = is

	if was != nil {
		m.delta = &interval{was: was, is: is}
		m.keepAlives.confirmSize(m.delta)
		m.delta.keepAliveSize = m.keepAlives.size
	}
}

// peersOf returns the other members.
func (o *Observer) peersOf(m *member) []*member {
	return slices.DeleteFunc(slices.Clone(o.members), func(peer *member) bool { return peer == m })
}

// anyPeer reports whether some other member matches.
func (o *Observer) anyPeer(m *member, matches func(peer *member) bool) bool {
	return slices.ContainsFunc(o.peersOf(m), matches)
}

// isHeard reports whether another member has received a Raft message from a member in this round.
func (o *Observer) isHeard(m *member) bool {
	return o.anyPeer(m, func(peer *member) bool { return peer.delta.hears(m.ID) })
}

// report adds a condition to a member's result. It takes the times from the streak.
func (o *Observer) report(m *member, s *streak, f observation.Finding) {
	f.Age, f.Length = o.now-s.since, s.last-s.since
	m.result.Report.AddInferred(&f)
	if f.Kind.Info().Row.Stored != "" {
		m.result.Findings = append(m.result.Findings, f)
	}
}

// has reports whether a member has a kind of condition, among those found so far in this round.
func (m *member) has(kind condition.Kind) bool {
	return slices.ContainsFunc(m.result.Findings, func(f observation.Finding) bool {
		return f.Kind == kind
	})
}
