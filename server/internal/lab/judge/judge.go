// Package judge checks a user's Raft by its messages and by what it applies. It reports under the
// property names of package check, which cannot be used directly because it needs every decision
// and every saved state of a server.
//
// The judge never assumes how a program works inside. For each server it keeps two bounds on the
// log: what the server must still have, because it acknowledged it, and what it may have, because
// it was sent there. A rule is broken only if no log between the bounds explains a message.
//
// A program may handle a request at any time between its delivery and its reply, and may send a
// request long after it was formed. It may also refuse any request. So a reply is compared only
// with what was certain when the request arrived, and a refusal alone is never a violation.
package judge

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/lab/dialect"
	"github.com/raftarium/raftarium/server/internal/lab/verdict"
)

// Config is what is known about a program before a run.
type Config struct {
	Dialect *dialect.Dialect
	Servers int
	// Applies is true if the servers report what they apply.
	Applies bool
	// Timeout is the program's election timeout, as measured.
	Timeout raft.Time
}

// Message is a message between two servers.
type Message struct {
	dialect.Meaning
	From, To raft.NodeID
	SentAt   raft.Time
	// Request is the delivery that a reply answers; nil if that is not known.
	Request *Delivery
}

// Delivery is the arrival of a message. A duplicated message has several.
type Delivery struct {
	*Message
	At raft.Time

	answer   dialect.Answer
	answered bool
	fits     bool      // the receiver may have the entry before the append
	floor    termFloor // of the receiver, when the request arrived
	required promise   // the same
}

// Accepted reports whether the receiver has replied with yes.
func (d *Delivery) Accepted() bool { return d.answer == dialect.Yes }

// Finding is a broken rule.
type Finding struct {
	Rule   *Rule
	Server raft.NodeID
	Title  string
	At     raft.Time // of the wrong decision
	Story  []verdict.Step
	Detail string
	// Loss is set if the server has lost entries, so that a replay can show that when it happens.
	Loss *Loss
	// Ambiguous is set if a loss of entries at some earlier time would also explain the finding.
	// Making the server campaign shortly before At shows whether there was one.
	Ambiguous bool
}

// Loss says that a server's log ended at Last after the time At.
type Loss struct {
	Server raft.NodeID
	At     raft.Time
	Last   dialect.Mark
}

// Judge checks one run. It keeps only the first finding.
type Judge struct {
	Config
	// History has the entries of all leaders.
	History *History

	now       raft.Time
	servers   []*server // by ID; the first is unused
	leaders   map[raft.Term]*leadership
	committed dialect.Mark // the last entry that was found to be committed
	applied   map[int64]application
	progress  progress
	finding   *Finding
	suspect   raft.NodeID
}

// server is what is known about one server.
type server struct {
	id       raft.NodeID
	bootedAt raft.Time // 0 before its first restart
	forcedAt raft.Time // when the lab last made its election timeout expire
	votes    map[raft.Term]vote
	asked    map[campaign]bool
	// shown is the highest term that it has had since it started, and promised the highest in which
	// it has voted or accepted entries.
	shown, promised termFloor
	heardTerm       raft.Term // the highest term of the appends and snapshots that it has received

	acked promise // entries that it must keep, also over a restart
	sent  promise // entries that it has sent as leader, and may not have saved yet
	// may has, for each term, the last entry of that term that the server can have.
	may map[raft.Term]raft.Index
	// maySnapshot is set if it may have any committed entry, and mayAnything if it has received
	// entries that could not be read.
	maySnapshot, mayAnything bool

	requests   []*Delivery // all that it has received
	replies    []*Delivery
	snapshotAt raft.Time // when its service last took a snapshot
	service    service
}

// termFloor is a term that a server is known to have reached.
type termFloor struct {
	term raft.Term
	at   raft.Time
	how  string // a verb phrase for the story, such as "leads term 3"
}

// New returns a judge for a cluster that has not started yet.
func New(cfg Config) *Judge {
	j := &Judge{Config: cfg, History: newHistory(), leaders: map[raft.Term]*leadership{},
		applied: map[int64]application{}}
	for id := range cfg.Servers + 1 {
		j.servers = append(j.servers, &server{id: raft.NodeID(id), votes: map[raft.Term]vote{},
			asked: map[campaign]bool{}, may: map[raft.Term]raft.Index{}})
	}
	return j
}

