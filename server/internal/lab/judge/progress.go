package judge

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/lab/dialect"
)

// progress records what has happened since the last fault ended.
type progress struct {
	faulty bool
	since  raft.Time

	term    raft.Term   // the highest that any server has had
	leader  raft.NodeID // of that term; 0 for none
	ledFrom raft.Time
	ledLast raft.Time // when it last acted as leader
	settled bool      // a leader has stayed in office for a while

	firstTerm  raft.Term // term at the time since
	leaders    int
	candidates []raft.NodeID
	// searchAt is when a leader last moved back in its search for the end of a follower's log.
	searchAt raft.Time
	lowest   map[[2]raft.NodeID]raft.Index

	offered map[int64]raft.Term // the writes that a leader has taken, and in which term
	first   offer               // the first of them since one was last committed
	// commit is the first write of the current term that was applied or acknowledged. A new leader
	// need not announce earlier commits before it has committed a write of its own.
	commit application
	index  int64 // of that one
}

// offer is a write that a leader has taken.
type offer struct {
	server raft.NodeID
	at     raft.Time
	value  int64
	tries  int       // how many writes were taken from this one on
	term   raft.Term // of the last of them
}

// Faulty records whether a fault is in effect. If there is none, the time to recover counts from
// the given time, which may be in the future if a delayed message is still on its way.
func (j *Judge) Faulty(faulty bool, from raft.Time) {
	p := &j.progress
	*p = progress{faulty: faulty, since: max(p.since, from), term: p.term, leader: p.leader,
		ledFrom: max(p.since, from), firstTerm: p.term}
}

func (p *progress) sawTerm(term raft.Term) {
	if term > p.term {
		p.term, p.leader, p.commit = term, 0, application{}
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

func (p *progress) led(now raft.Time, id raft.NodeID, term raft.Term) {
	if p.sawTerm(term); term < p.term {
		return
	}
	if p.leader != id || p.leaders == 0 {
		p.leader, p.ledFrom, p.leaders = id, max(now, p.since), p.leaders+1
	}
	p.ledLast = now
}

func (p *progress) rejected(now raft.Time, d *Delivery) {
	if p.lowest == nil {
		p.lowest = map[[2]raft.NodeID]raft.Index{}
	}
	link := [2]raft.NodeID{d.From, d.To}
	if lowest, seen := p.lowest[link]; seen && d.Prev.Index < lowest && p.leaders < 3 {
		p.searchAt = now
	} else if seen && d.Prev.Index >= lowest {
		return
	}
	p.lowest[link] = d.Prev.Index
}

// Offered records that a server has been given a write, and has not refused it.
func (j *Judge) Offered(id raft.NodeID, value int64) {
	p := &j.progress
	if p.faulty || j.now < p.since || p.leader != id && p.term > 0 {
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
	if p.first, p.settled = (offer{}), true; term == p.term && p.commit.server == 0 {
		p.commit, p.index = application{id, now, value}, index
	}
}

// Patience returns how long a healthy cluster may take for each step of its recovery. It is longer
// than a process needs to report a deadlock, which is the better explanation.
func (j *Judge) Patience() raft.Time { return max(14*raft.Second, 15*j.Timeout) }

// Leader returns the leader of the highest term, or 0.
func (j *Judge) Leader() raft.NodeID { return j.progress.leader }

// Settled reports whether a leader has stayed in office for a while since the last fault.
func (j *Judge) Settled() bool {
	p := &j.progress
	p.settled = p.settled || p.leader != 0 && p.leaders > 0 && j.now-p.ledFrom >= 3*j.Timeout
	return p.settled
}

// Commits reports whether a write has been committed since the last fault.
func (j *Judge) Commits() bool { return j.progress.commit.server != 0 }

// Recovered reports whether a write since the last fault has reached all servers.
func (j *Judge) Recovered() bool { return j.Commits() && j.straggler() == nil }

// straggler returns a server that lacks the first write that was committed since the last fault.
func (j *Judge) straggler() *server {
	p := &j.progress
	places := j.History.places[p.commit.value]
	for _, s := range j.servers[1:] {
		if j.Applies && s.service.index < p.index ||
			!j.Applies && len(places) == 1 && !j.mayHave(s, places[0]) {
			return s
		}
	}
	return nil
}

// CheckProgress reports a healthy cluster that has taken too long to recover.
func (j *Judge) CheckProgress() {
	p := &j.progress
	late := func(from raft.Time) bool { return j.now > max(from, p.searchAt)+j.Patience() }
	if settled := j.Settled(); p.faulty || !late(p.since) || j.finding != nil {
		return
	} else if !settled && (j.Dialect.Votes || j.Applies || p.first.server == 0) {
		j.noLeader()
		return
	}
	switch s := j.straggler(); {
	case !j.Commits() && p.first.server != 0 && late(p.first.at) &&
		(p.first.term == p.term && p.first.tries == 1 || p.first.tries >= 3):
		j.noCommit()
	case j.Commits() && s != nil && late(p.commit.at):
		j.leftBehind(s)
	}
}
