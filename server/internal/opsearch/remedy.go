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
	return c.restoreFromLearner() || c.restartWaiting() || c.restartAfterOldLearner()
}

// restartAfterOldLearner follows the advice of docs/older-releases.md for a group in which all
// voters have lost their data. A learner of release 0.7 or earlier then becomes the leader, but may
// step down before the voters have recovered. The function restarts the members that are still in
// doubt, and reports whether there were any.
func (c *cluster) restartAfterOldLearner() (restarted bool) {
	for r := range c.replicas {
		if c.histories[r.group].oldLearner && c.leader(r.group) == nil && r.status.Doubtful {
			r.logf("REMEDY for %v in group %d: restart", r.server.id, r.group)
			r.server.restart()
			restarted = true
		}
	}
	return restarted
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
				r.noteUnreachableHolders()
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
		r.deliberate = true // earlier releases count votes among the wrong servers
		r.server.rejoin()
	case says("start and add"):
		r.deliberate = true // earlier releases avoid this only by chance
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
	if oneHistory && (!r.guessed || r.Tested == Release07) {
		r.fail("no false refusal", "%v and %v refuse each other", s.id, peer)
	}
	switch {
	case slices.Equal(r.gate.record().Voters, r.founders):
		return false
	case oneHistory && says("move the file 'founders'"):
		r.dir.founders = ""
		s.restart()
	case says("data directory aside"):
		s.rejoin()
	default:
		return false
	}
	return true
}

// rejoin moves the data directory aside, and starts the server with the founders in its list.
func (s *server) rejoin() {
	s.wipe()
	s.list = s.cluster.founders
	s.start()
}

// noteUnreachableHolders marks the wait as deliberate if a holder is removed or unreachable.
// The run is then not compared with earlier releases, which persist no wait for such a server.
func (r *replica) noteUnreachableHolders() {
	for _, id := range r.holders() {
		r.deliberate = r.deliberate || !r.isMember(id) || !r.connected(id, r.server.id)
	}
}

// endWait moves the replica's directory aside, or only its founders file.
func (r *replica) endWait(onlyFile bool) {
	r.noteUnreachableHolders()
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

// confirmNew confirms that the second group is new, if that is true. The remedy must be needed only
// after an earlier release has run, or if the first leader was wiped so early that no other server
// may have saved its complete inventory.
func (r *replica) confirmNew() bool {
	g := r.gate.(*currentGate)
	if r.histories[1].last() > 0 || g.View().Record.New {
		return false
	}
	r.deliberate = r.deliberate || r.ranEarlier || r.wipedEarly
	g.ConfirmNew()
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
