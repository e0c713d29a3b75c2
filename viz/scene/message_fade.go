package scene

// Heartbeats and their replies fade while a write, an election or a snapshot is under way.

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
)

// fadedOpacity is the opacity of a message that is not part of what is under way.
const fadedOpacity = 0.3

// somethingUnderWay reports whether a write, an election or a snapshot is making progress. One that
// is stuck does not count, or heartbeats would stay faded for as long as a fault lasts.
func (b *pen) somethingUnderWay() bool {
	for i := 0; i < len(b.s.Flights) && b.flights <= busyAt; i++ {
		f := &b.s.Flights[i]
		m := &f.Message
		if f.Fate != trace.Flying || f.Held || b.v.Hidden.Has(narration.ClassOf(m)) {
			continue
		}
		if !b.isHeartbeatOrReply(f) && b.v.Assessment.Server(m.To).Runs() &&
			facts.Delivers(b.s, m.From, m.To) {
			return true
		}
	}
	for i := range b.p.places {
		n := b.p.node(b.s, i)
		saving := narration.HardStateUnsaved(n) || facts.SavedUpTo(n) < n.Log.Last().Index
		if saving && facts.Running(n) && n.Disk == (trace.Disk{}) {
			return true
		}
	}
	for i := range b.s.Requests {
		q := &b.s.Requests[i]
		if (b.v.Now < q.Due || b.v.Now < q.Back) && q.Op != "get" && b.isYours(q) {
			return true
		}
	}
	return false
}

func (b *pen) isHeartbeatOrReply(f *trace.Flight) bool {
	class := narration.ClassOf(&f.Message)
	return class == trace.ClassHeartbeat || (class == trace.ClassAppendReply && b.say.Routine(f))
}

// fadeOf returns how far a message has faded, from 0 to 1. Heartbeats that confirm a read or
// compare two logs are themselves the subject, and do not fade.
func (b *pen) fadeOf(f *trace.Flight) float32 {
	switch {
	case b.picked(targetOf(f)):
		return 0
	case b.v.incidental(f):
		return 1
	case b.p.traffic.faded == 0 || b.flights > busyAt || !b.isHeartbeatOrReply(f):
		return 0
	}
	if purpose, _ := b.say.PurposeText(f); purpose != "" {
		return 0
	}
	return b.p.traffic.faded
}
