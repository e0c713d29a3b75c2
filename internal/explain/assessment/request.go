package assessment

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Outcome says what became of a request, over all its attempts.
type Outcome uint8

// The outcomes.
const (
	OutcomeUnknown Outcome = iota // the client has given up, and a write may still take effect
	Waiting                       // Request.Wait says for what
	Confirmed                     // the write is committed, or the read has returned a value
	Refused                       // it certainly had no effect
	Overwritten                   // it was never confirmed, and no log has it any more
	// The remaining outcomes are harm.
	Endangered // the write was confirmed, but the newest leader lacks it
	Lost       // the write was confirmed, and the cluster has lost it since
	Repeated   // the write was applied twice
	Stale      // the read missed a write that was confirmed before the read began
)

// Harmed reports whether the outcome breaks a promise to the client.
func (o Outcome) Harmed() bool { return o >= Endangered }

// Wait says what a request is waiting for.
type Wait uint8

// The values of Wait.
const (
	WaitUnknown   Wait = iota
	ForArrival         // it is on its way to its server
	ForServer          // its server is down or paused
	ForTimeout         // its server has restarted and forgotten it
	ForCommit          // its server leads, and has the entry
	ForRound           // its server leads, and must confirm that before it answers a read
	ForOwnTerm         // its server leads, and must first commit an entry of its own term
	ForResponse        // its server has it, and none of the above applies
	ForAnswer          // the server has confirmed it, and that answer is on its way
	AfterRefusal       // the last attempt was refused
	AfterNoAnswer      // the last attempt has ended with an unknown outcome
	// Request.Worker is working on a membership change or a leadership transfer.
	ForCatchUp       // Request.Peer must receive the leader's log, and acknowledge it
	ForElection      // Request.Peer was told to start an election, and nobody has won it
	ForNewLeader     // Request.Peer has won an election, and the worker has not learned that
	ForConfiguration // the configuration in Request.Entry is not committed
)

// Round is a leader's confirmation of its leadership for a read.
type Round = receipts.Round

// Request is the assessment of a write, a read, a membership change or a leadership transfer.
type Request struct {
	Op, Key string
	// Value is the value to write, or the result of a read. Missed is the value that a stale read
	// should have returned.
	Value, Missed string
	Client        uint32
	At            raft.Time // when the first attempt was sent
	Outcome       Outcome
	Wait          Wait
	// Own is set for the visitor's requests. For another client's request, only the latest attempt
	// is known. That client may still retry, so the Outcome is Waiting.
	Own      bool
	Attempts int
	// Succeeded is set if the client has received a confirmation or a value. A write can be applied
	// twice before that.
	Succeeded bool
	// Committed is set if the write is waiting, although a server knows that it is committed.
	Committed bool
	MayRepeat bool // it was sent again after an attempt with an unknown outcome
	// Asked is the server that the visitor sent the request to, if another one is known to have
	// carried it out. Otherwise it is 0.
	Asked raft.NodeID
	// Refusal is the latest refusal of the request. It is zero while a server works on the request.
	Refusal receipts.Refusal
	// Worker is the server that is carrying out a change or a transfer, and Peer the one that it
	// waits for. The last attempt may have gone to another server. Each is 0 if it is not known.
	Worker, Peer raft.NodeID

	// The following describe the last attempt.
	Server  raft.NodeID
	Referee raft.NodeID // the leader that a refusal has named, while the client turns to it
	Entry   Entry       // of a write, once a leader has appended it
	Round   Round
	EndedAt raft.Time // 0 while it is open

	// RepeatedOn is a server that has applied the write twice. SkippedBy is a leader whose last
	// applied entry is a second copy of the write, which had no effect.
	RepeatedOn, SkippedBy raft.NodeID
	// IsDuplicated is set if a client's retry has put this write into the leader's log again.
	IsDuplicated bool

	id     trace.EventID
	copies [2]Entry // its first and its last entry
	taken  bool     // a leader has received a change or a transfer, and has not answered it
}

// IsRead reports whether the request is a read.
func (r *Request) IsRead() bool { return r.Op == "get" }

// IsWrite reports whether the request asks for an entry of its own in the log.
func (r *Request) IsWrite() bool { return r.Op != "get" && r.Op != "read" && !r.IsAdmin() }

// IsAdmin reports whether the request is a membership change or a leadership transfer.
func (r *Request) IsAdmin() bool { return receipts.IsAdmin(r.Op) }

// maxOthers limits Assessment.Others.
const maxOthers = 8

