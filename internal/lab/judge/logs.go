package judge

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// requiredPrefix is a prefix of the log that a server must have, with the reason why.
type requiredPrefix struct {
	last dialect.Mark
	at   raft.Time
	term raft.Term // the term in which the server acknowledged or sent the prefix
	by   *Delivery // the append that the server acknowledged; nil if it was the leader
	// counted is set if the server, as leader, counted its own copy for a commit.
	counted bool
}

// required returns the longest prefix that the server must have now.
func (s *server) required() requiredPrefix {
	if lessUpToDate(s.acked.last, s.sent.last) {
		return s.sent
	}
	return s.acked
}

// mayHave reports whether the log of s may contain e.
func (j *Judge) mayHave(s *server, e dialect.Mark) bool {
	if l := j.leaders[e.Term]; e.Index == 0 || s.mayAnything || (l != nil && l.id == s.id) {
		return true
	}
	for term, index := range s.upperBound {
		if j.History.mayContain(dialect.Mark{Index: index, Term: term}, e) {
			return true
		}
	}
	return (s.maySnapshot && j.isCommitted(e)) || j.mayHaveLedUnseen(s, e.Term)
}

// bestPossible returns the last entry of the most up-to-date log that s may have.
func (j *Judge) bestPossible(s *server) dialect.Mark {
	var best dialect.Mark
	consider := func(m dialect.Mark) {
		if lessUpToDate(best, m) {
			best = m
		}
	}
	if s.mayAnything {
		return dialect.Mark{Index: unlimited, Term: unlimited}
	}
	for term, index := range s.upperBound {
		consider(dialect.Mark{Index: index, Term: term})
	}
	if term := j.lastUnseenLeadership(s); term != 0 {
		consider(dialect.Mark{Index: unlimited, Term: term})
	}
	for term, l := range j.leaders {
		if l.id == s.id { // a leader may have created entries that it never sent
			consider(dialect.Mark{Index: unlimited, Term: term})
		} else if s.maySnapshot {
			consider(j.committedIn(term))
		}
	}
	return best
}

// unlimited is larger than any index or term.
const unlimited = 1 << 40

// checkReplication checks an append or a snapshot that a leader sends.
func (j *Judge) checkReplication(s *server, m *Message) {
	l := j.leaders[m.Term]
	if l == nil || l.id != s.id {
		return
	}
	j.checkAppend(s, m)
	if e, changed := j.History.recordEntries(&m.Meaning); changed {
		j.reportChangedEntry(s, e)
		return
	}
	if j.mayBeStale(s) && s.floor().term > m.Term {
		return // the entries and the commit index may have been read in the later term
	}
	if end := m.End(); len(m.Entries) > 0 {
		if lessUpToDate(l.last, end) {
			l.last = end
		}
		if s.leaderTerm < m.Term && l.since >= s.bootedAt && lessUpToDate(s.sent.last, end) {
			s.sent = requiredPrefix{last: end, at: j.now, term: m.Term}
		}
	}
	if m.Commit > 0 {
		j.checkLeaderCommit(s, l, m)
	}
}

// firstSending returns an explanation step for the first append that carried e.
func (j *Judge) firstSending(e dialect.Mark) step {
	for _, s := range j.servers[1:] {
		for _, d := range s.requests {
			if slices.ContainsFunc(d.Entries, func(o dialect.Entry) bool { return o.Mark == e }) {
				return stepAt(d.SentAt, d.From, "%v sends %s.", d.From, j.entry(e))
			}
		}
	}
	return j.at(0, "An earlier message had %s.", j.entry(e))
}

// updateBounds updates the bounds on a server's log when an append or a snapshot arrives.
func (j *Judge) updateBounds(s *server, d *Delivery) {
	s.leaderTerm = max(s.leaderTerm, d.Term)
	if d.Kind == dialect.Snapshot {
		s.maySnapshot = true
	}
	if l := j.leaders[d.Term]; l != nil && d.Term >= d.floor.term {
		// The server may now delete any entry that this leader does not have.
		s.acked.last = j.sharedWith(l, d.Term, s.acked.last)
		s.sent.last = j.sharedWith(l, d.Term, s.sent.last)
	}
	if d.Kind != dialect.Snapshot && (!d.HasPrev || !j.extendBound(s, d)) {
		return
	}
	// A program may handle an out-of-order append after the preceding append or snapshot.
	for again := true; again; {
		again = false
		for _, waiting := range s.requests[max(len(s.requests)-64, 0):] {
			if waiting.HasPrev && !waiting.prevMatches && !waiting.answered &&
				j.extendBound(s, waiting) {
				again = true
			}
		}
	}
}

