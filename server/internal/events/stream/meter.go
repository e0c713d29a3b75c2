package stream

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A server under load tells hubs only a part of what happens, because telling all of it would cost
// a third of its writes. In each period it tells the first events, and leaves out the others. The
// next period begins with a key frame. The periods of all servers begin at the same times, so that
// both ends of most messages are told.
//
// What does not happen all the time is told with some of what comes after it, up to meterMost times
// in a period. Election events are never left out.
const (
	meterPeriod = 250 * raft.Millisecond
	meterEvents = 1000 // in each
	meterBusy   = 400  // after one in which more than 4 times meterEvents were left out
	meterAfter  = 150  // after something special
	meterMost   = 10   // so many special events in each

	sampledBodies = 8 << 10 // bytes of entries in the key frame at its beginning
)

// meter counts what a hub is told in a period.
type meter struct {
	period  raft.Time // its number
	told    int
	special int
	spent   bool // events are left out
	busy    bool // the server does so much that a hub is told less
	all     bool // the hub wants everything
}

// full reports whether an event of a certain time is to be left out.
func (m *meter) full(at raft.Time) bool {
	if p := at / meterPeriod; p != m.period {
		*m = meter{period: p, all: m.all}
	}
	m.told++
	m.spent = m.told > m.most() && !m.all
	return m.spent
}

// most returns how many events a hub is told in a period.
func (m *meter) most() int {
	if m.busy {
		return meterBusy
	}
	return meterEvents
}

// goOn tells a hub again what happens, when the next period has begun. The caller holds the lock.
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

// allSkip reports whether no hub is told an event, and counts it then.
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

// makeWay ends the current gap before a rare event, so that the hub receives the event with the
// state that preceded it. The caller has not yet applied the event to that state.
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
			m.told, m.spent = m.most(), false // the next other event begins a new gap
			r.resume(s, trace.WhySampled, 0)
		case election && s.missed > 0:
			r.resume(s, whySlow, 0)
		}
		s.mu.Unlock()
	}
	r.ahead = false
}

// isElection reports whether an event changes a term, a vote, a role or the right to vote, or is a
// message of an election. The checks of elections need all of these. Timeouts limit their rate.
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
