package host

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file handles retried writes to the key-value machine. The machine recognises a retry by its
// client session (raft/machine/eviction.go). The host rejects a write whose session may have been
// evicted, and answers a retry with the index and term of the first attempt.

// Wrapper is a state machine that delegates to another one. The host unwraps it to find a
// machine.KV, because it has to manage the sessions and key expiry of such a machine.
type Wrapper interface {
	// Unwrap returns the machine that is wrapped.
	Unwrap() machine.StateMachine
}

// KV returns the key-value machine, which the caller must not modify. It returns nil if the host
// runs another kind of state machine, or if a MachineRunner runs it.
func (h *Host) KV() *machine.KV {
	if h.runner != nil {
		return nil
	}
	m := h.machine
	for {
		w, wraps := m.(Wrapper)
		if !wraps {
			kv, _ := m.(*machine.KV)
			return kv
		}
		m = w.Unwrap()
	}
}

// admit passes the queued requests through machine.KV.Admit and admitLevel. Admit needs an upper
// bound on the proposals' log indexes, which is known only immediately before the core appends
// them, so admit must run at that point. It also refuses requests while the backlog is full.
func (h *Host) admit() {
	mustCheckProposals := h.proposed && (h.kv != nil || h.levels != nil)
	if !mustCheckProposals && !h.backlogFull(raft.InputPropose) && !h.backlogFull(raft.InputRead) {
		return
	}

	h.proposed = false
	st := h.node.Status()
	// pending is an upper bound on the number of entries that will be applied before a proposal.
	// Only a leader appends proposals, so no entries arrive from another server in this step. The 2
	// allows for a no-op and a configuration entry that the leader may append too.
	pending := int(st.Last.Index-min(h.applied, st.Last.Index)) + len(h.queue) + 2

	n := 0
	for i := range h.queue {
		in := &h.queue[i]
		// The core refuses a proposal on a follower itself, for a reason that lets the server
		// forward it. Without TrackMachines, the checks keep the order of released simulations.
		forwards := h.cfg.TrackMachines && in.Kind == raft.InputPropose && st.Role != raft.Leader
		if h.backlogFull(in.Kind) && !forwards {
			h.answer(&raft.Answer{Ref: in.Ref, Outcome: raft.OutcomeRefused, Why: raft.WhyTooMany,
				Leader: st.Leader}, nil)
			continue
		}

		if in.Kind == raft.InputPropose && h.kv != nil {
			write, expired := h.kv.Admit(in.Data, pending)
			if expired && h.ignoresGuards(&st) {
				plain, _, _ := machine.Unguard(in.Data)
				write, expired = h.kv.Admit(plain, pending)
			}
			if expired {
				h.rejectExpired(in.Ref, st.Leader)
				continue
			}
			in.Data = write
		}

		if why := h.admitLevel(in, &st); why != raft.WhyNone {
			h.refuse(in.Ref, why, st.Leader)
			continue
		}

		if n != i {
			h.queue[n] = h.queue[i]
		}
		n++
	}

	clear(h.queue[n:])
	h.queue = h.queue[:n]
}

// rejectExpired answers a write whose session may have been evicted. The answer includes the
// applied index, which the client can pass to machine.Guard to protect its next write against being
// applied twice.
func (h *Host) rejectExpired(ref raft.Ref, leader raft.NodeID) {
	body := trace.Answered{Request: h.requests[ref].event, Outcome: raft.OutcomeUnknown,
		Leader: leader, Index: h.applied}
	delete(h.requests, ref)
	body.Due = h.env.Answer(ref, body, machine.SessionExpired().Encode())
	h.record(h.own(ref), body)
}

// forClient adjusts the answer to a committed write for the client: a retry gets the index and term
// of the first attempt, and an expired session gets OutcomeUnknown. The trace records the
// unadjusted answer, because the checker compares it with the log.
func (h *Host) forClient(a trace.Answered, r *result) trace.Answered {
	switch {
	case h.kv != nil && machine.IsSessionExpired(r.data):
		a.Outcome = raft.OutcomeUnknown
	case h.opt.FirstAnswers && r.first != 0:
		a.Index, a.Term = r.first, h.termAt(r.first)
	}
	return a
}

// termRun is a range of applied entries that have the same term.
type termRun struct {
	first, last raft.Index
	term        raft.Term
}

// recordTerm records the term of an applied entry. Only the last few terms are retained.
func (h *Host) recordTerm(e *raft.Entry) {
	if newest := &h.terms[0]; newest.term == e.Term {
		newest.last = e.Index
		return
	}
	copy(h.terms[1:], h.terms[:])
	h.terms[0] = termRun{e.Index, e.Index, e.Term}
}

// termAt returns the term of an applied entry. It returns 0 if the entry was compacted before this
// server started, or many terms ago.
func (h *Host) termAt(i raft.Index) raft.Term {
	if mark, held := h.node.MarkAt(i); held {
		return mark.Term
	}
	for _, run := range h.terms {
		if run.first <= i && i <= run.last {
			return run.term
		}
	}
	return 0
}
