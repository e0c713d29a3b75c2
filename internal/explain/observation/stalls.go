package observation

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// A process cannot notice that it is stopped, only that it has been. The server therefore calls
// Process.Tick regularly, and a gap between two calls is a stall. The cause may be a signal,
// swapping or a shortage of CPU time; they cannot be told apart here. A suspended machine or a
// paused virtual machine leaves no gap if its monotonic clock stops too.

// TickInterval is how often the server must call Process.Tick.
const TickInterval = 25 * raft.Millisecond

const (
	// minStall is how late a tick must be to count as a stall. Shorter delays are common on a busy
	// machine.
	minStall = 40 * raft.Millisecond
	// stallMemory is how long a stall is remembered after its end.
	stallMemory = 10 * raft.Second
	// Stalls are reported once one of them lasts longStall, or they add up to manyStalls. The
	// report ends when the remembered ones add up to less than fewStalls.
	longStall  = 500 * raft.Millisecond
	manyStalls = raft.Second
	fewStalls  = 300 * raft.Millisecond
)

// stall is a period in which the process did not run.
type stall struct{ from, to raft.Time }

func (s stall) length() raft.Time { return s.to - s.from }

// stallLog holds the recent stalls of a process.
type stallLog struct {
	lastTick raft.Time
	recent   []stall   // oldest first
	sum      raft.Time // the total length of all stalls so far

	reported bool
	series   stallSeries
	total    raft.Time // the last reported value of Stalls.Total
}

// tick records that the process is running, and returns the length of the stall that has just
// ended, or 0.
func (s *stallLog) tick(now raft.Time) raft.Time {
	due := s.lastTick + TickInterval
	s.lastTick = max(s.lastTick, now)
	if now-due < minStall {
		return 0
	}
	s.forget(now)
	from := due - TickInterval/2 // it began at some time after the last tick
	s.recent = append(s.recent, stall{from, now})
	s.sum += now - from
	if s.reported {
		s.series.add(stall{from, now})
	}
	return now - from
}

// latest returns the newest stall that is still remembered, or the zero stall.
func (s *stallLog) latest() stall {
	if len(s.recent) == 0 {
		return stall{}
	}
	return s.recent[len(s.recent)-1]
}

func (s *stallLog) forget(now raft.Time) {
	s.recent = slices.DeleteFunc(s.recent, func(old stall) bool { return now-old.to > stallMemory })
}

// distorts reports whether stalls make up more than a quarter of a period that ends now. Its length
// then says little about the disk or the network.
func (s *stallLog) distorts(now, length raft.Time) bool {
	var stalled raft.Time
	for _, one := range s.recent {
		stalled += max(one.to-max(one.from, now-length), 0)
	}
	return 4*stalled > length
}

func (s *stallLog) report(now raft.Time) Stalls {
	s.forget(now)
	var total, longest raft.Time
	for _, one := range s.recent {
		total += one.length()
		longest = max(longest, one.length())
	}

	switch {
	case total < fewStalls:
		s.reported = false
	case !s.reported && (longest >= longStall || total >= manyStalls):
		s.reported, s.series = true, stallSeries{}
		for _, one := range s.recent {
			s.series.add(one)
		}
	}
	if !s.reported {
		return Stalls{}
	}

	if total > s.total {
		s.total = 0 // a total that is still growing must not lag behind
	}
	s.total = steady(s.total, total)

	// Minor stalls on a busy machine must not turn one long pause into a series.
	count := int64(len(s.recent))
	if 10*longest >= 9*total {
		count = 1
	}

	// The window is rounded to the nearest second, so that it stays the same during a series of
	// short stalls.
	return Stalls{Count: count, Total: s.total, For: age(now, s.series.from),
		Window: max(window(now, s.recent[0].from+raft.Second/2), stallMemory)}
}
