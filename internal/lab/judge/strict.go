package judge

// The files strict*.go contain the checks of Config.Strict. They report a mistake when it is
// made, whereas the other checks would see only its consequences, or nothing.

import (
	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// The strict rules of terms, votes and appends.
var (
	newTerm = safety("termsGrow", "5.2", "",
		"A candidate raises its term before it asks for votes.")
	ownVote = safety("votesKept", "5.2", "votes-for-everyone",
		"A candidate votes for itself, and so for no other server in that term.")
	termRises  = safety("termsGrow", "5.1", "", "A server's term never decreases.")
	adoptsTerm = safety("termsGrow", "5.1", "",
		"A server that gets a leader's request from a later term adopts that term.")
	trueIndex = safety("logMatching", "5.3", "",
		"An append has the entries that follow the entry at prevLogIndex in the leader's log.")
	truePrevious = safety("logMatching", "5.3", "",
		"In an append, prevLogIndex and prevLogTerm describe an entry of the leader's log.")
)

// reported is the term and role that a server has last reported since it started.
type reported struct {
	term      raft.Term
	leads     bool
	at        raft.Time // when either changed
	deposedAt raft.Time // when it last stopped leading
}

// checkState records the term and role that s reports, and checks that the term has not decreased.
func (j *Judge) checkState(s *server, term raft.Term, leads bool) {
	was := s.reported
	if was.term == term && was.leads == leads {
		return
	}
	s.reported = reported{term: term, leads: leads, at: j.now, deposedAt: was.deposedAt}
	if was.leads && !leads {
		s.reported.deposedAt = j.now
	}
	if !j.Strict || term >= was.term {
		return
	}
	story := []step{stepAt(was.at, s.id, "%v is in term %d.", s.id, was.term)}
	back := j.at(s.id, "%v goes back to term %d.", s.id, term)
	if d := s.arrivedAt(j.now); d != nil {
		back = j.termStep(d)
		back.Text += textf(" It goes back to term %d.", term)
	}
	j.violation(&termRises, s.id, textf("%v went back to an earlier term", s.id),
		append(story, wrong(back))...)
}

// arrivedAt returns the message that s received at the given time, or nil.
func (s *server) arrivedAt(at raft.Time) *Delivery {
	for _, all := range [][]*Delivery{s.requests, s.replies} {
		if n := len(all); n > 0 && all[n-1].At == at {
			return all[n-1]
		}
	}
	return nil
}

// checkAdopted is called before s gets a message. It checks that s has adopted the term of the last
// request that it got, if that was an append.
func (j *Judge) checkAdopted(s *server) {
	n := len(s.requests)
	if !j.Strict || n == 0 {
		return
	}
	d := s.requests[n-1]
	if d.Kind != dialect.Append || !d.answered || d.At <= s.bootedAt || d.At == j.now ||
		d.Term <= s.reported.term {
		return
	}
	stays := j.Arrival(d)
	stays.Text += textf(" It stays in term %d.", s.reported.term)
	j.violation(&adoptsTerm, s.id, textf("%v ignored a later term", s.id),
		append(j.leaderSteps(d.Term), wrong(stays))...)
}

// checkNewTerm checks that the vote request m is not for the term in which all servers start.
func (j *Judge) checkNewTerm(s *server, m *Message) {
	if j.Strict && m.Kind == dialect.Vote && m.Term == 0 {
		j.violation(&newTerm, s.id, textf("%v asked for votes without starting a new term", s.id),
			wrong(j.at(s.id, "%v asks for votes in term 0, in which it has been since it started.",
				s.id)))
	}
}

// checkIndex checks that s sends an entry at the index at which it was created.
func (j *Judge) checkIndex(s *server, e dialect.Entry) {
	c := j.command(e.Value).started
	if !j.Strict || c == nil || c.index <= 0 || c.index == int64(e.Index) {
		return
	}
	j.violation(&trueIndex, s.id, textf("%v sent entry %d as entry %d", s.id, c.index, e.Index),
		stepAt(c.at, c.server, "%v takes the write %d, as entry %d.", c.server, e.Value, c.index),
		wrong(j.at(s.id, "%v sends an append in which that write is entry %d, counting from "+
			"prevLogIndex.", s.id, e.Index)))
}

// checkAppend checks that an append is consistent with the log inferred for its sender.
func (j *Judge) checkAppend(s *server, m *Message) {
	if !j.Strict || !m.HasPrev {
		return
	}
	e, known := j.History.At(dialect.Mark{Index: unlimited, Term: m.Term}, m.Prev.Index)
	if known && e != m.Prev {
		j.violation(&truePrevious, s.id, textf("%v named an entry that it does not have", s.id),
			append(j.leaderSteps(m.Term), wrong(j.at(s.id, "%v sends an append to %v with "+
				"prevLogIndex %d and prevLogTerm %d. Its log has no such entry.", s.id, m.To,
				m.Prev.Index, m.Prev.Term)))...)
	}
	for _, e := range m.Entries {
		j.checkIndex(s, e)
	}
}

// isInvented reports whether the vote request m names an entry that s cannot have received,
// although s has accepted entries and the entry's term has had a leader.
func (j *Judge) isInvented(s *server, m *Message) bool {
	return j.Strict && j.leaders[m.Last.Term] != nil && m.Last.Term < m.Term &&
		s.acked.by != nil && s.bootedAt <= s.acked.at && !j.mayHave(s, m.Last)
}

// reportStored reports a violation if the vote request m shows that s did not store the entries
// that it acknowledged, and returns whether it did so. reveals is the story step that describes m.
func (j *Judge) reportStored(s *server, m *Message, reveals step) bool {
	p := s.acked
	if !j.Strict || p.by == nil || s.bootedAt > p.at {
		return false
	}

	d := s.latest(p, func(d *Delivery) bool { return d.Accepted() && len(d.Entries) > 0 })
	conflictsWithAcked := m.Last.Term < p.last.Term && m.Last.Index >= p.last.Index
	switch {
	case j.isInvented(s, m):
		accepts := j.claimStep(s, p)
		if d != nil {
			accepts = j.Arrival(d)
		}
		reveals.Text += " No leader has sent it such an entry."
		j.violation(&replacesConflict, s.id, textf("%v stored an entry at the wrong index", s.id),
			inferred(accepts), reveals)
	case conflictsWithAcked && j.mayHave(s, m.Last) && (d == nil || d.Term == p.term):
		accepts := j.claimStep(s, p)
		accepts.Text += " It must also delete its own entries from the first conflict on."
		j.violation(&replacesConflict, s.id,
			textf("%v kept an entry that conflicts with its leader's", s.id),
			j.creation(m.Last), inferred(accepts), reveals)
	default:
		return false
	}
	return true
}
