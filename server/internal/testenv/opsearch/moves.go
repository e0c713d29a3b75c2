package opsearch

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Move is one action of an operator.
type Move struct {
	Verb   string
	Server raft.NodeID // 0 if the verb needs none
	Other  raft.NodeID // the replacement, for "replace"
	// List is what a server with an empty directory lists as the initial voters: "founders",
	// "members" (the current ones and itself), "three" (S1 to S3) or "itself". It is "" for
	// unchanged settings.
	List string
	New  bool // Config.New, which only a server that has never run may set
	// After, unless it is 0, interrupts the previous move after this number of disk writes.
	After int
}

// String returns the text that ParseMoves reads.
func (m Move) String() string {
	text := m.Verb
	for _, id := range []raft.NodeID{m.Server, m.Other} {
		if id != 0 {
			text += " " + id.String()
		}
	}
	if m.List != "" {
		text += " list=" + m.List
	}
	if m.New {
		text += " new"
	}
	if m.After != 0 {
		text += fmt.Sprintf(" after=%d", m.After)
	}
	return text
}

// moves returns the moves that are possible now. Of the unused servers, which are all alike, it
// uses only the first.
func (c *cluster) moves() (all []Move) {
	all = c.volumeMoves()
	if c.leader(0) != nil {
		all = append(all, Move{Verb: "write"})
	}
	if c.added == nil && (c.leader(0) != nil || !c.Start.Catalog) {
		all = append(all, Move{Verb: "add-group"})
	}
	for _, s := range c.servers {
		all = slices.Concat(all, s.startMoves(), s.machineMoves(), s.membershipMoves())
		if s.list == nil {
			break
		}
	}
	return all
}

func (s *server) startMoves() (all []Move) {
	switch {
	case s.running():
		return nil
	case s.dirs[0].used:
		return []Move{{Verb: "start", Server: s.id}}
	}
	var seen [][]raft.NodeID
	for _, name := range []string{"founders", "members", "three", "itself"} {
		list := s.listOf(name)
		if slices.ContainsFunc(seen, func(l []raft.NodeID) bool { return slices.Equal(l, list) }) ||
			(name == "three" && s.id > 3) {
			continue
		}
		seen, all = append(seen, list), append(all, Move{Verb: "start", Server: s.id, List: name})
		if s.list == nil {
			all = append(all, Move{Verb: "start", Server: s.id, List: name, New: true})
		}
	}
	return all
}

func (s *server) listOf(name string) []raft.NodeID {
	switch name {
	case "founders":
		return s.cluster.founders
	case "members":
		return union(s.cluster.histories[0].config.Voters, []raft.NodeID{s.id})
	case "three":
		return []raft.NodeID{1, 2, 3}
	case "itself":
		return []raft.NodeID{s.id}
	}
	return s.list
}

