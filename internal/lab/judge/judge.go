// Package judge checks a user's Raft implementation as a black box, from its messages and the
// entries that it applies. It reports violations under the property names of package check. That
// package cannot be used directly, because it needs every internal decision and all persisted
// state.
//
// For each server the judge maintains two bounds on the log. The lower bound is the entries that
// the server must still have, because it acknowledged them. The upper bound is the entries that it
// may have, because they were sent to it. The judge reports a violation only if no log between
// these bounds can explain a message.
//
// A correct program may handle a request at any time between its delivery and its reply, may send a
// request long after creating it, and may reject any request. A reply is therefore compared only
// with the facts that were certain when the request arrived, and a rejection alone is never a
// violation.
package judge

import (
	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// Config describes the program and the cluster that a Judge checks.
type Config struct {
	Dialect *dialect.Dialect
	Servers int
	// The Applies field is true if the servers report the entries that they apply, as in the MIT
	// lab.
	Applies  bool
	Handlers bool // see step.Info.Handlers
	// ReadsSnapshots is the program's step.Tester.ReadsSnapshots. Without it, the first entry that
	// a server applies after a restart may be one that its saved snapshot covers.
	ReadsSnapshots bool
	// Timeout is the program's election timeout, as measured in the trial run.
	Timeout raft.Time
	// Strict adds the checks in the files strict*.go. They are sound only if the program
	// handles each message completely when it arrives, reports every change of its term and role,
	// and numbers its entries in messages as it does for its state machine.
	Strict bool
	// NeedsNoVotes allows a server to lead without the votes of a majority.
	NeedsNoVotes bool
	// KeepsTimer allows a server to grant a vote without restarting its election timer.
	KeepsTimer bool
	// AwaitsLoss postpones the report that a leader has committed an entry of an earlier term,
	// until that entry is lost or another rule is violated.
	AwaitsLoss bool
	// IgnoresAnswers lets a run continue after a wrong answer to a client, so that the later
	// messages can show its cause.
	IgnoresAnswers bool
}

// Message is a message between two servers.
type Message struct {
	dialect.Meaning
	From, To raft.NodeID
	SentAt   raft.Time
	// Request is the delivered request that a reply answers, or nil if that request is unknown.
	Request *Delivery
	// MayBeVote is set for a pre-vote request that could also be a vote request. Granting it does
	// not bind the voter, but may count for the sender's majority.
	MayBeVote bool
}

// Delivery is one arrival of a message. A duplicated message has several deliveries.
type Delivery struct {
	*Message
	At raft.Time

	answer      dialect.Answer
	answered    bool
	isCurrent   bool           // it is a reply that its receiver awaits; see server.awaits
	resumedAt   raft.Time      // time of the reply, if a pause has delayed it; otherwise 0
	prevMatches bool           // the receiver may have the entry at prevLogIndex
	floor       termFloor      // lower bound on the receiver's term when the request arrived
	required    requiredPrefix // lower bound on the receiver's log when the request arrived
}

// Accepted reports whether the receiver granted the vote or accepted the append.
func (d *Delivery) Accepted() bool { return d.answer == dialect.Yes }

// Finding is a violation of a Rule, with a step-by-step explanation in Story.
type Finding struct {
	Rule   *Rule
	Server raft.NodeID
	Title  string
	At     raft.Time // time of the wrong decision
	Story  []verdict.Step
	Detail string
	// Verbatim lists the program's own texts that Title and Story quote, such as the message of a
	// panic. They are left as they are when the servers are given the program's names.
	Verbatim []string
	// The Loss field is set if the server lost log entries. A replay uses it to display the
	// truncation at the time when it happened.
	Loss *Loss
	// Holders is set if a leader committed an entry that no majority has. It lists the servers that
	// may have the entry.
	Holders []raft.NodeID
	// Index is the index of the entry that a leader has committed too early, or 0.
	Index raft.Index
	// RewoundTo is the index of the snapshot that moved the state machine backwards in the marked
	// step, or 0.
	RewoundTo int64
	// Ambiguous is set if the finding could also be explained by an earlier loss of entries. The
	// caller can find out by replaying the run and forcing the server to campaign just before At.
	Ambiguous bool
	// AcknowledgedAt is set if the finding assumes that the server stored the entries that it
	// acknowledged at that time. The caller can check that by forcing it to campaign right after.
	AcknowledgedAt raft.Time
	// Lost lists the messages that had been lost by the time of the finding.
	Lost []LostMessage
	// Omissions lists the possible causes of a lack of progress, the likeliest first.
	Omissions []Omission
	// Where is the location of a crash, such as "raft.go:217". It is empty if that is unknown.
	Where string
	// Client is the name of the Maelstrom client that got a wrong answer, or empty.
	Client string
	// Flood is set if the server has exceeded a limit on the number or the size of its messages.
	Flood bool
}

// Loss records that a server's log was truncated after the entry Last at time At.
type Loss struct {
	Server raft.NodeID
	At     raft.Time
	Last   dialect.Mark
}

// Judge checks one run. It keeps only the first finding.
type Judge struct {
	Config
	// History records the entries of all leaders.
	History *History

	now       raft.Time
	servers   []*server // indexed by ID; element 0 is unused
	leaders   map[raft.Term]*leadership
	committed dialect.Mark // highest entry known to be committed
	applied   map[int64]firstApply
	offeredAt map[int64]raft.Time // when each client's value reached a server
	commands  map[int64]*command  // by value
	lost      []LostMessage
	progress  progress
	finding   *Finding
	postponed *Finding // see Config.AwaitsLoss
	suspect   raft.NodeID

	highestApplied int64 // the highest key of applied

	outage         outage
	blocked        []blockedCall
	disturbedUntil raft.Time // until when the lab interferes with messages or threads
	hasCommitted   bool      // a client's write has been applied or acknowledged
}

// server holds the facts and bounds that the judge has derived for one server.
type server struct {
	id        raft.NodeID
	bootedAt  raft.Time // time of the last restart; 0 if there was none
	forcedAt  raft.Time // when the lab last forced its election timeout to expire
	votes     map[raft.Term]vote
	campaigns map[campaign]bool
	// observedTerm is the highest term that the server has shown since its last restart.
	// durableTerm is the highest term in which it voted or accepted entries, which must survive a
	// restart.
	observedTerm, durableTerm termFloor
	leaderTerm                raft.Term // highest term of any append or snapshot received
	// lastTerm is the server's current term, as far as its messages and GetState reveal it. Unlike
	// observedTerm, it is not a lower bound that the checks enforce. A restart does not reset it,
	// and it decreases only when the server reveals a lower term.
	lastTerm raft.Term

	acked requiredPrefix // entries that the server must keep, even across a restart
	sent  requiredPrefix // entries that the server sent as leader, possibly unpersisted
	// upperBound maps each term to the highest index of that term that the server may have.
	upperBound map[raft.Term]raft.Index
	// maySnapshot is set if the server may have received a snapshot, and so may have any committed
	// entry. mayAnything is set if it received entries that the lab could not parse.
	maySnapshot, mayAnything bool

	storage, crashed storage // now, and at the last crash

	requests   []*Delivery // all requests received, oldest first
	replies    []*Delivery
	snapshotAt raft.Time // when its state machine last took a snapshot
	service    service
	pauses     pauses

	voteRequests []*Message // all that it has sent, oldest first

	requestedAt raft.Time    // when it last sent a request
	installed   installation // the last snapshot that it loaded into its state machine

	reported reported
	stopped  bool // it is down or paused
	// excusedAt is when the server last had a reason to reset its election timer: it started,
	// heard from a leader or granted a vote.
	excusedAt raft.Time
}

// termFloor is a lower bound on a server's current term, with the evidence for it.
type termFloor struct {
	term raft.Term
	at   raft.Time
	how  string // verb phrase for explanations, such as "leads term 3"
}

// New returns a judge for a cluster that has not started yet.
func New(cfg Config) *Judge {
	j := &Judge{Config: cfg, History: newHistory(), leaders: map[raft.Term]*leadership{},
		applied: map[int64]firstApply{}, offeredAt: map[int64]raft.Time{},
		commands: map[int64]*command{}}
	for id := range cfg.Servers + 1 {
		j.servers = append(j.servers, &server{id: raft.NodeID(id), votes: map[raft.Term]vote{},
			campaigns: map[campaign]bool{}, upperBound: map[raft.Term]raft.Index{}})
	}
	return j
}

// Finding returns the first violation, or nil.
func (j *Judge) Finding() *Finding { return j.finding }

// Report records a finding, unless an earlier finding exists.
func (j *Judge) Report(f *Finding) {
	if j.finding != nil {
		return
	}
	f = j.postpone(f)
	if f == nil {
		return
	}
	j.finding, f.Lost = f, j.lost
	if f.Rule.Kind == verdict.Liveness && f.Omissions == nil {
		f.Omissions = j.omissions(f)
	}
}

// TakeSuspect returns and clears the ID of a server that appears to have lost entries, or 0. The
// caller can force that server to campaign, because its vote request shows where its log ends.
func (j *Judge) TakeSuspect() raft.NodeID {
	id := j.suspect
	j.suspect = 0
	return id
}

// Advance sets the current time, which applies to all subsequent observations.
func (j *Judge) Advance(now raft.Time) { j.now = now }

func (j *Judge) majority() int { return j.Servers/2 + 1 }

// Restarted records that a server has restarted and lost its volatile state.
func (j *Judge) Restarted(id raft.NodeID) {
	s := j.servers[id]
	s.crashed = s.storage
	s.crashed.applied = s.service
	s.bootedAt, s.observedTerm, s.sent, s.service = j.now, termFloor{}, requiredPrefix{}, service{}
	s.reported = reported{}
	clear(s.campaigns)
}

// Forced records that the lab is forcing a server's election timeout to expire.
func (j *Judge) Forced(id raft.NodeID) { j.servers[id].forcedAt = j.now }

// Sent checks a message that a server sends.
func (j *Judge) Sent(m *Message) {
	defer j.addReceiver(m, j.finding)
	s := j.servers[m.From]
	switch {
	case m.Reply && m.Request != nil:
		j.checkReply(s, m)
	case m.Reply:
	case m.Kind == dialect.Vote || m.Kind == dialect.PreVote:
		j.checkTimer(s)
		j.checkNewTerm(s, m)
		if s.showsTimeout(m) {
			j.checkEarlyTimeout(s, m.Term)
			j.checkTimeoutAfterVote(s, m.Term)
		}
		j.checkSnapshotTerm(s, m)
		j.checkCampaign(s, m)
		s.voteRequests = append(s.voteRequests, m)
	case m.Kind == dialect.Append || m.Kind == dialect.Snapshot:
		j.checkLeader(s, m.Term, "sends "+j.describe(m)+" to "+m.To.String())
		j.checkReplication(s, m)
	}
	if !m.Reply {
		s.requestedAt = j.now
	}
}

// Delivered records the arrival of a message.
func (j *Judge) Delivered(m *Message) *Delivery {
	s := j.servers[m.To]
	j.checkAdopted(s)
	d := &Delivery{Message: m, At: j.now, floor: s.floor()}
	if m.Opaque {
		s.mayAnything, s.acked, s.sent = true, requiredPrefix{}, requiredPrefix{}
	}
	if m.Reply {
		d.isCurrent = s.awaits(d)
		s.replies = append(s.replies, d)
		j.checkKnownMajority(s)
		return d
	}
	s.requests = append(s.requests, d)
	if m.Kind != dialect.Vote && m.Kind != dialect.PreVote {
		s.excusedAt = j.now
	}
	switch m.Kind {
	case dialect.Append, dialect.Snapshot:
		j.updateBounds(s, d)
	case dialect.Other:
		s.maySnapshot = s.maySnapshot || !m.Forwarded
	}
	d.required = s.required()
	return d
}

func (s *server) floor() termFloor {
	if s.observedTerm.term > s.durableTerm.term {
		return s.observedTerm
	}
	return s.durableTerm
}

func (f *termFloor) raise(term raft.Term, at raft.Time, how func() string) {
	if term > f.term {
		*f = termFloor{term, at, how()}
	}
}

// checkReply checks a reply to a vote request or an append.
func (j *Judge) checkReply(s *server, reply *Message) {
	d := reply.Request
	if d.answered {
		return
	}

	d.answered, d.answer = true, reply.Answer
	s.sawReply(reply)
	if s.resumedAfter(d.At) && j.mayBeStale(s) {
		d.resumedAt = j.now
	}

	if d.Kind != dialect.PreVote && reply.Term > d.Term {
		// a higher term makes the requester step down, even if the reply reports success
		d.answer = dialect.No
		if reply.Answer != dialect.No && j.mayBeStale(s) {
			d.answer = dialect.Unknown // the term may have risen after the request was accepted
		}
	}

	if d.HasPrev && !d.prevMatches && d.answer != dialect.No && s.pauses.ever {
		j.extendBound(s, d) // the preceding entry may have arrived during a pause
	}
	if d.Kind == dialect.Append && d.answer == dialect.No {
		j.recordRejection(s, d, reply)
	}
	if d.Kind == dialect.PreVote && d.Accepted() {
		s.excusedAt = j.now
	}

	if d.answer != dialect.Yes || (d.Kind != dialect.Vote && d.Kind != dialect.Append) {
		return
	}
	if d.Term < d.floor.term && (d.Kind == dialect.Vote || len(d.Entries) > 0) {
		j.reportOldTerm(s, d)
	}
	if d.Kind == dialect.Vote {
		s.excusedAt = j.now
		j.checkGrant(s, d)
	} else {
		j.checkAccept(s, d, reply)
	}
}

// State checks the term and role that a server reports through the MIT lab's GetState.
func (j *Judge) State(id raft.NodeID, term raft.Term, leader bool) {
	s := j.servers[id]
	j.checkState(s, term, leader)
	s.observedTerm.raise(term, j.now, func() string { return textf("is in term %d", term) })
	j.progress.sawTerm(term)
	s.lastTerm = term
	if leader {
		how := "says so in GetState"
		if j.Handlers {
			how = "has the role of a leader"
		}
		j.checkLeader(s, term, how)
	}
}