// sharedWith returns the longest prefix of the log ending with last that the leader l is known to
// have.
func (j *Judge) sharedWith(l *leadership, term raft.Term, last dialect.Mark) dialect.Mark {
	if last.Term >= term {
		return last
	}
	return j.History.common(last, l.last)
}

// extendBound adds the entries of an append to the upper bound on the receiver's log, provided that
// the receiver may have the entry at prevLogIndex. It reports whether that is the case.
func (j *Judge) extendBound(s *server, d *Delivery) bool {
	d.prevMatches = d.Prev.Term == 0 || j.mayHave(s, d.Prev)
	if d.prevMatches {
		if end := d.End(); len(d.Entries) > 0 {
			s.upperBound[end.Term] = max(s.upperBound[end.Term], end.Index)
		}
	}
	return d.prevMatches
}

// checkAccept checks an append that a server has accepted. Accepted heartbeats are ignored, because
// a correct program may skip the log consistency check for them.
func (j *Judge) checkAccept(s *server, d *Delivery, reply *Message) {
	if len(d.Entries) == 0 {
		return
	}
	end := d.End()
	if reply.HasMatch && reply.Match < end.Index {
		if reply.Match <= d.Prev.Index {
			return
		}
		end = d.Entries[reply.Match-d.Prev.Index-1].Mark
	}
	if !d.prevMatches && !j.mayHave(s, d.Prev) {
		j.reportGap(s, d)
		return
	}
	s.durableTerm.raise(d.Term, j.now, func() string {
		return textf("accepts %s from %v", j.describeWithTerm(d.Message), d.From)
	})
	// A newer leader may have replaced the entries between the delivery and this reply.
	if s.leaderTerm == d.Term && !j.History.Contains(s.acked.last, end) {
		s.acked = requiredPrefix{last: end, at: j.now, term: d.Term, by: d}
		j.recordCatchUp(s, end)
	}
}

// recordCatchUp is called when s has newly acknowledged the entries up to last. If that entry was
// written before a fault last began or ended, s is still catching up. That counts as progress,
// however slow it is.
func (j *Judge) recordCatchUp(s *server, last dialect.Mark) {
	offeredAt, isWrite := j.offeredAt[j.History.Value(last)]
	if !isWrite {
		return
	}
	if offeredAt < j.progress.since {
		j.progress.repairedAt = j.now
	}
	if offeredAt < j.outage.since && j.reachable(s.id) {
		j.outage.repairedAt = j.now
	}
}

func (j *Judge) reportGap(s *server, d *Delivery) {
	var story []step
	if p := s.required(); p.last.Index > 0 {
		story = append(story, j.prefixStep(s, p))
	}
	j.violation(&matching, s.id, textf("%v accepted entries although its log did not match", s.id),
		append(story, stepAt(d.SentAt, d.From, "%v sends %s to %v. The entry before is entry %d "+
			"of term %d, which %v has never received.", d.From, j.describe(d.Message), s.id,
			d.Prev.Index, d.Prev.Term, s.id),
			wrong(j.arrival(d, "%v accepts the append.", s.id)))...)
}

// recordRejection records a rejected append. If the append matches entries that the server has
// acknowledged, the server is suspected of having lost them.
func (j *Judge) recordRejection(s *server, d *Delivery, reply *Message) {
	if reply.Term > d.Term || !d.HasPrev {
		return
	}
	j.progress.rejected(j.now, d)
	if j.reachable(s.id) {
		j.outage.repairedAt = j.now
	}
	if p := d.required.last; d.Prev.Index > 0 && d.End().Index >= p.Index &&
		j.History.Contains(p, d.Prev) {
		j.suspect = s.id
	}
}

// checkClaim compares the last entry in a vote request with the entries that the candidate must
// have.
func (j *Judge) checkClaim(s *server, m *Message) {
	p := s.required()
	if !lessUpToDate(m.Last, p.last) && !j.isInvented(s, m) {
		return
	}
	reveals := j.at(s.id, "%v asks for votes, and says that its log %s.", s.id, endsAt(m.Last))
	if s.forcedAt == j.now {
		reveals.Text = textf("The lab lets %v's election timeout expire. %s", s.id, reveals.Text)
	}
	if !j.reportStored(s, m, reveals) {
		j.reportLoss(s, p, m.Last, reveals)
	}
}
