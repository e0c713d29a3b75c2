package attach

import (
	"maps"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
)

// laggingSamples is the number of consecutive samples of the leader in which a follower must lag
// before that is reported. Every follower is probed briefly after an election, and trails the
// leader briefly after each write.
const laggingSamples = 4

// followProgress records what an etcd leader reports about its followers, and draws those that are
// not visible from that. before is the previous sample of the same member.
func (p *picture) followProgress(r, before *etcd.Raft) (events []trace.Event) {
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
		report := p.judge(follower, progress, before.Commit)
		events = append(events, p.reported(follower, report)...)
		if p.visibility[follower].reason != "" && report.current() && progress.Match > 0 {
			events = append(events, p.drawReported(follower, r, raft.Index(progress.Match))...)
		}
	}
	return events
}

// judge turns the leader's progress for a follower into a report. committed is the leader's commit
// index at the previous sample, which a healthy follower has reached by now. etcd moves a follower
// to StateProbe when a message to it cannot be sent.
func (p *picture) judge(id raft.NodeID, progress etcd.Progress, committed uint64) leaderReport {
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
		return p.visibilityOf(id).report // too early to change it
	case p.lagging[id] < laggingSamples:
		return reportActive
	case state == raft.Probe:
		return reportInactive
	}
	return reportBehind
}

// drawReported draws a follower whose log matches the leader's up to an index. Its commit index
// is the one that the leader sends it with each heartbeat. Its vote and applied index stay unknown.
func (p *picture) drawReported(id raft.NodeID, leader *etcd.Raft, match raft.Index) []trace.Event {
	var events []trace.Event
	d := p.drawn[id]
	if d == nil {
		d = &drawn{base: min(match, raft.Index(leader.Commit))}
		p.drawn[id] = d
		events = append(events, p.restate(d, trace.NodeState{ID: id, Known: true, Alive: true,
			Log: p.log.of(d.base, d.base), Config: p.config, ConfigIndex: p.since}))
	}
	was := &d.state.Nodes[0]
	n := trace.NodeState{ID: id, Boot: was.Boot, Known: true, Alive: true, Facts: was.Facts,
		Term: raft.Term(leader.Term), Leader: p.node(leader.ID), Config: p.config,
		ConfigIndex: p.since, Log: p.log.of(min(d.base, match), match)}
	n.Commit = min(match, raft.Index(leader.Commit))
	if slices.Contains(n.Configuration().Learners, id) {
		n.Role = raft.Learner
	}
	n.SavedTerm, n.SavedLast = n.Term, n.Log.Last()
	return append(events, p.show(d, n)...)
}
