package receipts

// This file updates the receipts from the events of a run.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Observe processes the event with ordinal k. s is the state of the cluster after that event.
func (l *Log) Observe(k uint64, ev *trace.Event, s *trace.State) {
	commanded := l.commanded && l.commandAt == ev.At
	l.commanded = false

	switch b := ev.Body.(type) {
	case trace.Accepted:
		l.commanded, l.unclaimed, l.commandAt = true, true, ev.At
		l.replayed = b.Command == 0
	case trace.Invoked:
		l.invoked(k, ev, &b, s, commanded)
	case trace.Requested:
		if IsAdmin(b.Op) {
			l.received(k, ev, &b, s)
		}
	case trace.Answered:
		l.update(k, b.Request, func(r *Receipt) {
			r.answered(ev.At, &b)
			r.checkTransfer(&b, s)
			r.recordRefusal(s)
		})
		l.updateWork(k, ev.ID.Node, func(r *Receipt) {
			if r.Work.request == b.Request {
				r.Work = Work{}
			}
		})
		l.findAnswerer(k, &b, s)
	case trace.Returned:
		l.update(k, b.Request, func(r *Receipt) { l.endAttempt(r, ev.At, r.Result(b), s) })
		l.findLosses(k, s)
	case trace.Sent:
		if l.rounds {
			l.sent(ev, &b.Message)
		}
		if _, ok := b.Message.Body.(*raft.TimeoutNow); ok { // etcd's engine has no note for it
			note := raft.Note{Kind: raft.NoteTransferSent, Peer: b.Message.To}
			l.updateWork(k, ev.ID.Node, func(r *Receipt) { r.transferDecided(&note) })
		}
	case trace.Delivered:
		l.arrival = (arrival{b.Msg.Node, ev.ID.Node, ev.At})
		if l.rounds {
			l.delivered(k, ev, b.Msg)
		}
	case trace.Decided:
		switch note := &b.Note; {
		case note.Why == raft.WhyProposed:
			l.findEntries(k, s, ev.ID.Node)
		case note.Kind == raft.NoteReadBegun || note.Kind == raft.NoteReadConfirmed:
			l.readDecided(k, ev, note, s)
		case note.Kind == raft.NoteTransferBegun || note.Kind == raft.NoteTransferSent:
			l.updateWork(k, ev.ID.Node, func(r *Receipt) { r.transferDecided(note) })
		case note.Kind == raft.NoteBecameLeader:
			l.elected(k, ev.ID.Node, note.Term)
		}
		l.findCommits(k, s)
		l.findLosses(k, s)
	case trace.Started, trace.Crashed, trace.Violation:
		l.findLosses(k, s)
	}
}

// invoked starts a receipt, or another attempt of an existing one.
func (l *Log) invoked(k uint64, ev *trace.Event, b *trace.Invoked, s *trace.State, commanded bool) {
	// Receipts are only for the visitor's requests. A request up to the time PlannedUntil counts as
	// part of the run's setup, so it gets no receipt.
	if l.PlannedUntil > 0 && ev.At <= l.PlannedUntil {
		return
	}

	bit := uint64(1) << (b.Client - 1)
	attempt := Attempt{Request: ev.ID, Node: b.Node, SentAt: ev.At, Due: b.Due}

	i := len(l.requests) - 1
	for i >= 0 && l.requests[i][0].Client != b.Client {
		i--
	}
	var previous Receipt
	if i >= 0 {
		previous = *l.requests[i].latest()
	}
	retry := i >= 0 && previous.Status == Waiting && previous.Op == b.Op && previous.Key == b.Key &&
		previous.Value == b.Value && ev.At <= previous.endedAt+retryWithin

	if IsAdmin(b.Op) && !commanded && !retry {
		// New servers start between a command and its request, so only the time connects the two.
		followsCommand := l.unclaimed && l.commandAt == ev.At
		// Replacing a server takes two changes, and the second is sent when the first has ended.
		followsChange := previous.Op == "change" && previous.Status == Confirmed &&
			previous.endedAt == ev.At
		commanded = followsCommand || followsChange
	}
	l.unclaimed = false

	switch {
	case ev.ID.Node == trace.Supervisor || (commanded && l.load&bit == 0):
		l.visitor |= bit
		l.evict(ev.At)
		l.requests = append(l.requests, history{{k, Receipt{Op: b.Op, Key: b.Key, Value: b.Value,
			Client: b.Client, At: ev.At, First: ev.ID, Attempts: 1, Last: attempt,
			Asked: b.Node, example: l.startsExample(s)}}})
	case retry:
		previous.Attempts, previous.Last, previous.ended = previous.Attempts+1, attempt, false
		l.requests[i] = append(l.requests[i], version{k, previous})
	case i < 0 && !IsAdmin(b.Op):
		l.load |= bit
		l.visitor &^= bit
	}
}