// Finding returns the first broken rule, or nil.
func (j *Judge) Finding() *Finding { return j.finding }

// Report records a finding that was made outside the judge, unless there is an earlier one.
func (j *Judge) Report(f *Finding) {
	if j.finding == nil {
		j.finding = f
	}
}

// TakeSuspect returns a server that seems to have lost entries, or 0. If it is cut off, its next
// vote request will show where its log ends.
func (j *Judge) TakeSuspect() raft.NodeID {
	id := j.suspect
	j.suspect = 0
	return id
}

// Advance sets the time of the observations that follow.
func (j *Judge) Advance(now raft.Time) { j.now = now }

func (j *Judge) majority() int { return j.Servers/2 + 1 }

// Restarted records that a server has started again with only what it had saved.
func (j *Judge) Restarted(id raft.NodeID) {
	s := j.servers[id]
	s.bootedAt, s.shown, s.sent, s.service = j.now, termFloor{}, promise{}, service{}
	clear(s.asked)
}

// Forced records that the lab is making a server's election timeout expire.
func (j *Judge) Forced(id raft.NodeID) { j.servers[id].forcedAt = j.now }

// Sent checks a message that a server sends.
func (j *Judge) Sent(m *Message) {
	s := j.servers[m.From]
	switch {
	case m.Reply && m.Request != nil:
		j.replied(s, m)
	case m.Reply:
	case m.Kind == dialect.Vote || m.Kind == dialect.PreVote:
		j.campaigns(s, m)
	case m.Kind == dialect.Append || m.Kind == dialect.Snapshot:
		j.leads(s, m.Term, "sends "+j.describe(m)+" to "+m.To.String())
		j.replicates(s, m)
	}
}

// Delivered records the arrival of a message.
func (j *Judge) Delivered(m *Message) *Delivery {
	s := j.servers[m.To]
	d := &Delivery{Message: m, At: j.now, floor: s.floor()}
	if m.Opaque {
		s.mayAnything, s.acked, s.sent = true, promise{}, promise{}
	}
	if m.Reply {
		s.replies = append(s.replies, d)
		return d
	}
	s.requests = append(s.requests, d)
	switch m.Kind {
	case dialect.Append, dialect.Snapshot:
		j.hearsLeader(s, d)
	case dialect.Other:
		s.maySnapshot = s.maySnapshot || !m.Forwarded
	}
	d.required = s.required()
	return d
}

func (s *server) floor() termFloor {
	if s.shown.term > s.promised.term {
		return s.shown
	}
	return s.promised
}

func (f *termFloor) raise(term raft.Term, at raft.Time, how func() string) {
	if term > f.term {
		*f = termFloor{term, at, how()}
	}
}

// replied checks a reply.
func (j *Judge) replied(s *server, reply *Message) {
	d := reply.Request
	if d.answered {
		return
	}
	d.answered, d.answer = true, reply.Answer
	if d.Kind != dialect.PreVote && reply.Term > d.Term {
		d.answer = dialect.No // the sender must step down, whatever else the reply says
	}
	if d.Kind == dialect.Append && d.answer == dialect.No {
		j.rejects(s, d, reply)
	}
	if d.answer != dialect.Yes || d.Kind != dialect.Vote && d.Kind != dialect.Append {
		return
	}
	if d.Term < d.floor.term && (d.Kind == dialect.Vote || len(d.Entries) > 0) {
		j.acceptsOldTerm(s, d)
	}
	if d.Kind == dialect.Vote {
		j.grants(s, d)
	} else {
		j.accepts(s, d, reply)
	}
}

// State checks what a server says about its term and role.
func (j *Judge) State(id raft.NodeID, term raft.Term, leader bool) {
	s := j.servers[id]
	s.shown.raise(term, j.now, func() string { return textf("is in term %d", term) })
	j.progress.sawTerm(term)
	if leader {
		j.leads(s, term, "says so in GetState")
	}
}
