package stream

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Under load, a server samples its events, because streaming all of them would cost a third of its
// write throughput. It sends the first events of each period and drops the remainder. The next
// period starts with a key frame (full state). Periods are aligned across servers, so that both the
// send and the receipt of most sampled messages are included.
//
// A non-routine event is sent along with some of the events that follow it, up to maxRareEvents
// times per period. Election events are never dropped.
const (
	meterPeriod = 250 * raft.Millisecond
	meterEvents = 1000 // events sent per period
	meterBusy   = 400  // the same, after a period that dropped over 4*sampleBudget
	meterAfter  = 150  // events sent after a non-routine event
	meterMost   = 10   // non-routine events per period that interrupt a gap

	sampledBodies = 8 << 10 // entry payload bytes in a key frame that ends a gap
)

// sampler tracks one subscriber's event budget for the current sampling period.
type meter struct {
	period  raft.Time // period number: the time divided by samplePeriod
	told    int
	special int
	spent   bool // the budget is used up, so events are being dropped
	busy    bool // use busyBudget instead of sampleBudget
	all     bool // the hub has turned sampling off
}

// shouldDrop counts an event at the given time, and reports whether it exceeds the budget.
func (m *meter) full(at raft.Time) bool {
	if p := at / meterPeriod; p != m.period {
		*m = meter{period: p, all: m.all}
	}
	m.told++
	m.spent = m.told > m.most() && !m.all
	return m.spent
}

// budget returns the number of events that may be sent in this period.
func (m *meter) most() int {
	if m.busy {
		return meterBusy
	}
	return meterEvents
}

// startPeriod resumes a sampled stream with a key frame once the next period has started. The
// caller must hold s.mu.
func (r *Recorder) goOn(s *Subscriber) {
	if !s.meter.spent || !s.hasSpace(false) {
		return
	}
	if _, now := r.Last(); now/meterPeriod != s.meter.period {
		s.meter = meter{period: now / meterPeriod, all: s.meter.all,
			busy: s.missed > 4*meterEvents}
		s.news = true
		r.resume(s, trace.WhySampled, sampledBodies)
	}
}

// allDrop reports whether every subscriber has exhausted its sampling budget for ev's period. If
// so, it counts ev as missed for each of them.
func (r *Recorder) allSkip(ev *trace.Event) bool {
	for _, s := range r.subs {
		if !s.meter.spent || ev.At/meterPeriod != s.meter.period {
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

// closeGap ends a gap of dropped events before a non-routine event, so that the hub receives that
// event with the state that preceded it. It must be called before ev is applied to r.state.
func (r *Recorder) makeWay(ev *trace.Event, election bool) {
	if len(r.subs) == 0 || !election && everyday(ev) {
		return
	}
	r.ahead = true
	for _, s := range r.subs {
		s.mu.Lock()
		switch m := &s.meter; {
		case !s.hasSpace(election):
		case m.spent && m.special < meterMost:
			m.special++
			m.told, m.spent = m.most()-meterAfter, false
			r.resume(s, trace.WhySampled, sampledBodies)
		case election && m.spent:
			m.told, m.spent = m.most(), false // the next non-election event starts a new gap
			r.resume(s, trace.WhySampled, 0)
		case election && s.missed > 0:
			r.resume(s, whySlow, 0)
		}
		s.mu.Unlock()
	}
	r.ahead = false
}

// isElection reports whether an event changes a term, a vote, a role or the right to vote, or is an
// election message. The hub's election safety checks need every such event. Election timeouts limit
// their rate.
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
