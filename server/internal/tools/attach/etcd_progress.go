package attach

import (
	"maps"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// laggingSamples is the number of consecutive leader samples in which a follower must lag before it
// is reported as lagging. Shorter lags are normal: every follower is briefly in StateProbe after an
// election, and trails the leader after each write.
const laggingSamples = 4

// observeProgress records an etcd leader's replication progress, and uses it to derive the state of
// the followers that cannot be polled. r and before are the current and the previous sample of the
// same member.
func (p *model) observeProgress(r, before *etcd.Raft) (events []trace.Event) {
	id := p.node(r.ID)
	if r.State != "StateLeader" || len(r.Progress) == 0 || r.ID != p.log.leader {
		if id == p.reporter {
			return p.dropReports()
		}
		return nil
	}
	if id != p.reporter {
		p.reporter = id
		clear(p.lagging)
	}
	for _, peer := range slices.Sorted(maps.Keys(r.Progress)) {
		if peer == r.ID {
			continue
		}
		follower, progress := p.node(peer), r.Progress[peer]
		report := p.classifyProgress(follower, progress, before.Commit)
		events = append(events, p.reported(follower, report)...)
		if p.visibility[follower].reason != "" && report.current() && progress.Match > 0 {
			events = append(events, p.updateFromLeader(follower, r, raft.Index(progress.Match))...)
		}
	}
	return events
}

// classifyProgress classifies a follower as active, behind or inactive from the leader's
// replication progress. committed is the leader's commit index at the previous sample, which a
// healthy follower has reached by now. A follower that stays in StateProbe counts as inactive,
// because etcd uses that state when it cannot send to a follower.
func (p *model) classifyProgress(id raft.NodeID, progress etcd.Progress,
	committed uint64) leaderReport {
	state, known := progressStates[progress.State]
	if !known {
		return reportNone
	}
	if state == raft.Replicate && progress.Match >= committed {
		p.lagging[id] = 0
		return reportActive
	}
	p.lagging[id] = min(p.lagging[id]+1, laggingSamples)
	switch {
	case p.lagging[id] < laggingSamples && state == raft.Probe:
		return p.visibilityOf(id).report // keep the previous report until the lag persists
	case p.lagging[id] < laggingSamples:
		return reportActive
	case state == raft.Probe:
		return reportInactive
	}
	return reportBehind
}

// updateFromLeader derives the state of a follower that cannot be polled from the leader's match
// index for it. The follower's commit index is assumed to be the one that the leader sends in
// heartbeats. Its vote and applied index remain unknown.
func (p *model) updateFromLeader(id raft.NodeID, leader *etcd.Raft,
	match raft.Index) []trace.Event {
	var events []trace.Event
	d := p.views[id]
	if d == nil {
		d = &memberView{base: min(match, raft.Index(leader.Commit))}
		p.views[id] = d
		events = append(events, p.keyFrame(d, trace.NodeState{ID: id, Known: true, Alive: true,
			Log: p.log.slice(d.base, d.base), Config: p.config, ConfigIndex: p.configIndex}))
	}
	was := &d.state.Nodes[0]
	n := trace.NodeState{ID: id, Boot: was.Boot, Known: true, Alive: true, Facts: was.Facts,
		Term: raft.Term(leader.Term), Leader: p.node(leader.ID), Config: p.config,
		ConfigIndex: p.configIndex, Log: p.log.slice(min(d.base, match), match)}
	n.Commit = min(match, raft.Index(leader.Commit))
	if slices.Contains(n.Configuration().Learners, id) {
		n.Role = raft.Learner
	}
	n.SavedTerm, n.SavedLast = n.Term, n.Log.Last()
	return append(events, p.update(d, n)...)
}
