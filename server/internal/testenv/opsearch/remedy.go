package opsearch

// This file follows the advice in the servers' messages. Like an operator, it knows how the cluster
// was founded, and which servers still have data.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// applyRemedy follows the advice in one message of a member, and reports whether there was any.
func (c *cluster) applyRemedy() bool {
	if c.mountAsAdvised() || c.startOverAsAdvised() {
		return true
	}
	for _, refused := range []bool{true, false} {
		for r := range c.replicas {
			for _, m := range r.gate.mismatches() {
				if m.Refused == refused && c.isMember(r.server.id) && r.followAdvice(m) {
					r.logf("REMEDY for %v in group %d: %s", r.server.id, r.group, m.Text)
					return true
				}
			}
		}
	}
	return c.restoreFromLearner() || c.restartWaiting()
}

// restartWaiting restarts each member that advises a restart because its group has no leader. It
// reports whether it restarted any.
func (c *cluster) restartWaiting() bool {
	var ids []raft.NodeID
	for r := range c.replicas {
		for _, m := range r.gate.mismatches() {
			if strings.Contains(m.Text, "elect no leader, restart") && c.isMember(r.server.id) &&
				c.leader(r.group) == nil {
				r.logf("REMEDY for %v in group %d: %s", r.server.id, r.group, m.Text)
				ids = append(ids, r.server.id)
			}
		}
	}
	for _, id := range union(ids) {
		c.server(id).restart()
	}
	return len(ids) > 0
}

// followAdvice does what a message says, and returns false if it does not apply to this replica.
func (r *replica) followAdvice(m wire.Mismatch) bool {
	switch says := func(words string) bool { return strings.Contains(m.Text, words) }; {
	case m.Refused:
		return r.endRefusal(m.Peer, says)
	case says("has the wrong initial voters"):
		r.server.rejoin()
	case says("start and add"):
		return r.addRemoved(says)
	case says("--new"):
		return r.confirmNew()
	case says("move "+dirName) && r.hasNewestLog():
		r.endWait(says("founders aside"))
	default:
		return false
	}
	return true
}

func (r *replica) endRefusal(peer raft.NodeID, says func(string) bool) bool {
	s, other := r.server, r.cluster.server(peer)
	oneHistory := !s.stray && !other.stray && r.status.Last.Index > 1 &&
		other.dirs[r.group].lastIndex() > 1
	if oneHistory {
		r.fail("no false refusal", "%v and %v refuse each other", s.id, peer)
	}
	if slices.Equal(r.gate.record().Voters, r.founders) || !says("data directory aside") {
		return false
	}
	s.rejoin()
	return true
}

// rejoin moves the data directory aside, and starts the server with the founders in its list.
func (s *server) rejoin() {
	s.wipe()
	s.list = s.cluster.founders
	s.start()
}

// endWait moves the replica's directory aside, or only its founders file.
func (r *replica) endWait(onlyFile bool) {
	for _, s := range r.servers {
		if !r.isMember(s.id) {
			s.stop()
		}
	}
	switch {
	case onlyFile:
		r.dir.founders = ""
	case r.group == 0:
		r.server.wipe()
		r.server.marked = false
	default:
		*r.dir = directory{founding: r.dir.founding}
	}
	r.server.restart()
}

// confirmNew confirms that the second group is new, if that is true.
func (r *replica) confirmNew() bool {
	if r.histories[1].last() > 0 || r.gate.record().New {
		return false
	}
	r.gate.ConfirmNew()
	r.step()
	return true
}

// addRemoved adds a server that the message names to the first group again.
func (r *replica) addRemoved(says func(string) bool) bool {
	for _, s := range r.servers {
		if says(s.id.String()) && r.leader(0) != nil {
			if s.stray {
				s.rejoin()
			}
			r.apply(Move{Verb: "add", Server: s.id})
			return true
		}
	}
	return false
}

// dirName is the name of every directory in the servers' messages.
const dirName = "DIR"

// hasNewestLog reports whether no member has more data than this replica.
func (r *replica) hasNewestLog() bool {
	return r.leader(r.group) == nil && !slices.ContainsFunc(r.allMembers(),
		func(id raft.NodeID) bool {
			return r.cluster.server(id).dirs[r.group].lastIndex() > r.dir.lastIndex()
		})
}
