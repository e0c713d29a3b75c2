package inference

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
)

const (
	// Restarts are counted together if they are at most restartMemory apart. They are reported
	// until restartReportTime after the last one.
	restartMemory     = 60 * raft.Second
	restartReportTime = 10 * raft.Second

	// A poll is slow if it takes slowPoll longer than the member's fastest poll, which allows for
	// its distance. A round is slow if such polls took minSlowTime together.
	slowPoll      = 150 * raft.Millisecond
	minSlowTime   = 600 * raft.Millisecond
	minSlowRounds = 3
)

// process holds the evidence about a member's process.
type process struct {
	restarts streak // its field rounds counts the restarts
	// restartSeenAt is when the latest restart was found, which can be long after the process
	// started.
	restartSeenAt raft.Time
	silent, slow  streak

	slowAt      raft.Time // the latest slow round
	fastestPoll raft.Time
	// slowPolls has the durations of the slow polls in this round, and took is the shortest of the
	// latest round that had any.
	slowPolls []raft.Time
	took      raft.Time
}

// hasRestarted reports whether two scrapes of a member come from different processes.
func hasRestarted(was, is *Metrics) bool {
	// Linux derives the start time from the time of boot, which moves by whole seconds when the
	// clock is adjusted.
	isClockStep := (is.StartedAt-was.StartedAt)%raft.Second == 0
	return is.CPU < was.CPU || !isClockStep
}

// addRestart records the restart that a scrape has revealed. after is the time of the last scrape
// of the old process.
func (p *process) addRestart(after raft.Time, is *Metrics) {
	startedAt := min(max(is.StartedAt, after), is.At) // the member's clock may be wrong
	p.restarts.expire(startedAt, restartMemory)
	p.restarts.confirm(startedAt, startedAt)
	p.restartSeenAt = is.At
}

func (o *Observer) checkProcesses() {
	for _, m := range o.members {
		m.process.findSlowPolls(m.Latencies)
	}
	for _, m := range o.members {
		o.checkSilence(m)
		o.checkRestarts(m)
		o.checkLatency(m)
	}
}

func (o *Observer) checkRestarts(m *member) {
	p := &m.process
	if m.Metrics != nil && m.Metrics.At == p.restartSeenAt {
		m.result.RestartedAt = p.restarts.last
	}

	sinceLast := o.now - p.restartSeenAt
	isBetweenRestarts := p.restarts.rounds > 1 && m.Metrics == nil && sinceLast < restartMemory
	isRecent := p.restarts.rounds > 0 && sinceLast < restartReportTime
	if isRecent || isBetweenRestarts {
		o.report(m, &p.restarts,
			observation.Finding{Kind: condition.Restarting, Count: int64(p.restarts.rounds)})
	}
}

// checkSilence reports a member without metrics from which the others receive nothing. A failed
// poll alone proves nothing, because the fault may lie between the observer and the member.
func (o *Observer) checkSilence(m *member) {
	p := &m.process
	if m.Metrics != nil || o.isHeard(m) {
		p.silent.reset()
		return
	}

	ignoresLeader := o.anyPeer(m, func(peer *member) bool {
		v := peer.delta
		return v != nil && v.is.Leads && v.sentMessages(m.ID)
	})
	isDisconnected := o.anyPeer(m, func(peer *member) bool { return peer.delta.hasLost(m.ID) })
	// A peer that receives nothing at all, not even a keep-alive, receives nothing from this
	// member.
	isMissed := o.anyPeer(m, func(peer *member) bool {
		v := peer.delta
		if v == nil || v.is.KeepAliveBytes == 0 {
			return false
		}
		return !v.hearsAnyone() && v.is.KeepAliveBytes == v.was.KeepAliveBytes
	})

	// A URL at which a member has never responded may simply be wrong.
	hasStopped := m.Failure != "" && m.RespondedAt != 0
	isRefusedAndDisconnected := m.Failure == observation.Refused && isDisconnected
	isLostByPeer := ignoresLeader || isDisconnected || isMissed
	isDown := isRefusedAndDisconnected || (hasStopped && isLostByPeer)

	switch {
	case isDown:
		p.silent.confirm(cmp.Or(m.RespondedAt, o.now), o.now)
	case ignoresLeader:
		p.silent.confirm(o.previous, o.now)
	default:
		p.silent.expire(o.now, maxUnconfirmed)
	}

	if p.silent.rounds == 0 {
		return
	}
	if hasStopped || isRefusedAndDisconnected {
		o.report(m, &p.silent, observation.Finding{Kind: condition.NotResponding, Why: m.Failure})
	} else if ignoresLeader && p.silent.rounds >= minRounds {
		o.report(m, &p.silent, observation.Finding{Kind: condition.Unheard})
	}
}

func (p *process) findSlowPolls(latencies []raft.Time) {
	p.slowPolls = nil
	for _, took := range latencies {
		p.fastestPoll = min(cmp.Or(p.fastestPoll, took), took)
		if took > p.fastestPoll+slowPoll {
			p.slowPolls = append(p.slowPolls, took)
		}
	}
}

// checkLatency reports a member that responds slowly, if nothing else explains that. No metric
// shows whether it lacks CPU time, is paused or is far away, so the condition names no cause.
func (o *Observer) checkLatency(m *member) {
	p := &m.process
	var slowTime raft.Time
	for _, took := range p.slowPolls {
		slowTime += took
	}

	// If all members seem slow, the observer itself probably is.
	isPolled := func(peer *member) bool { return peer.Raft != nil }
	isFast := func(peer *member) bool { return isPolled(peer) && len(peer.process.slowPolls) == 0 }
	standsOut := o.anyPeer(m, isFast) || !o.anyPeer(m, isPolled)

	hasResponded := m.RespondedAt > o.previous
	switch {
	case slowTime >= minSlowTime && standsOut && hasResponded:
		p.slow.confirm(o.previous, o.now)
		p.took, p.slowAt = slices.Min(p.slowPolls), o.now
	case slowTime < minSlowTime && hasResponded:
		p.slow.reset()
	default:
		p.slow.expire(o.now, maxUnconfirmed)
	}

	if p.slow.rounds >= minSlowRounds && len(m.result.Findings) == 0 {
		o.report(m, &p.slow, observation.Finding{Kind: condition.PollsSlow, Took: p.took})
	}
}
