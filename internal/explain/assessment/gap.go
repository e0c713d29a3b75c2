package assessment

// When the observer of a live cluster connects again, the stream continues with the present. The
// events in between are not replayed, and trace.State does not record that. This file finds such
// gaps.

import (
	"slices"
	"sort"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	// maxQuietTime is the longest time without any event. A hub sends a key frame every 5 s.
	maxQuietTime = 6500 * raft.Millisecond
	// While a leader has followers, heartbeats cause events. A pause of maxMissedBeats and of at
	// least minGap is then a gap.
	maxMissedBeats = 4
	minGap         = raft.Second
)

// Gap is a period about which the observer knows too little. To is -1 if it has not ended.
type Gap struct{ From, To raft.Time }

// gaps holds the periods for which the observer of a live cluster cannot vouch, oldest first.
type gaps struct {
	watched   bool
	hasSeen   bool      // the state of some server has been known
	heartbeat raft.Time // 0 unless the stream has an event for each heartbeat
	lastAt    raft.Time // of the previous event

	silent    []Gap // no event has arrived
	blind     []Gap // the state of every server was unknown
	undecided []Gap // the events did not show whether the cluster could commit
}

// WatchGaps makes the history record the gaps of a source, if that is a live cluster or a recording
// of one. It must be called before the first event.
func (h *History) WatchGaps(header *trace.Header) {
	source := sourceOf(&Input{Header: header})
	h.gaps.watched = source.RealTime
	if !source.Polled && !source.InfersProgress {
		h.gaps.heartbeat = header.Heartbeat
	}
}

// observeTime records a gap that ends with an event at the given time. s is the state before that
// event. It reports whether there is a gap.
func (g *gaps) observeTime(at raft.Time, s *trace.State) bool {
	from := g.lastAt
	g.lastAt = at
	if !g.watched || from == 0 || at-from <= minGap {
		return false
	}

	expectsBeats := g.heartbeat > 0 && slices.ContainsFunc(s.Nodes, func(n trace.NodeState) bool {
		return facts.Running(&n) && n.Leader != 0 && n.Leader != n.ID &&
			facts.Leads(facts.Node(s, n.Leader))
	})
	isGap := at-from > maxQuietTime || (expectsBeats && at-from > maxMissedBeats*g.heartbeat)
	if isGap {
		g.silent = appendBounded(g.silent, Gap{from, at})
	}
	return isGap
}

// observe records what the observer knows after an event.
func (g *gaps) observe(at raft.Time, a *Assessment) {
	if !g.watched {
		return
	}

	sees := a.Find(func(s *Server) bool { return s.Liveness != LivenessUnknown }) != nil
	g.hasSeen = g.hasSeen || sees
	g.blind = trackGap(g.blind, at, g.hasSeen && !sees)
	g.undecided = trackGap(g.undecided, at, a.Service == ServiceUnknown)
}

// trackGap opens or closes the last gap of a list.
func trackGap(list []Gap, at raft.Time, isGap bool) []Gap {
	n := len(list)
	isOpen := n > 0 && list[n-1].To < 0
	switch {
	case isGap && !isOpen:
		return appendBounded(list, Gap{at, -1})
	case !isGap && isOpen:
		list[n-1].To = at
	}
	return list
}

// gapAt returns the start of the gap that contains a time, if there is one.
func gapAt(list []Gap, at raft.Time) (from raft.Time, found bool) {
	i := sort.Search(len(list), func(i int) bool { return list[i].To < 0 || list[i].To > at })
	if i < len(list) && list[i].From < at {
		return list[i].From, true
	}
	return 0, false
}

// Gaps returns the periods without events, and those in which the events did not show whether the
// cluster could commit. The caller must not modify them.
func (h *History) Gaps() (silent, undecided []Gap) { return h.gaps.silent, h.gaps.undecided }

// watchedSince returns the time from which, until now, no outage can have escaped the observer.
func (h *History) watchedSince(now raft.Time) raft.Time {
	since := h.since
	for _, list := range [...][]Gap{h.gaps.silent, h.gaps.undecided} {
		for _, g := range slices.Backward(list) {
			if g.To < 0 || g.To > now {
				g.To = now
			}
			if g.To-g.From >= observation.MinOutage {
				since = max(since, g.To)
				break
			}
		}
	}
	return since
}