// endAttempt records the result of a receipt's last attempt.
func (l *Log) endAttempt(r *Receipt, at raft.Time, result trace.Returned, s *trace.State) {
	r.returned(at, &result)
	if r.Client == 0 {
		r.AnsweredBy = r.liveAnswerer(s)
	}

	switch {
	case r.Status != Confirmed:
	case r.IsRead() && l.isStale(r):
		r.Status, r.Missed = Stale, l.newestBefore(r).Value
	case r.IsWrite() && r.Term == 0: // recordings up to version 0.12 lack the term
		r.Term = committedTerm(s, r.Index)
	case r.IsWrite() && r.Client == 0:
		r.AheadOfEvents = !isCommitted(r.Entry(), s)
	}
}

// Interrupt records that the viewer has lost its connection to a live cluster at a time. k is the
// ordinal of the newest event. Requests that were waiting at that time become Unknown, because the
// process that has sent them may have exited. If a result arrives after all, it still counts.
func (l *Log) Interrupt(k uint64, at raft.Time) {
	for i, h := range l.requests {
		r := *h.latest()
		if !r.Open() || r.Last.SentAt > at {
			continue
		}
		r.Status, r.cutOff = Unknown, true
		r.ended, r.endedAt = true, at
		l.requests[i] = append(h, version{k, r})
	}
}

// update records a change to the receipt that is waiting for the response to a request, if any.
func (l *Log) update(k uint64, request trace.EventID, change func(*Receipt)) {
	for i, h := range slices.Backward(l.requests) {
		if last := h.latest(); (last.Open() || last.cutOff) && last.Last.Request == request {
			r := *last
			change(&r)
			r.recordCopy()
			l.requests[i] = append(h, version{k, r})
			return
		}
	}
}

// findEntries records the log entries that a leader has appended for waiting writes.
func (l *Log) findEntries(k uint64, s *trace.State, leader raft.NodeID) {
	for _, h := range l.requests {
		last := h.latest()
		if !last.Open() || !last.IsWrite() {
			continue
		}

		for i := range s.Requests {
			q, n := &s.Requests[i], s.Node(leader)
			if !last.IsLast(q) || q.Node != leader || n == nil {
				continue
			}

			hasPendingEntry := q.Index != 0 && q.Outcome == 0
			// A request that a crash left unanswered can stay open into the server's later terms.
			isNewEntry := q.ID != last.appendedFor && (q.Index != last.Index || n.Term != last.Term)
			if hasPendingEntry && isNewEntry {
				l.update(k, last.Last.Request, func(r *Receipt) {
					// A later write of another client can match a live request as well.
					if r.Client != 0 || r.Term != n.Term {
						r.Index, r.Term, r.appendedFor = q.Index, n.Term, q.ID
					}
				})
			}
		}
	}
}

func (r *Receipt) answered(at raft.Time, b *trace.Answered) {
	if b.Due == 0 {
		return // the response does not reach the client
	}
	a := &r.Last
	a.Outcome, a.Why, a.AnsweredAt, a.Back = b.Outcome, b.Why, at, b.Due
	if b.Outcome != raft.OutcomeOK && b.Leader != a.Node {
		a.Leader = b.Leader
	}
}

func (r *Receipt) returned(at raft.Time, b *trace.Returned) {
	r.Status, r.cutOff = Waiting, false // the result replaces what Interrupt has assumed

	if a := &r.Last; a.Due == 0 { // a live server's response is only seen when it arrives
		a.Outcome, a.Why, a.AnsweredAt, a.Back = b.Outcome, b.Why, at, at
	}
	r.ended, r.endedAt, r.RedirectedTo = true, at, r.Last.Leader
	if b.Outcome != raft.OutcomeOK {
		r.uncertain = r.uncertain || b.Outcome != raft.OutcomeRefused
		if b.Outcome != raft.OutcomeRefused && r.Last.Node == r.Refusal.By {
			r.Refusal = Refusal{} // that server no longer refuses the request
		}
		if !MayRetry(r.Op, b) {
			r.Status = r.failure()
		}
		return
	}
	r.Status, r.AnsweredBy = Confirmed, r.Last.Node
	if !r.IsAdmin() {
		r.Index, r.Term = b.Index, b.Term
	}
	if r.IsRead() {
		r.Value, r.Term = b.Value, 0
	}
}
