package world

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// coneLimit bounds the events that a cone is looked for in.
const coneLimit = 1 << 15

// Cone is what an event follows from and what follows from it, as ordinals in rising order. The
// event itself is in neither.
type Cone struct {
	Past, Future []uint64
	// Cut says that there was more to look through than is looked through at once.
	Cut bool
}

// Cone follows the causes of the k-th event backwards, and forwards all that has it among its
// causes, within the events from one ordinal up to another, at most 32768 of them around k. With
// order, what a server did before also counts as a cause of what it does next: then the cone is all
// that can have influenced the event, and all that it can have influenced.
//
// A cause stands before what follows from it: that is how every source tells its events.
func (t *Timeline) Cone(k, from, to uint64, order bool) (c Cone) {
	from, to = max(from, t.First()), min(to, t.length)
	if k < from || k >= to {
		return c
	}
	if k-from > coneLimit/2 {
		from, c.Cut = k-coneLimit/2, true
	}
	if to-from > coneLimit {
		to, c.Cut = from+coneLimit, true
	}
	parents := t.parents(from, to, order)
	in := make([]bool, len(parents))
	in[k-from] = true
	for i := int(k - from); i >= 0; i-- {
		if !in[i] {
			continue
		}
		for _, p := range parents[i] {
			in[p] = true
		}
	}
	for i := range in[:k-from] {
		if in[i] {
			c.Past = append(c.Past, from+uint64(i))
			in[i] = false
		}
	}
	for i := int(k-from) + 1; i < len(parents); i++ {
		for _, p := range parents[i] {
			in[i] = in[i] || in[p]
		}
		if in[i] {
			c.Future = append(c.Future, from+uint64(i))
		}
	}
	return c
}

// parents gives for each event from one ordinal up to another the places, counted from the first,
// of those among them that it follows from.
func (t *Timeline) parents(from, to uint64, order bool) [][]int32 {
	parents := make([][]int32, 0, to-from)
	place := make(map[trace.EventID]int32, to-from)
	last := map[raft.NodeID]int32{}
	answers := map[trace.EventID]trace.EventID{}
	r := reader{t: t}
	for r.goTo(from); r.next < to; r.pass() {
		ev := r.peek()
		if ev == nil {
			break
		}
		i := int32(len(parents))
		var ps []int32
		ids := causes(ev)
		switch b := ev.Body.(type) {
		case trace.Answered:
			answers[b.Request] = ev.ID
		case trace.Returned: // it names the request alone
			if b.Outcome != raft.OutcomeUnknown {
				ids = append(ids, answers[b.Request])
			}
		}
		for _, id := range ids {
			if p, ok := place[id]; ok && p < i {
				ps = append(ps, p)
			}
		}
		if order && IsServer(ev.ID.Node) {
			if p, ok := last[ev.ID.Node]; ok {
				ps = append(ps, p)
			}
			last[ev.ID.Node] = i
		}
		place[ev.ID] = i
		parents = append(parents, ps)
	}
	return parents
}

// causes lists the events that an event says it follows from.
func causes(ev *trace.Event) []trace.EventID {
	ids := []trace.EventID{ev.Cause}
	switch b := ev.Body.(type) {
	case trace.Delivered:
		return append(ids, b.Msg)
	case trace.Dropped:
		return append(ids, b.Msg)
	case trace.Duplicated:
		return append(ids, b.Msg)
	case trace.Rescheduled:
		return append(ids, b.Msg)
	case trace.Requested:
		return append(ids, b.Request)
	case trace.Answered:
		return append(ids, b.Request)
	case trace.Returned:
		return append(ids, b.Request)
	case trace.Violation:
		return append(ids, b.Evidence...)
	}
	return ids
}