func (a *Assessment) assessRequests(in *Input) {
	for i := range in.Receipts {
		a.Requests = append(a.Requests, a.requestOf(&in.Receipts[i], in.State))
	}
	if in.Example != nil {
		a.Example = new(a.requestOf(in.Example, in.State))
		a.Example.Own = false
	}

	all := in.State.Requests
	for i := len(all) - 1; i >= 0 && len(a.Others) < maxOthers; i-- {
		q := &all[i]
		endedLongAgo := q.Outcome != 0 && a.Now-q.EndAt > raft.Second
		if q.Outcome == raft.OutcomeOK || endedLongAgo {
			continue
		}

		isOwn := func(r receipts.Receipt) bool { return r.IsAttempt(q) }
		if slices.ContainsFunc(in.Receipts, isOwn) || a.Source.Disconnected {
			continue
		}
		// The field Others lists only the last attempt of each client, so skip q if its client has
		// sent a later request. If q.Client is 0, the client is unknown, as on real servers. A
		// later request may then come from a different client, so q is not skipped.
		hasSameClient := func(later trace.Request) bool { return later.Client == q.Client }
		if q.Client != 0 && slices.ContainsFunc(all[i+1:], hasSameClient) {
			continue
		}

		a.Others = append(a.Others, a.AttemptOf(q))
	}
}

// AttemptOf assesses one attempt of any client.
func (a *Assessment) AttemptOf(q *trace.Request) Request {
	r := Request{Op: q.Op, Key: q.Key, Value: q.Value, Client: q.Client, At: q.At, Attempts: 1,
		Outcome: Waiting, Server: q.Node, EndedAt: q.EndAt, id: q.ID}
	if s := a.Server(q.Node); s.Leads() && q.Index > 0 && s.At(q.Index).Term == s.Term {
		r.Entry = s.At(q.Index)
	}
	r.Wait = a.waitOf(&r, q.Outcome, q.Due, q)
	if r.Wait == AfterRefusal {
		r.Refusal = receipts.Refusal{By: q.Node, Why: q.Why}
	}
	return r
}

func (a *Assessment) requestOf(receipt *receipts.Receipt, s *trace.State) Request {
	last := &receipt.Last
	r := Request{Op: receipt.Op, Key: receipt.Key, Value: receipt.Value, Missed: receipt.Missed,
		Client: receipt.Client, At: receipt.At, Own: true, Attempts: receipt.Attempts,
		MayRepeat: receipt.MayRepeat(), Server: last.Node, Entry: receipt.Entry(),
		Round: last.Round, EndedAt: receipt.EndedAt(), id: last.Request}
	if copies := receipt.Copies(); len(copies) > 0 {
		r.copies = [2]Entry{copies[0].Entry, copies[len(copies)-1].Entry}
	}
	if by := receipt.AnsweredBy; by != 0 && by != receipt.Asked {
		r.Server, r.Asked = by, receipt.Asked
	}
	if l := a.Server(receipt.Work.Leader); l != nil {
		r.taken = l.Current && l.Role == raft.Leader && l.Term == receipt.Work.Term
	}

	r.Outcome = a.outcomeOf(&r, receipt)
	r.Succeeded = receipt.Status == receipts.Confirmed || receipt.Status.Broken()
	if r.Outcome == Refused {
		r.Refusal = receipts.Refusal{By: last.Node, Why: last.Why}
	}
	if receipt.Status != receipts.Waiting {
		return r
	}

	r.Committed = a.Find(func(s *Server) bool {
		return slices.ContainsFunc(r.copies[:], func(e Entry) bool {
			return s.Holds(e) && e.Index <= s.Commit
		})
	}) != nil

	outcome := last.Outcome
	if outcome == 0 && !receipt.Open() {
		outcome = raft.OutcomeUnknown // the client's timeout has expired
	}
	var known *trace.Request
	for i := len(s.Requests) - 1; i >= 0 && known == nil; i-- {
		if receipt.IsLast(&s.Requests[i]) {
			known = &s.Requests[i]
		}
	}
	if known != nil && outcome == 0 && known.Outcome == raft.OutcomeOK {
		outcome = known.Outcome
	} else if known != nil {
		r.Server = known.Node // a live follower forwards a request to its leader
	}

	r.Wait = a.waitOf(&r, outcome, last.Due, known)
	if r.IsAdmin() {
		a.assessWork(&r, &receipt.Work)
	}

	switch r.Wait {
	case ForArrival, ForServer, ForTimeout, AfterRefusal, AfterNoAnswer:
		r.Refusal = receipt.Refusal
	case ForConfiguration:
		if !r.taken { // the configuration may be that of another change
			r.Refusal = receipt.Refusal
		}
	}

	isFollowingRedirect := r.Wait == ForArrival && receipt.RedirectedTo == last.Node
	if receipt.RedirectedTo != 0 && (isFollowingRedirect || !receipt.Open()) {
		r.Referee = receipt.RedirectedTo
	}
	return r
}

// outcomeOf refines the status of a receipt with what the logs show now.
func (a *Assessment) outcomeOf(r *Request, receipt *receipts.Receipt) Outcome {
	a.findRepeats(r, receipt)
	switch status := receipt.Status; {
	case status == receipts.Lost:
		return Lost
	case status == receipts.Stale:
		return Stale
	case r.RepeatedOn != 0:
		return Repeated
	case status == receipts.Confirmed && !receipt.AheadOfEvents && a.endangered(r):
		return Endangered
	case status == receipts.Confirmed:
		return Confirmed
	case status == receipts.Waiting:
		return Waiting
	case status == receipts.Refused:
		return Refused
	case a.overwritten(receipt):
		return Overwritten
	}
	return OutcomeUnknown
}

