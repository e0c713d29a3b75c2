package player

// A live cluster sends its event history beside the stream. This file appends it to the timeline,
// so that it reaches the panels as it does from a recording, and becomes part of a recording.

import "github.com/raftarium/raftarium/raft/trace"

// liveTimelineBytes limits the timeline of a live cluster, whose page may stay open for days.
const liveTimelineBytes = 32 << 20

// AddHistory queues one encoded event of a live cluster's history; see history.Event.Measured.
func (p *Player) AddHistory(event trace.Measured) { p.newHistory = append(p.newHistory, event) }

// appendHistory appends the queued history, once the timeline has its first key frame.
func (p *Player) appendHistory() {
	if p.line.Len() == 0 {
		return
	}
	for _, event := range p.newHistory {
		p.take(&trace.Event{At: p.line.Edge().At, Body: event})
	}
	p.newHistory = nil
}
