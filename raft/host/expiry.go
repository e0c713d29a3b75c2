package host

import (
	"container/heap"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// Key expiry. Every server tracks the deadlines of keys on its own TTL clock (ttlclock.go), so a
// new leader continues where the previous one stopped. A server starts a key's TTL when it applies
// the write or renewal, or when it finds the key in a snapshot. In both cases the TTL starts after
// the client sent the request. The TTL is also extended by the maximum clock drift, so a key never
// expires early. When the deadline passes, the leader proposes a machine.ExpireCommand. That
// command has no effect if the key was renewed since, so it is harmless even if the leader has been
// deposed or a renewal is in flight.
//
// Without Options.ContinueTTL, only the leader tracks deadlines, and a new leader starts every TTL
// again. Simulations from earlier releases need that to replay.
//
// The log contains durations and no timestamps, so wall clocks need not agree, and no checkpoints
// are needed. The cost is a deadline in memory for each expiring key on every server.

const (
	// expiryScan is the maximum number of existing keys that a server schedules per step, so that a
	// large number of keys does not delay its heartbeats.
	expiryScan = 4096
	// expiryBatch and expiryBytes limit the number of keys and bytes in one expire command. A
	// leader has at most one such command in flight.
	expiryBatch = 1024
	expiryBytes = 128 << 10
	// expiryRetry is how long a leader waits before it proposes to expire the same key again.
	expiryRetry = 500 * raft.Millisecond
)

// expirer holds a server's deadlines for expiring keys. It is the zero value while there are none.
type expirer struct {
	tracking bool
	term     raft.Term // without Options.ContinueTTL: the term in which this server is leader
	scanning bool      // not all keys of the machine are scheduled yet
	scanFrom string    // the next key to schedule
	proposal raft.Ref  // the expire command in flight; 0 for none
	clock    ttlClock
	schedule schedule
	previous schedule // during a scan: the deadlines from before a snapshot was installed
}

func (x *expirer) clone() expirer {
	c := *x
	c.schedule, c.previous = x.schedule.clone(), x.previous.clone()
	return c
}

// rescan starts to schedule the expiry of all keys that have a TTL. It is called when the contents
// of the state machine have been replaced.
func (x *expirer) rescan() {
	if x.tracking {
		x.previous, x.schedule = x.schedule, schedule{positions: map[string]int{}}
		x.scanning, x.scanFrom = true, ""
	}
}

// expire updates the deadlines after a step. On a leader, it proposes the deletion of the keys
// whose TTL has run out. It reports whether the core must be stepped again.
func (h *Host) expire() (again bool) {
	x := &h.expirer
	if h.kv == nil || h.broken || (!x.tracking && !h.kv.HasExpiries()) {
		return false
	}

	st := h.node.Status()
	leads := st.Role == raft.Leader && !st.Stopped
	if !h.opt.ContinueTTL && (!leads || st.Term != x.term) {
		*x = (expirer{})
		if !leads {
			return false
		}
	}

	if !x.tracking {
		*x = expirer{tracking: true, term: st.Term, clock: ttlClock{at: h.now, term: st.Term}}
		x.rescan()
	}

	if h.opt.ContinueTTL {
		x.clock.settle(&st, h.Node().LeaderConfirmedAt(), h.cfg.Heartbeat)
	} else {
		x.clock.countPending()
	}
	if x.scanning {
		h.scanExpiries()
	}

	if len(x.schedule.heap) == 0 {
		if h.opt.ContinueTTL {
			*x = expirer{}
		}
		return false
	}

	// A quiescent server must still wake up to read its clock. During quiescence, the TTL clock
	// counts at most quiescentTick between two readings, because it assumes that a longer gap means
	// that the process was paused.
	if h.opt.ContinueTTL && st.Quiescent {
		h.wake = min(h.wake, h.now+quiescentTick)
	}
	return leads && h.proposeExpiry(st.Quiescent)
}

// proposeExpiry proposes an expire command if a key is due, and otherwise schedules a wake-up for
// the next deadline. It reports whether it queued an input for the core.
func (h *Host) proposeExpiry(quiescent bool) bool {
	x := &h.expirer
	if _, waiting := h.requests[x.proposal]; waiting {
		return false
	}
	next := x.schedule.heap[0].at
	if left := next - x.clock.latest(); left > 0 {
		if quiescent || !h.opt.ContinueTTL { // otherwise the clock advances with the heartbeats
			h.wake = min(h.wake, h.now+left)
		}
		return false
	}
	if x.clock.counted < next {
		// The key is due as soon as a quorum has responded to the next heartbeats.
		if quiescent {
			h.Unquiesce()
		}
		return quiescent
	}
	due := h.takeDue()
	x.proposal = h.Request(h.now, trace.EventID{}, machine.OpExpire.String(), due[0].Key, "",
		machine.ExpireCommand(due))
	return true
}

// scanExpiries schedules the next expiryScan keys of the machine. A key keeps its deadline from
// before a snapshot was installed, unless it has been renewed since.
func (h *Host) scanExpiries() {
	x := &h.expirer
	page := h.kv.Expiries(x.scanFrom, expiryScan)
	for _, e := range page {
		if _, scheduled := x.schedule.positions[e.Key]; scheduled {
			continue
		}
		if i, known := x.previous.positions[e.Key]; known && x.previous.heap[i].Expiry == e {
			x.schedule.set(x.previous.heap[i])
		} else {
			h.startTTL(e)
		}
	}
	x.scanning = len(page) == expiryScan
	if x.scanning {
		x.scanFrom = page[len(page)-1].Key
		h.wake = min(h.wake, h.now+raft.Millisecond)
	} else {
		x.previous = schedule{}
	}
}

// takeDue returns the expired keys for one command. It reschedules them for a retry, which is
// cancelled when the state machine deletes them.
func (h *Host) takeDue() (due []machine.Expiry) {
	s, budget := &h.expirer.schedule, min(expiryBytes, h.cfg.MaxEntry/2)
	now := h.expirer.clock.counted
	for len(due) < expiryBatch && (len(due) == 0 || budget > 0) && s.heap[0].at <= now {
		e := s.heap[0].Expiry
		due, budget = append(due, e), budget-len(e.Key)-12
		s.set(deadline{e, now + expiryRetry})
	}
	return due
}

// reschedule updates the deadlines after the machine has applied an entry.
func (h *Host) reschedule() {
	if !h.expirer.tracking {
		return
	}
	for _, key := range h.kv.Rescheduled() {
		if e, expires := h.kv.Expiry(key); expires {
			h.startTTL(e)
		} else if i, scheduled := h.expirer.schedule.positions[key]; scheduled {
			heap.Remove(&h.expirer.schedule, i)
		}
	}
}

func (h *Host) startTTL(e machine.Expiry) {
	// Divide first, rounding up, because a TTL of ten years times the drift would overflow.
	drift := (e.TTL/1000 + 1) * raft.Time(h.cfg.MaxDrift) / 1000
	h.expirer.schedule.set(deadline{e, h.expirer.clock.latest() + e.TTL + drift})
}
