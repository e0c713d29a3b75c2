package stream

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Under load, a server samples its events, because streaming all of them would cost a third of its
// write throughput. It sends the first events of each samplePeriod and drops the remainder, which
// leaves a gap in the stream. The next period starts with a key frame (full state). Periods start
// at the same time on all servers, so if a message's send event is sampled, its delivery event on
// the other server usually is too.
//
// A non-routine event, such as a fault, is sent even during a gap, along with some of the events
// that follow it. This happens up to maxRareEvents times per period. Election events are never
// dropped.
const (
	samplePeriod = 250 * raft.Millisecond
	sampleBudget = 1000 // events sent per period
	// replaces sampleBudget after a period that dropped over 4*sampleBudget events
	busyBudget      = 400
	rareEventBudget = 150 // events sent after a non-routine event
	maxRareEvents   = 10  // non-routine events per period that may exceed the budget

	// maximum bytes of entry payloads in the key frame (full state) that follows dropped events
	sampledBodies = 8 << 10
)

// sampler tracks one subscriber's event budget for the current sampling period.
type sampler struct {
	period    raft.Time // period number: the time divided by samplePeriod
	sent      int
	rare      int
	exhausted bool // the budget is used up, so events are being dropped
	busy      bool // use busyBudget instead of sampleBudget
	disabled  bool // the subscriber has turned sampling off
}

// shouldDrop counts an event at the given time, and reports whether it exceeds the budget.
func (m *sampler) shouldDrop(at raft.Time) bool {
	if p := at / samplePeriod; p != m.period {
		*m = sampler{period: p, disabled: m.disabled}
	}
	m.sent++
	m.exhausted = m.sent > m.budget() && !m.disabled
	return m.exhausted
}

// budget returns the number of events that may be sent in this period.
func (m *sampler) budget() int {
	if m.busy {
		return busyBudget
	}
	return sampleBudget
}

// startPeriod resumes a stream that has exhausted its sampling budget, once the next period has
// started. It first sends a key frame (the node's full state). The caller must hold s.mu.
func (r *Recorder) startPeriod(s *Subscriber) {
	if !s.sampler.exhausted || !s.hasSpace(false) {
		return
	}
	if _, now := r.Last(); now/samplePeriod != s.sampler.period {
		s.sampler = sampler{period: now / samplePeriod, disabled: s.sampler.disabled,
			busy: s.missed > 4*sampleBudget}
		s.dirty = true
		r.resume(s, trace.WhySampled, sampledBodies)
	}
}

// allDrop reports whether every subscriber has exhausted its sampling budget for ev's period. If
// so, it counts ev as missed for each of them.
func (r *Recorder) allDrop(ev *trace.Event) bool {
	for _, s := range r.subs {
		if !s.sampler.exhausted || ev.At/samplePeriod != s.sampler.period {
			return false
		}
	}
	for _, s := range r.subs {
		s.mu.Lock()
		s.missed++
		s.mu.Unlock()
	}
	return true
}

// closeGap runs before a non-routine event is streamed. It sends a key frame (the node's full
// state) to subscribers whose events are being dropped, so that they see ev together with the state
// that preceded it. It must be called before ev is applied to r.state.
func (r *Recorder) closeGap(ev *trace.Event, election bool) {
	if len(r.subs) == 0 || (!election && isRoutine(ev)) {
		return
	}
	r.ahead = true
	for _, s := range r.subs {
		s.mu.Lock()
		switch m := &s.sampler; {
		case !s.hasSpace(election):
		case m.exhausted && m.rare < maxRareEvents:
			m.rare++
			m.sent, m.exhausted = m.budget()-rareEventBudget, false
			r.resume(s, trace.WhySampled, sampledBodies)
		case election && m.exhausted:
			// Let only this election event through. The next event of any other kind is dropped
			// again.
			m.sent, m.exhausted = m.budget(), false
			r.resume(s, trace.WhySampled, 0)
		case election && s.missed > 0:
			r.resume(s, whySlow, 0)
		}
		s.mu.Unlock()
	}
	r.ahead = false
}

// isElection reports whether an event changes a term, a vote, a role or the right to vote, or is an
// election message. Such events are never dropped by sampling, because the checks of election
// safety need all of them. They cannot flood the stream, because election timeouts limit their
// rate.
func (r *Recorder) isElection(ev *trace.Event) bool {
	switch b := ev.Body.(type) {
	case trace.Started:
		return true
	case trace.Sent:
		return isVoteMessage(&b.Message)
	case trace.Delivered:
		return r.received != nil && isVoteMessage(r.received)
	case trace.Decided:
		switch b.Note.Kind {
		case raft.NoteTermAdvanced, raft.NoteBecameFollower, raft.NoteBecameLearner,
			raft.NoteBecamePreCand, raft.NoteBecameCandidate, raft.NoteBecameLeader,
			raft.NoteVoteGranted, raft.NoteVoteRefused, raft.NoteVoteCounted, raft.NoteVoteDenied,
			raft.NoteConfigured, raft.NoteDoubtful, raft.NoteForgot, raft.NoteTrusted:
			return true
		}
	}
	return false
}

func isVoteMessage(m *raft.Message) bool {
	switch m.Body.(type) {
	case *raft.RequestVote, *raft.RequestVoteReply:
		return true
	}
	return false
}
