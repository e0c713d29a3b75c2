package inference

import (
	"regexp"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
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
var alarmPattern = regexp.MustCompile(`(?:memberID:(\d+)\s+)?alarm:(\w+)`)

func (o *Observer) checkMaintenance(m *member) {
	o.checkAlarm(m, &m.maintenance.corrupt, "CORRUPT", condition.CorruptAlarm)
	o.checkAlarm(m, &m.maintenance.noSpace, "NOSPACE", condition.NoSpaceAlarm)
	o.checkDefragmentation(m)
	o.checkSnapshot(m)
	o.checkTransfer(m)
}

// UnattributedAlarms returns the names of the active alarms that name no member, such as "CORRUPT".
// etcd uses the ID 0 if it cannot tell whose data is wrong, and keeps the alarm of a removed
// member.
func (r *Round) UnattributedAlarms() (names []string) {
	for _, witness := range r.Members {
		for _, text := range witness.Errors {
			id, name := parseAlarm(text)
			isMember := slices.ContainsFunc(r.Members, func(m Sample) bool { return m.ID == id })
			if name != "" && !isMember && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// parseAlarm returns the member and the name of the alarm in an error of a status. The name is
// empty for any other error.
func parseAlarm(text string) (member etcd.ID, name string) {
	match := alarmPattern.FindStringSubmatch(text)
	if match == nil {
		return 0, ""
	}
	id, _ := strconv.ParseUint(match[1], 10, 64) // an ID of 0 is omitted
	return etcd.ID(id), match[2]
}

// checkAlarm reports an alarm for the member that it names. Every member lists all alarms.
func (o *Observer) checkAlarm(m *member, s *streak, name string, kind condition.Kind) {
	isAlarm := func(text string) bool {
		id, found := parseAlarm(text)
		return id == m.ID && found == name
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
	if v := m.delta; v != nil {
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
		if v := peer.delta; v != nil && ended.Count == 0 {
			ended = v.is.Peers[m.ID].Snapshots.since(v.was.Peers[m.ID].Snapshots)
		}
	}
	o.checkOperation(m, &m.maintenance.snapshot, condition.CatchingUp, isRunning, ended)
}

// checkOperation reports an operation while it runs. ended counts the operations that were
// completed in this round, which reveals one that was too short for any scrape to see.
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
	if v := m.delta; v != nil && v.is.Transfers > v.was.Transfers {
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
