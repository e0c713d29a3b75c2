package host

import (
	"container/heap"
	"maps"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// Key expiry. Only the leader tracks deadlines, on its monotonic clock. It starts a key's TTL when
// it applies the write or renewal, or when it finds the key after being elected. In both cases the
// TTL starts after the client sent the request. The TTL is also extended by the maximum clock
// drift, so a key never expires early. When the deadline passes, the leader proposes a
// machine.ExpireCommand. That command has no effect if the key was renewed since, so it is harmless
// even if the leader has been deposed or a renewal is in flight.

const (
	// expiryScan is the maximum number of existing keys that a new leader schedules per step, so
	// that a large number of keys does not delay its heartbeats.
	expiryScan = 4096
	// expiryBatch and expiryBytes limit the number of keys and bytes in one expire command. A
	// leader has at most one such command in flight.
	expiryBatch = 1024
	expiryBytes = 128 << 10
	// expiryRetry is how long a leader waits before it proposes to expire the same key again.
	expiryRetry = 500 * raft.Millisecond
)

// expirer holds a leader's deadlines for expiring keys. On a follower it is the zero value.
type expirer struct {
	term     raft.Term // the term in which this server is leader
	scanning bool      // not all keys of the machine are scheduled yet
	scanFrom string    // the next key to schedule
	proposal raft.Ref  // the expire command in flight; 0 for none
	schedule schedule
}

func (x *expirer) clone() expirer {
	c := *x
	c.schedule = schedule{slices.Clone(x.schedule.heap), maps.Clone(x.schedule.positions)}
	return c
}

// expire proposes the deletion of the keys whose TTL has run out, and schedules a wake-up for the
// next deadline. It reports whether it proposed a command.
func (h *Host) expire() (proposed bool) {
	x := &h.expirer
	if h.kv == nil || h.broken || x.term == 0 && !h.kv.HasExpiries() {
		return false
	}
	switch st := h.node.Status(); {
	case st.Role != raft.Leader || st.Stopped:
		*x = expirer{}
		return false
	case st.Term != x.term:
		*x = expirer{term: st.Term, scanning: true,
			schedule: schedule{positions: map[string]int{}}}
	}
	if x.scanning {
		h.scanExpiries()
	}
	if _, waiting := h.requests[x.proposal]; waiting || len(x.schedule.heap) == 0 {
		return false
	}
	if next := x.schedule.heap[0].at; h.now < next {
		h.wake = min(h.wake, next)
		return false
	}
	due := h.takeDue()
	x.proposal = h.Request(h.now, trace.EventID{}, machine.OpExpire.String(), due[0].Key, "",
		machine.ExpireCommand(due))
	return true
}

// scanExpiries schedules the next expiryScan keys that were written before this leader was elected.
func (h *Host) scanExpiries() {
	x := &h.expirer
	page := h.kv.Expiries(x.scanFrom, expiryScan)
	for _, e := range page {
		if _, scheduled := x.schedule.positions[e.Key]; !scheduled {
			h.startTTL(e)
		}
	}
	if x.scanning = len(page) == expiryScan; x.scanning {
		x.scanFrom = page[len(page)-1].Key
		h.wake = min(h.wake, h.now+raft.Millisecond)
	}
}

// takeDue returns the expired keys for one command. It reschedules them for a retry, which is
// cancelled when the state machine deletes them.
func (h *Host) takeDue() (due []machine.Expiry) {
	s, budget := &h.expirer.schedule, min(expiryBytes, h.cfg.MaxEntry/2)
	for len(due) < expiryBatch && (len(due) == 0 || budget > 0) && s.heap[0].at <= h.now {
		e := s.heap[0].Expiry
		due, budget = append(due, e), budget-len(e.Key)-12
		s.set(deadline{e, h.now + expiryRetry})
	}
	return due
}

// reschedule updates a leader's deadlines after the machine has applied an entry.
func (h *Host) reschedule() {
	if h.expirer.term == 0 {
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
	h.expirer.schedule.set(deadline{e, h.now + e.TTL + drift})
}

// deadline is the time at which a key expires, on the leader's clock.
type deadline struct {
	machine.Expiry
	at raft.Time
}

// schedule is a min-heap with one deadline for each key.
type schedule struct {
	heap      []deadline
	positions map[string]int // index in heap of each key
}

var _ heap.Interface = (*schedule)(nil)

// set adds or replaces the deadline of a key.
func (s *schedule) set(d deadline) {
	i, scheduled := s.positions[d.Key]
	if !scheduled {
		heap.Push(s, d)
		return
	}
	s.heap[i] = d
	heap.Fix(s, i)
}

// Len implements heap.Interface.
func (s *schedule) Len() int { return len(s.heap) }

// Less implements heap.Interface.
func (s *schedule) Less(i, j int) bool { return s.heap[i].at < s.heap[j].at }

// Swap implements heap.Interface.
func (s *schedule) Swap(i, j int) {
	s.heap[i], s.heap[j] = s.heap[j], s.heap[i]
	s.positions[s.heap[i].Key], s.positions[s.heap[j].Key] = i, j
}

// Push implements heap.Interface.
func (s *schedule) Push(d any) {
	s.heap = append(s.heap, d.(deadline))
	s.positions[d.(deadline).Key] = len(s.heap) - 1
}

// Pop implements heap.Interface. It returns nil, because no caller needs the deadline.
func (s *schedule) Pop() any {
	last := len(s.heap) - 1
	delete(s.positions, s.heap[last].Key)
	s.heap[last] = deadline{}
	s.heap = s.heap[:last]
	return nil
}