// endangered reports whether the newest leader lacks a confirmed write. On a correct cluster that
// can only seem so, because some events are missing.
func (a *Assessment) endangered(r *Request) bool {
	l := a.Leader
	return !a.Guarantees.Hold() && r.Entry.Term != 0 && l != nil && !a.Outdated(l) &&
		l.Term >= r.Entry.Term && l.Lacks(r.Entry)
}

// overwritten reports whether a write was appended, and every log is known to lack all its copies.
func (a *Assessment) overwritten(receipt *receipts.Receipt) bool {
	copies := receipt.Copies()
	return len(copies) == receipt.Attempts && a.Find(func(s *Server) bool {
		return slices.ContainsFunc(copies, func(c receipts.Copy) bool { return !s.Lacks(c.Entry) })
	}) == nil && a.Find(func(s *Server) bool { return s.Last.Index >= receipt.Index }) != nil
}

// findRepeats looks for a server that has processed two copies of a write. It prefers the leader.
func (a *Assessment) findRepeats(r *Request, receipt *receipts.Receipt) {
	copies := receipt.Copies()
	for i := 0; i < len(a.Servers) && len(copies) > 1; i++ {
		s := &a.Servers[i]
		held, applied, last := 0, 0, raft.Index(0)
		for _, c := range copies {
			if !s.Current || !s.Holds(c.Entry) {
				continue
			}
			held++
			if c.Index <= s.Applied {
				applied++
				last = max(last, c.Index)
			}
		}
		if s == a.Leader {
			r.IsDuplicated = held > 1
		}

		switch {
		case applied < 2:
		case a.Guarantees.Rule == "no-serial-numbers":
			if r.RepeatedOn == 0 || s == a.Leader {
				r.RepeatedOn = s.ID
			}
		case s.Leads() && last == s.Applied && a.Guarantees.Hold():
			r.SkippedBy = s.ID
		}
	}
}

// waitOf returns what the last attempt of a request is waiting for. outcome is the server's
// response, due the time at which the attempt arrives, and q the server's record of it, or nil.
func (a *Assessment) waitOf(r *Request, outcome raft.Outcome, due raft.Time,
	q *trace.Request) Wait {
	s := a.Server(r.Server)
	switch {
	case outcome == raft.OutcomeOK:
		return ForAnswer
	case outcome == raft.OutcomeRefused:
		return AfterRefusal
	case outcome != 0:
		return AfterNoAnswer
	case s == nil || s.Liveness == LivenessUnknown:
		return WaitUnknown
	case !s.Runs():
		return ForServer
	case a.Now < due:
		return ForArrival
	case q == nil || q.Outcome != 0:
		return WaitUnknown
	case !q.Taken && due > 0 && a.Now > due && s.Restarted:
		return ForTimeout
	case !q.Taken:
		return WaitUnknown
	case !s.Leads():
	case r.IsRead() && s.At(s.Commit).Term < s.Term:
		return ForOwnTerm
	case r.IsRead() && r.Round.ConfirmedAt == 0 && s.Lease <= a.Now:
		return ForRound
	case r.Entry.Term == s.Term && s.Holds(r.Entry) && r.Entry.Index > s.Commit && q.Index > 0:
		return ForCommit
	}
	return ForResponse
}

// Within reports whether the first or the last entry of a write is among those that a server has
// truncated.
func (r *Request) Within(truncation *Occurrence) bool {
	return slices.ContainsFunc(r.copies[:], func(e Entry) bool {
		return e.Term == truncation.Entry.Term && truncation.Entry.Index <= e.Index &&
			e.Index <= truncation.Last
	})
}

// Newest returns the visitor's newest request that matches, or nil.
func (a *Assessment) Newest(matches func(*Request) bool) *Request {
	for i := len(a.Requests) - 1; i >= 0; i-- {
		if matches(&a.Requests[i]) {
			return &a.Requests[i]
		}
	}
	return nil
}

// Unfulfilled returns the write, or the read, that a question about waiting is about: the visitor's
// newest one that is waiting, or else the visitor's last one if it has failed, or else the newest
// of another client. It returns nil if there is none.
func (a *Assessment) Unfulfilled(read bool) *Request {
	wanted := func(r *Request) bool { return (read && r.IsRead()) || (!read && r.IsWrite()) }
	if r := a.Newest(func(r *Request) bool { return wanted(r) && r.Outcome == Waiting }); r != nil {
		return r
	}
	if r := a.Newest(wanted); r != nil && r.Outcome != Confirmed {
		return r
	}
	var newest *Request
	for i := len(a.Others) - 1; i >= 0; i-- {
		// Clients who act by hand are numbered after the others, and take precedence.
		if r := &a.Others[i]; wanted(r) && (newest == nil || r.Client >= newest.Client) {
			newest = r
		}
	}
	return newest
}

// Attempt returns the ID of the event that started the last attempt of a request.
func (r *Request) Attempt() trace.EventID { return r.id }
