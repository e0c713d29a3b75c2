package check

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/quorum"
	"github.com/raftarium/raftarium/raft/trace"
)

// election is the state of a server at the moment when it became leader.
type election struct {
	id       raft.NodeID
	term     raft.Term
	conf     raft.Configuration
	doubtful bool
	ledLast  bool // it may have led the term in which its log ends
	event    trace.EventID
}

// electedByQuorum counts the votes that a new leader has in fact.
func (c *Checker) electedByQuorum(n *node) {
	if !n.confKnown {
		return
	}
	last := n.log.last().Term
	led := c.facts.leaderOf(last)
	ledLast := last != 0 && (led == nil || led.id == n.id)
	e := election{n.id, n.term, n.conf, n.doubtful, ledLast, c.at}
	if c.unordered() {
		c.awaitVoters(e)
		return
	}
	c.countVotes(&e, func(m *node) (vote, bool) { return m.votedFor(e.term) })
}

// countVotes checks that a leader has a majority of each half of its configuration. A doubtful vote
// counts only where everybody gave his. A server whose vote is not known counts for the leader.
func (c *Checker) countVotes(n *election, voteOf func(*node) (v vote, known bool)) {
	voted := func(m *node) bool {
		v, known := voteOf(m)
		return !known || v.candidate == n.id
	}
	sure := func(m *node) bool {
		v, known := voteOf(m)
		// A doubtful vote also counts for the leader of the term in which the candidate's log ends,
		// unless the voter has lost its term and vote too.
		excused := m.id == n.id && !n.doubtful || m.id != n.id && n.ledLast && !m.forgot
		return !known || v.candidate == n.id && (!v.doubtful || excused)
	}
	if c.agree(&n.conf, sure) {
		return
	}
	voters, outgoing := c.tally(n.conf.Voters, voted), c.tally(n.conf.Outgoing, voted)
	if voters.All() && outgoing.All() {
		return
	}
	have := c.holders(n.conf.Voters, sure)
	half := n.conf.Voters
	if quorum.Joint(c.tally(half, sure), quorum.Tally{}) {
		half = n.conf.Outgoing
		have = c.holders(half, sure)
	}
	c.violate(electionQuorum, c.peek(n.id), fmt.Sprintf("%v became leader of term %d with %d of "+
		"%d valid votes; %d are needed.", n.id, n.term, len(have), len(half),
		quorum.Majority(len(half))), have, n.event)
}

// tally counts those of some servers of which something is true. Of a server of which nothing is
// known it may be.
func (c *Checker) tally(ids []raft.NodeID, holds func(*node) bool) quorum.Tally {
	t := quorum.Tally{Of: len(ids)}
	for _, id := range ids {
		if m := c.peek(id); m == nil || holds(m) {
			t.Yes++
		}
	}
	return t
}

// agree reports whether something is true of a majority of each half of a configuration.
func (c *Checker) agree(conf *raft.Configuration, holds func(*node) bool) bool {
	return quorum.Joint(c.tally(conf.Voters, holds), c.tally(conf.Outgoing, holds))
}

// holders lists those of some servers of which something is true, for people.
func (c *Checker) holders(ids []raft.NodeID, holds func(*node) bool) (have []raft.NodeID) {
	for _, id := range ids {
		if m := c.peek(id); m == nil || holds(m) {
			have = append(have, id)
		}
	}
	return have
}
