package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// tally is a server's progress towards a majority: the votes of a candidate, or the saved copies of
// an entry that a leader knows of. The zero tally is not drawn.
type tally struct {
	yes, no, of int
	needs       int        // 0 in a joint configuration, where no single number is enough
	pre         bool       // it counts pre-votes
	read        bool       // it counts the servers that confirm a leader for a read
	entry       raft.Index // the entry whose copies are counted; 0 for votes
}

func campaigns(n *trace.NodeState) bool {
	return isActive(n) && (n.Role == raft.Candidate || n.Role == raft.PreCandidate)
}

// tallyOf returns the votes or saved copies that a server is counting, or has just counted.
func (b *pen) tallyOf(i int, n *trace.NodeState) tally {
	switch {
	case b.hides(HideRoles) || !isActive(n):
	case campaigns(n) && !b.hides(HideVotes):
		return b.votesOf(n)
	case n.Role == raft.Leader:
		if replies := b.readTally(i, n); replies.of > 1 &&
			(replies.yes >= replies.needs || b.past.server(n.ID).read.confirmedAt == 0) {
			return replies
		}
		if copies := b.copiesOf(i, n); copies.of > 1 {
			return copies
		}
		if votes := b.votesOf(n); !b.hides(HideVotes) && votes.of > 1 &&
			votes.yes >= max(votes.needs, 1) && b.recent(n.Since, &b.p.servers[i].oldElection) {
			return votes
		}
	}
	return tally{}
}

func (b *pen) votesOf(n *trace.NodeState) tally {
	conf := b.p.configs.of(n)
	c := tally{of: len(conf.Voters), needs: len(conf.Voters)/2 + 1, pre: n.Pre}
	if c.of == 0 {
		return tally{}
	}
	if conf.Joint() {
		c.needs = 0
		for _, id := range conf.Outgoing {
			if !has(conf.Voters, id) {
				c.of++
			}
		}
	}
	// A candidate's own vote is in its tally only once it is saved.
	for _, ballot := range n.Tally {
		switch {
		case !conf.Voter(ballot.Peer):
		case ballot.Granted:
			c.yes++
		default:
			c.no++
		}
	}
	return c
}

// copiesOf counts the copies of the write that a leader has just committed, or else of the one that
// it commits next. It returns the zero tally if there is none, or the source does not report them.
func (b *pen) copiesOf(i int, n *trace.NodeState) tally {
	conf := b.p.configs.of(n)
	if !b.unhurried || b.hides(HideCommit|HideLogs) || b.v.Sampled || conf.Joint() {
		return tally{}
	}
	c := tally{of: len(conf.Voters), needs: len(conf.Voters)/2 + 1, entry: n.Commit + 1}
	if n.Commit >= n.Log.Last().Index {
		done := b.past.server(n.ID).commit
		if c.yes, c.entry = done.copies, done.index; done.index != n.Commit || c.yes < c.needs ||
			b.isEmpty(n, c.entry) || !b.recent(done.at, &b.p.servers[i].oldCommit) {
			return tally{}
		}
		return c
	}
	if b.isEmpty(n, c.entry) {
		c.entry++
	}
	reported := false
	for _, peer := range n.Progress {
		if reported = reported || peer.Match > 0; peer.Match >= c.entry && conf.Voter(peer.Peer) {
			c.yes++
		}
	}
	if conf.Voter(n.ID) && savedUpTo(n) >= c.entry {
		c.yes++
	}
	// A leader commits by counting copies only for entries of its own term.
	if term, _ := n.Log.TermAt(c.entry); term != n.Term || !reported || c.yes >= c.needs {
		return tally{}
	}
	return c
}

// savedCopies counts the disks that really have entry i of a leader's log.
func (b *pen) savedCopies(leader *trace.NodeState, i raft.Index) (copies int) {
	term, _ := leader.Log.TermAt(i)
	for place := range b.p.Places {
		if b.hasSaved(b.p.node(b.s, place), entryName{index: i, term: term}) {
			copies++
		}
	}
	return copies
}

// tallyText returns a text such as "1 vote, needs 3".
func (b *pen) tallyText(c tally) string {
	if c.yes == 0 && c.no == 0 && !c.pre {
		return "saving" // its own vote or copy counts only once it is on disk
	}
	one, many := " vote, needs ", " votes, needs "
	if c.entry > 0 {
		one, many = " copy known, needs ", " copies known, needs "
	} else if c.read {
		one, many = " agrees, needs ", " agree, needs "
	} else if c.pre {
		one, many = " would vote, needs ", " would vote, needs "
	}
	if c.yes == 1 {
		many = one
	}
	w := &b.p.words
	return w.pair(w.number(plain, uint64(c.yes)), many, w.number(plain, uint64(c.needs)))
}

// drawTally draws one dot per voter at the right end of r. Agreement fills the dots from the left,
// and refusals cross them out from the right. The dots that a majority needs have a strong outline.
// If the dots do not fit, it draws a bar with a line at the majority.
func (b *pen) drawTally(c tally, r rect) {
	k := b.k
	if c.of == 0 || r.hw < 7*k || r.hw < 12*k && !b.p.lay.round() {
		return
	}
	pitch := min(2*r.hw/float32(c.of), 13*k)
	r = r.part(1-pitch*float32(c.of)/(2*r.hw), 1)
	b.mark(markTally, r)
	if pitch < 7*k {
		r.hh = 2.5 * k
		b.fillRect(r, k, b.t.Link)
		b.fillRect(r.part(0, float32(c.yes)/float32(c.of)), 0, b.t.Ink)
		x := r.left() + pitch*float32(c.needs)
		b.line(x, r.y-5*k, x, r.y+5*k, 1.5*k, b.t.Ink)
		return
	}
	for i := range c.of {
		switch x, radius := r.left()+pitch*(float32(i)+0.5), 0.41*pitch; {
		case i < c.yes:
			b.disc(x, r.y, radius, b.t.Ink)
		case i >= c.of-c.no:
			b.cross(x, r.y, 0.85*radius, 1.7*k, b.t.Ink)
		case i < c.needs:
			b.ring(x, r.y, radius, 1.4*k, b.t.Ink)
		default:
			b.ring(x, r.y, radius, 1.2*k, b.t.Link)
		}
	}
}

// tied reports whether a candidate and a rival share the highest vote count, and every running
// server has voted.
func (b *pen) tied(n *trace.NodeState, own tally) bool {
	conf, open, level := b.p.configs.of(n), own.of, false
	for i := range b.p.Places {
		switch o := b.p.node(b.s, i); {
		case o.Known && !o.Alive && conf.Voter(o.ID) && (o.Term != n.Term || o.Vote == 0):
			open--
		case campaigns(o) && !o.Pre && o.Term == n.Term:
			yes := b.votesOf(o).yes
			if yes > own.yes {
				return false
			}
			open, level = open-yes, level || o != n && yes == own.yes
		}
	}
	return level && open <= 0
}

// refuser returns the index in Places of the voter that rejected the candidate with this ballot. It
// returns -1 if the vote was granted, or if the voter has since moved to a later term.
func (b *pen) refuser(candidate *trace.NodeState, ballot trace.Ballot) int {
	voter := b.p.lay.find(ballot.Peer)
	if ballot.Granted || voter < 0 || ballot.Peer == candidate.ID ||
		b.p.node(b.s, voter).Term > candidate.Term && !candidate.Pre {
		return -1
	}
	return voter
}
