package history

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

// The absence of evidence shows that there was no outage only if the evidence is complete.

// RecordOf returns what events and their episodes show about outages. It subtracts epoch from the
// times.
func RecordOf(events []Event, episodes []*Episode, v Viewpoint, epoch raft.Time) assessment.Record {
	record := assessment.Record{CompleteSince: map[raft.NodeID]raft.Time{}}
	for i := range v.State.Nodes {
		id := v.State.Nodes[i].ID
		if since, ok := completeSince(events, id, v.Now); ok {
			record.CompleteSince[id] = since - epoch
		}
	}

	for _, p := range episodes {
		if p.Outage != nil {
			f := *p.Outage
			f.From -= epoch
			f.To -= epoch
			f.Previous -= epoch
			record.Failovers = append(record.Failovers, f)
		}
	}
	return record
}

// completeSince returns the time since which none of a server's Blocked events is missing. events
// must be ordered by time. ok is false if the server has no events up to now.
//
// A full ring evicts its oldest events first, except for those about elections. And there is a gap
// before each start whose downtime is not known, such as the first one after an upgrade.
func completeSince(events []Event, id raft.NodeID, now raft.Time) (since raft.Time, ok bool) {
	for i := range events {
		e := &events[i]
		if e.At > now || e.ID[0] != uint64(id) || e.topic() == election || e.topic() == campaign {
			continue
		}

		followsGap := e.Kind == Started || (e.Kind == Restarted && e.Took == 0)
		if !ok || followsGap {
			since, ok = e.At, true
		}
	}
	return since, ok
}
