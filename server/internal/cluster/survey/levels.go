package survey

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/protocol/levels"
)

// readLevels finds the members that are too old for the cluster's data, and the writes that are
// refused because of a member's version. It reads the feature levels from the metrics in v, which
// is the leader's report if the leader was reached.
func (s *Survey) readLevels(v *report) {
	label := ""
	if s.Local {
		label = fmt.Sprintf(`node="%v"`, s.Leader)
	}
	group, ok := sampleValue(v.metrics, "raftarium_feature_level", label)
	if !ok {
		return
	}
	required, _ := sampleValue(v.metrics, "raftarium_required_feature_level", label)

	announced := func(id raft.NodeID) host.Announcement {
		if id == v.ID || (s.Local && id == s.Leader) {
			return host.Announcement{Level: machine.MaxLevel, Known: true}
		}
		level, known := sampleValue(v.metrics, "raftarium_peer_feature_level", label,
			fmt.Sprintf(`peer="%v"`, id))
		if !known {
			return host.Announcement{Level: levels.Min}
		}
		return host.Announcement{Level: uint32(level), Known: true}
	}

	for i := range s.Servers {
		r := &s.Servers[i]
		if a := announced(r.ID); a.Known && a.Level < uint32(required) {
			problem := levels.TooOld
			if r.Role == "" && r.Problem != "" { // keep the reason why it is unreachable
				problem = r.Problem + "; " + problem
			}
			r.Problem = problem
			r.TooOld, r.excluded = true, a.Level < uint32(group)
		}
	}

	if s.Machine != "kv" || !v.IsLeader() { // a follower may not know all that the leader knows
		return
	}
	id, why := host.Blocker(s.ids, machine.MaxLevel, announced)
	if id != 0 && uint32(group) < machine.MaxLevel {
		s.RefusedWrites = levels.RefusedWrites(id, why)
	}
}
