package judge

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// progress holds the state of the liveness checks. It is reset whenever a fault starts or ends.
type progress struct {
	faulty bool
	since  raft.Time

	term    raft.Term   // highest term of any server
	leader  raft.NodeID // leader of that term; 0 if there is none
	ledFrom raft.Time
	ledLast raft.Time // when the leader last acted as leader
	settled bool      // a leader has been stable, or has committed a write
	lasted  bool      // a leader has been stable

	outdated outdatedLeader // the last server that acted as the leader of an earlier term

	firstTerm  raft.Term // value of term when the last fault ended
	leaders    int
	candidates []raft.NodeID
	// repairedAt is when a leader last lowered nextIndex for a follower, or a follower last
	// accepted old entries. Either counts as progress.
	repairedAt raft.Time
	lowest     map[[2]raft.NodeID]raft.Index

	offered map[int64]raft.Term // values that a leader has accepted, with the term
	first   offer               // first write accepted since the last commit
	// The commit field records the first write of the current term that was applied or
	// acknowledged. Writes from earlier terms are ignored, because a new leader need not report
	// them as committed until it has committed an entry of its own term.
	commit firstApply
	index  int64 // applied index of commit

	reads reads
}

// outdatedLeader is a server that acted as the leader of a term while another was in a later one.
type outdatedLeader struct {
	id   raft.NodeID
	term raft.Term
	at   raft.Time
}

// offer is a client write that a leader has accepted.
type offer struct {
	server raft.NodeID
	at     raft.Time
	value  int64
	tries  int       // tries counts this write and the writes that were accepted after it.
	term   raft.Term // term in which the last write counted in tries was accepted
}

// Faulty records whether any fault is active, and restarts the liveness checks. The time to recover
// is measured starting at from, which is in the future if a delayed message is still in flight.
func (j *Judge) Faulty(faulty bool, from raft.Time) {
	p := &j.progress
	*p = progress{faulty: faulty, since: max(p.since, from), term: p.term, leader: p.leader,
		ledFrom: max(p.since, from), firstTerm: p.term}
}

func (p *progress) sawTerm(term raft.Term) {
	if term > p.term {
		p.term, p.leader, p.commit = term, 0, firstApply{}
		clear(p.lowest)
	}
}

func (p *progress) campaigned(m *Message) {
	if m.Kind == dialect.Vote {
		p.sawTerm(m.Term)
	}
	if !slices.Contains(p.candidates, m.From) {
		p.candidates = append(p.candidates, m.From)
	}
}

// sawReply updates s.lastTerm from a reply that s sends. A server that accepts an append as soon as
// it arrives is in the leader's term, whatever term it has shown before.
func (s *server) sawReply(reply *Message) {
	switch d := reply.Request; {
	case d.Kind == dialect.Append && reply.Answer == dialect.Yes && reply.SentAt == d.At:
		s.lastTerm = max(d.Term, reply.Term)
	case d.Kind != dialect.PreVote && d.Kind != dialect.Other:
		s.lastTerm = max(s.lastTerm, reply.Term)
	}
}

// newestServer returns the server with the highest lastTerm.
func (j *Judge) newestServer() *server {
	return slices.MaxFunc(j.servers[1:],
		func(a, b *server) int { return cmp.Compare(a.lastTerm, b.lastTerm) })
}

// led records that s acts as the leader of a term. It counts as the cluster's leader unless some
// server is in a later term. The highest term of the cluster can fall, because a candidate need not
// save its term before it asks for votes, and may lose it in a restart.
func (j *Judge) led(s *server, term raft.Term) {
	p, now, id := &j.progress, j.now, s.id
	s.lastTerm = max(s.lastTerm, term)
	p.sawTerm(term)

	if term < p.term {
		if j.newestServer().lastTerm > term {
			p.outdated = outdatedLeader{id, term, now}
			return
		}
		p.term = term
		p.firstTerm = min(p.firstTerm, term)
		p.leader = 0
		p.commit = firstApply{}
	}

	if p.leader != id || p.leaders == 0 {
		p.leader = id
		p.ledFrom = max(now, p.since)
		p.leaders++
	}
	p.ledLast = now
}

func (p *progress) rejected(now raft.Time, d *Delivery) {
	if p.lowest == nil {
		p.lowest = map[[2]raft.NodeID]raft.Index{}
	}
	link := [2]raft.NodeID{d.From, d.To}
	if lowest, seen := p.lowest[link]; seen && d.Prev.Index < lowest && p.leaders < 3 {
		p.repairedAt = now
	} else if seen && d.Prev.Index >= lowest {
		return
	}
	p.lowest[link] = d.Prev.Index
}

// Offered records that a server has received a client's write and has not rejected it.
func (j *Judge) Offered(id raft.NodeID, value int64) {
	j.offeredAt[value] = j.now
	j.offeredInOutage(id, value)
	p := &j.progress
	if p.faulty || j.now < p.since || (p.leader != id && p.term > 0) {
		return
	}
	if p.offered == nil {
		p.offered = map[int64]raft.Term{}
	}
	if p.first.server == 0 {
		p.first = offer{server: id, at: j.now, value: value}
	}
	p.offered[value], p.first.term, p.first.tries = p.term, p.term, p.first.tries+1
}

