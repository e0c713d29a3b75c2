package serversearch

// This file decides whether a run is within docs/failure-model.md, for each group separately.

import (
	"github.com/raftarium/raftarium/raft"
)

// loseData records that a stopped server has lost the data of all groups.
func (m *monitor) loseData(id raft.NodeID) {
	m.journal.allow(causeLostEntries)
	m.update(func() {
		for _, g := range m.groups {
			r := &g.replicas[id]
			*r = replica{lost: r.lost || r.status.Term > 0}
		}
	})
}

// saveReplicas returns a function that restores what the monitor now knows of a stopped server.
func (m *monitor) saveReplicas(id raft.NodeID) (restore func()) {
	saved := map[string]replica{}
	for _, name := range groupNames {
		saved[name] = m.group(name).replicas[id]
	}
	return func() {
		m.update(func() {
			for name, r := range saved {
				m.groups[name].replicas[id] = r
			}
		})
	}
}

// forget records that a server's removal has reported success. Erasing its disk is then not a
// failure, so it never excuses a violation.
func (m *monitor) forget(id raft.NodeID) {
	m.update(func() {
		for _, g := range m.groups {
			g.replicas[id] = replica{}
		}
	})
}

// leaveModel turns off the monitor's checks.
func (m *monitor) leaveModel() { m.update(func() { m.beyondModel = true }) }

// suspendModel turns off the monitor's checks until the returned function is called.
func (m *monitor) suspendModel() (resume func()) {
	m.leaveModel()
	return func() { m.update(func() { m.beyondModel = false }) }
}

// mayLoseData reports whether all groups tolerate the loss of a server's data now.
func (m *monitor) mayLoseData(id raft.NodeID) bool {
	for _, name := range groupNames {
		g := m.group(name)
		g.replicas[id].lost = true
		if g.hasLostHalf(&g.members) || g.usesUnsafeConfig() {
			return false
		}
	}
	return true
}

// checkModel excludes the run if a group has a failure that is not tolerated.
func (m *monitor) checkModel(g *groupState) {
	if g.usesUnsafeConfig() {
		m.journal.exclude("half of the voters of a configuration have lost the data of " + g.name)
	}
}

// usesUnsafeConfig reports whether a voter with data uses a configuration in which half of the
// voters have lost theirs.
func (g *groupState) usesUnsafeConfig() bool {
	for id := range g.replicas {
		r := &g.replicas[id]
		if !r.lost && r.config.Voter(raft.NodeID(id)) && g.hasLostHalf(&r.config) {
			return true
		}
	}
	return false
}

func (g *groupState) hasLostHalf(config *raft.Configuration) bool {
	for _, voters := range [][]raft.NodeID{config.Voters, config.Outgoing} {
		lost := 0
		for _, id := range voters {
			if g.replicas[id].lost {
				lost++
			}
		}
		if lost > 0 && 2*lost >= len(voters) {
			return true
		}
	}
	return false
}

// needsContact reports whether an empty server could elect itself in an obsolete configuration. The
// failure model then requires that a current member contacts it in time.
func (c *cluster) needsContact(n *node) bool {
	return c.plan.founders <= 2 && int(n.id) <= c.plan.founders
}