func union(lists ...[]raft.NodeID) []raft.NodeID {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

func (s *server) machineMoves() (all []Move) {
	offer := func(verb string, possible bool) {
		if possible {
			all = append(all, Move{Verb: verb, Server: s.id})
		}
	}
	r := s.replicas[0]
	offer("stop", r != nil)
	offer("isolate", s.list != nil && !s.isolated)
	offer("reconnect", s.isolated)
	if s.cluster.isUnmounted() {
		return all // the other moves could hide that the volumes still have the data
	}
	offer("wipe", s.dirs[0].used)
	offer("delete-log", r != nil && !s.logDeleted)
	offer("snapshot", r != nil && r.status.Commit > r.status.Base.Index)
	offer("omit-group", !s.cluster.Start.Catalog && !s.omitsGroup && !s.dirs[0].used)
	offer("list-group", s.omitsGroup && r != nil)
	offer("lead-group", s.replicas[1] != nil && s.replicas[1].status.Role == raft.Follower &&
		s.cluster.leader(1) != nil)
	offer("lag", s.list != nil && s.cluster.added != nil)
	return all
}

func (s *server) membershipMoves() (all []Move) {
	leader := s.cluster.leader(0)
	if leader == nil {
		return nil
	}
	if leader.config.Member(s.id) && len(leader.members) > 1 {
		all = append(all, Move{Verb: "remove", Server: s.id})
	}
	if !leader.config.Member(s.id) && s.running() && !s.stray {
		all = append(all, Move{Verb: "add-learner", Server: s.id})
	}
	if !leader.config.Voter(s.id) && !s.stray { // 'members add' refuses a stray server
		all = append(all, Move{Verb: "add", Server: s.id})
		for _, id := range leader.config.Voters {
			if s.running() {
				all = append(all, Move{Verb: "replace", Server: id, Other: s.id})
			}
		}
	}
	return all
}

// possible reports whether a move can be made now.
func (c *cluster) possible(m Move) bool {
	if oldFormats[m.Verb] != nil {
		return true
	}

	m.After = 0
	if m.Server == 0 || m.Other != 0 {
		return slices.Contains(c.moves(), m)
	}
	switch s := c.server(m.Server); {
	case m.Verb == "restart" || m.Verb == "power-cut":
		return s.running()
	case m.List != "":
		return !s.dirs[0].used && (!m.New || s.list == nil)
	default:
		return slices.Contains(slices.Concat(s.startMoves(), s.machineMoves(),
			s.membershipMoves()), m)
	}
}

// apply makes a move, and runs the cluster until it is idle or the next move interrupts it.
func (c *cluster) apply(m Move) {
	c.logf("MOVE %v", m)
	switch m.Verb {
	case "write":
		c.writeAll()
	case "unmount-all":
		c.unmountAll()
	case "mount-all":
		c.mountAll()
	case "upgrade-from-0.6", "upgrade-from-0.8":
		c.upgrade(oldFormats[m.Verb])
	case "add-group":
		c.addGroup()
	case "add":
		c.change(raft.Change{Vote: []raft.NodeID{m.Server}})
	case "add-learner":
		c.change(raft.Change{Learn: []raft.NodeID{m.Server}})
	case "remove":
		c.change(raft.Change{Remove: []raft.NodeID{m.Server}})
	case "replace":
		c.change(raft.Change{Vote: []raft.NodeID{m.Other}, Remove: []raft.NodeID{m.Server}})
	default:
		c.server(m.Server).apply(m)
	}
	c.runUntil(moveTime, c.idle)
	if c.pending != nil && !c.pending.submitted {
		c.pending = nil // the operator cancels the change
	}
}

func (s *server) apply(m Move) {
	switch m.Verb {
	case "start":
		s.list, s.isNew = s.listOf(m.List), s.isNew || m.New
		s.start()
	case "stop":
		s.stop()
	case "restart":
		s.restart()
	case "power-cut": // all servers stop, and only this one starts again
		for _, other := range s.cluster.servers {
			other.stop()
		}
		s.start()
	case "isolate", "reconnect":
		s.isolated = !s.isolated
		s.cluster.disconnect(s.id)
	case "wipe":
		s.wipe()
	case "delete-log":
		s.deleteLog()
	case "snapshot":
		for _, r := range s.replicas {
			if r != nil && r.host.Compact() == nil {
				r.step()
			}
		}
	case "omit-group":
		s.omitsGroup = true
	case "list-group":
		s.omitsGroup = false
		s.restart()
	case "lead-group":
		leader := s.cluster.leader(1)
		leader.host.Transfer(leader.now, trace.EventID{}, s.id)
		leader.step()
	case "lag":
		s.lagging = !s.lagging
	}
}

// writeAll proposes a command to every leader.
func (c *cluster) writeAll() {
	for r := range c.replicas {
		if r.status.Role == raft.Leader {
			r.write()
		}
	}
}

// addGroup adds the second group to the catalog. Without a catalog, it adds the group to the
// settings, and restarts one server after the other.
func (c *cluster) addGroup() {
	c.added = &addedGroup{}
	if !c.Start.Catalog {
		for _, s := range c.servers {
			if s.running() && !c.interrupted() {
				s.restart()
				c.runUntil(moveTime, c.idle)
			}
		}
		return
	}
	leader := c.leader(0)
	leader.write()
	c.added.entry, c.added.Members = leader.status.Last, leader.config.Voters
	c.added.Boots = map[raft.NodeID]uint32{}
	for _, s := range c.servers {
		if s == leader.server || c.connected(s.id, leader.server.id) {
			c.added.Boots[s.id] = s.boot
		}
	}
}
