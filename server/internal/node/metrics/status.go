package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/raftarium/raftarium/raft"
)

// exposeStatus registers gauges that read the node's status on each scrape.
func (m *Meter) exposeStatus(status func() raft.Status) {
	for _, g := range []struct {
		name, help string
		value      func(*raft.Status) uint64
	}{
		{"role", "The role: 0 follower, 1 pre-candidate, 2 candidate, 3 leader, 4 learner.",
			func(s *raft.Status) uint64 { return uint64(s.Role) }},
		{"term", "The current term.", func(s *raft.Status) uint64 { return uint64(s.Term) }},
		{"leader", "The ID of the leader, as far as the server knows; 0 for none.",
			func(s *raft.Status) uint64 { return uint64(s.Leader) }},
		{"commit_index", "The commit index.",
			func(s *raft.Status) uint64 { return uint64(s.Commit) }},
		{"applied_index", "The index of the last entry that the state machine has applied.",
			func(s *raft.Status) uint64 { return uint64(s.Applied) }},
		{"last_index", "The index of the last entry in the log.",
			func(s *raft.Status) uint64 { return uint64(s.Last.Index) }},
		{"unsaved_entries", "Entries at the end of the log that are not yet synced to the disk.",
			func(s *raft.Status) uint64 { return uint64(s.Last.Index - s.Saved) }},
		{"first_index", "The index of the first entry that is still in the log.",
			func(s *raft.Status) uint64 { return uint64(s.Base.Index + 1) }},
		{"first_position", "The byte position of the first entry that is still in the log.",
			func(s *raft.Status) uint64 { return s.Base.Pos }},
		{"last_position", "The byte position after the last entry in the log.",
			func(s *raft.Status) uint64 { return s.Last.Pos }},
		{"snapshot_index", "The index of the last entry that the newest snapshot covers.",
			func(s *raft.Status) uint64 { return uint64(s.Snapshot.Index) }},
		{"snapshot_size_bytes", "The size of the newest snapshot.",
			func(s *raft.Status) uint64 { return s.Snapshot.Size }},
		{"doubtful", "1 while the log may lack entries that the server acknowledged.",
			func(s *raft.Status) uint64 { return boolValue(s.Doubtful) }},
		{"disk_full", "1 while the disk is full. Only deletes and renewals may then succeed.",
			func(s *raft.Status) uint64 { return boolValue(s.Full) }},
		{"transfer_target", "The ID of the server to which leadership is being transferred; 0 " +
			"for none.",
			func(s *raft.Status) uint64 { return uint64(s.Transfer) }},
		{"voters", "Voters in the current configuration.",
			func(s *raft.Status) uint64 { return memberCount(s, 0) }},
		{"outgoing_voters", "Voters in the previous configuration, while a change needs " +
			"majorities of both.",
			func(s *raft.Status) uint64 { return memberCount(s, 1) }},
		{"learners", "Learners in the current configuration.",
			func(s *raft.Status) uint64 { return memberCount(s, 2) }},
		{"waiting_reads", "Reads that wait for their result.",
			func(s *raft.Status) uint64 { return uint64(s.Reads) }},
		{"waiting_proposals", "Proposals that wait to be committed.",
			func(s *raft.Status) uint64 { return uint64(s.Waiting) }},
	} {
		m.reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: namespace,
			Name: g.name, Help: g.help}, func() float64 {
			st := status()
			return float64(g.value(&st))
		}))
	}
}

func boolValue(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}

// memberCount returns the number of voters (part 0), outgoing voters (1) or learners (2).
func memberCount(s *raft.Status, part int) uint64 {
	c, err := s.Config.Unpack()
	if err != nil {
		return 0 // cannot happen: the core has validated the configuration
	}
	return uint64(len([...][]raft.NodeID{c.Voters, c.Outgoing, c.Learners}[part]))
}

// lag is a collector that reports, on the leader, how many entries each follower is behind.
type lag func() map[raft.NodeID]raft.Index

var lagDesc = prometheus.NewDesc(namespace+"_follower_lag_entries", "Entries at the end of this "+
	"leader's log that a member has not yet reported as saved.", []string{"peer"}, nil)

// Describe implements prometheus.Collector.
func (l lag) Describe(to chan<- *prometheus.Desc) { to <- lagDesc }

// Collect implements prometheus.Collector.
func (l lag) Collect(to chan<- prometheus.Metric) {
	for id, behind := range l() {
		to <- prometheus.MustNewConstMetric(lagDesc, prometheus.GaugeValue, float64(behind),
			id.String())
	}
}
