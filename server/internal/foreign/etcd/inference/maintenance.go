package inference

import (
	"regexp"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
)

// maintenance holds the evidence about the operations and alarms that etcd itself reports.
type maintenance struct {
	corrupt, noSpace          streak
	defragmentation, snapshot streak
	// A MoveLeader call has succeeded in this streak's interval, and the new leader has not been
	// seen yet.
	transfer streak
}

// alarmPattern matches an alarm in the errors of a status. The member ID is decimal.
var alarmPattern = regexp.MustCompile(`memberID:(\d+)\s+alarm:(\w+)`)

func (o *Observer) checkMaintenance(m *member) {
	o.checkAlarm(m, &m.maintenance.corrupt, "CORRUPT", condition.CorruptAlarm)
	o.checkAlarm(m, &m.maintenance.noSpace, "NOSPACE", condition.NoSpaceAlarm)
	o.checkDefragmentation(m)
	o.checkSnapshot(m)
	o.checkTransfer(m)
}

// checkAlarm reports an alarm for the member that it names. Every member lists all alarms.
func (o *Observer) checkAlarm(m *member, s *streak, name string, kind condition.Kind) {
	isAlarm := func(text string) bool {
		match := alarmPattern.FindStringSubmatch(text)
		return match != nil && match[1] == strconv.FormatUint(uint64(m.ID), 10) && match[2] == name
	}
	isActive := slices.ContainsFunc(o.members, func(witness *member) bool {
		return slices.ContainsFunc(witness.Errors, isAlarm)
	})

	s.set(isActive, o.now)
	if isActive {
		o.report(m, s, observation.Finding{Kind: kind})
	}
}

func (o *Observer) checkDefragmentation(m *member) {
	var ended Timer
	if v := m.grown; v != nil {
		ended = v.is.Defragmentations.since(v.was.Defragmentations)
	}
	isRunning := m.Metrics != nil && m.Metrics.Defragmenting
	o.checkOperation(m, &m.maintenance.defragmentation, condition.Defragmenting, isRunning, ended)
}

// checkSnapshot uses the metrics of the sender, because a member that waits for a snapshot after a
// restart serves no metrics.
func (o *Observer) checkSnapshot(m *member) {
	var ended Timer
	isRunning := false
	for _, peer := range o.peersOf(m) {
		isRunning = isRunning || (peer.Metrics != nil && peer.Metrics.Peers[m.ID].SendsSnapshot)
		if v := peer.grown; v != nil && ended.Count == 0 {
			ended = v.is.Peers[m.ID].Snapshots.since(v.was.Peers[m.ID].Snapshots)
		}
	}
	o.checkOperation(m, &m.maintenance.snapshot, condition.CatchingUp, isRunning, ended)
}

// checkOperation reports an operation while it runs. ended has those that have ended in this round,
// which reveals one that was too short for any scrape to see.
func (o *Observer) checkOperation(m *member, s *streak, kind condition.Kind, isRunning bool,
	ended Timer) {
	if ended.Count > 0 && s.rounds == 0 {
		m.result.Finished = append(m.result.Finished,
			observation.Finding{Kind: kind, Age: ended.Total, Length: ended.Total})
	}

	s.set(isRunning, o.now)
	if isRunning {
		o.report(m, s, observation.Finding{Kind: kind})
	}
}

// checkTransfer finds the member that took over after a successful MoveLeader call. The call
// returns only after the new leader was elected, so a poll may have seen that a little earlier.
func (o *Observer) checkTransfer(m *member) {
	s := &m.maintenance.transfer
	s.expire(o.now, maxUnconfirmed)
	if v := m.grown; v != nil && v.is.Transfers > v.was.Transfers {
		s.reset()
		s.confirm(v.was.At-raft.Second, v.is.At)
	}

	for _, peer := range o.peersOf(m) {
		// A later leader was not elected by this call.
		tookOver := peer.LeadsSince >= s.since && peer.LeadsSince <= s.last+raft.Second
		if s.rounds > 0 && tookOver {
			m.result.Successor, m.result.SucceededAt = peer.Node, peer.LeadsSince
			s.reset()
		}
	}
}