func (p *progress) done(now raft.Time, id raft.NodeID, value, index int64) {
	term, offered := p.offered[value]
	if !offered {
		return
	}
	p.first, p.settled = (offer{}), true
	if term == p.term && p.commit.server == 0 {
		p.commit, p.index = firstApply{id, now, value}, index
	}
}

// outdatedLeader returns the leader of an earlier term if it is still active, or nil.
func (j *Judge) outdatedLeader() *outdatedLeader {
	old := &j.progress.outdated
	if old.id == 0 || j.now-old.at > j.Timeout || j.newestServer().lastTerm <= old.term {
		return nil
	}
	return old
}

// noLeaderTexts returns the title and the last sentence for a cluster that has had no leader for
// the duration waited. If the leader of an earlier term is still active, both reflect that.
func (j *Judge) noLeaderTexts(waited string) (title, sentence string) {
	old, newest := j.outdatedLeader(), j.newestServer()
	if old == nil {
		return "No leader is elected", textf("After %s there is still no leader.", waited)
	}
	return "No leader is elected for the latest term",
		textf("After %s, %v still acts as the leader of term %d, although %v is in term %d.",
			waited, old.id, old.term, newest.id, newest.lastTerm)
}

// Patience returns the liveness timeout: how long a fault-free cluster may take for each stage of
// recovery. The timeout is long enough for the deadlock detectors to fire first, so that a deadlock
// is not reported as a mere lack of progress. A program for Config.Strict has no threads, so it
// cannot deadlock.
func (j *Judge) Patience() raft.Time {
	if j.Strict {
		return max(6*raft.Second, 15*j.Timeout)
	}
	return max(14*raft.Second, 15*j.Timeout)
}

// SeesLeaders reports whether the judge would notice a leader, from its messages or from GetState.
// If not, it cannot check progress.
func (j *Judge) SeesLeaders() bool { return j.Applies || !j.Dialect.HidesLeader }

// Leader returns the leader of the highest term, or 0.
func (j *Judge) Leader() raft.NodeID { return j.progress.leader }

// Settled reports whether, since the last fault, a leader has committed a write or has stayed
// leader for three election timeouts.
func (j *Judge) Settled() bool {
	p := &j.progress
	p.lasted = p.lasted || (p.leader != 0 && p.leaders > 0 && j.now-p.ledFrom >= 3*j.Timeout)
	p.settled = p.settled || p.lasted
	return p.settled
}

// HasFaults reports whether any fault is active.
func (j *Judge) HasFaults() bool { return j.progress.faulty }

// HasSettled reports whether a leader is known to have been stable since the last fault.
func (j *Judge) HasSettled() bool { return j.progress.lasted }

// Commits reports whether a write has been committed since the last fault.
func (j *Judge) Commits() bool { return j.progress.commit.server != 0 }

// AwaitsOnlyWrite reports whether the current leader has accepted exactly one write that is not
// yet committed. It must commit that write without the help of another.
func (j *Judge) AwaitsOnlyWrite() bool {
	p := &j.progress
	return p.first.tries == 1 && p.first.term == p.term
}

// Recovered reports whether a write that was committed after the last fault has reached all
// servers.
func (j *Judge) Recovered() bool { return j.Commits() && j.straggler() == nil }

// straggler returns a server that lacks the first write committed since the last fault, or nil.
func (j *Judge) straggler() *server {
	p := &j.progress
	places := j.History.places[p.commit.value]
	for _, s := range j.servers[1:] {
		hasNotApplied := j.Applies && s.service.index < p.index
		hasNotReceived := !j.Applies && len(places) == 1 && !j.mayHave(s, places[0])
		if hasNotApplied || hasNotReceived {
			return s
		}
	}
	return nil
}

// keepsElecting reports whether, for Config.Strict, many leaders have followed each other for the
// whole liveness timeout without a reason. That they commit writes does not excuse it.
func (j *Judge) keepsElecting() bool {
	const minLeaders = 5
	return j.Strict && !j.progress.lasted && j.progress.leaders >= minLeaders &&
		!slices.ContainsFunc(j.servers, func(s *server) bool {
			return j.now <= s.forcedAt+j.Patience()
		})
}

// CheckProgress reports a liveness violation if a fault-free cluster has not recovered in time.
func (j *Judge) CheckProgress() {
	if !j.SeesLeaders() {
		return
	}
	j.checkSilence()

	p := &j.progress
	late := func(from raft.Time) bool { return j.now > max(from, p.repairedAt)+j.Patience() }
	// The method Settled has a side effect: it sets p.lasted once a leader has been stable for long
	// enough. Call Settled before the early return below, so that such a leader is not missed.
	settled := j.Settled()
	if p.faulty || !late(p.since) || j.finding != nil {
		return
	}

	expectsLeader := j.Dialect.Votes || j.Applies || p.first.server == 0
	if (!settled && expectsLeader) || j.keepsElecting() {
		j.reportNoLeader()
		return
	}

	s := j.straggler()
	hasOverdueWrite := p.first.server != 0 && late(p.first.at)
	expectsCommit := j.AwaitsOnlyWrite() || p.first.tries >= 3
	switch {
	case !j.Commits() && hasOverdueWrite && expectsCommit:
		j.reportNoCommit()
	case j.Commits() && s != nil && late(p.commit.at):
		j.reportStraggler(s)
	case j.Recovered():
		j.checkReads()
	}
}
