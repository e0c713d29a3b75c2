package player

// This file schedules the events of a replay. Each event is shown as early as these rules allow:
// the order stays as recorded, a message of the episode travels for at least replayFlight, and a
// server reacts no sooner than replayPause after the cause.

import (
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The wall-clock durations of a replay.
const (
	replayFlight = 1200 * raft.Millisecond
	// snapshotFlight is for the first chunk of a snapshot, which is the subject of its replay.
	snapshotFlight = 3500 * raft.Millisecond
	replayPause    = 500 * raft.Millisecond
	arrivalGap     = 250 * raft.Millisecond // between two arrivals at one server
	replayLeadOut  = 2 * raft.Second        // after the last event
	maxReplayWait  = 3 * raft.Second        // for all waiting, such as for an election timeout
	maxReplayTime  = 20 * raft.Second
)

const (
	waitSlowdown = 8 // how much waiting is slowed down, within maxReplayWait
	// replayTail is how long after its end an episode's remaining messages are followed, such as
	// the reply of the slower follower.
	replayTail      = 150 * raft.Millisecond
	maxReplayEvents = 20_000
	maxSlowPerLink  = 4 // messages of one class; more, such as snapshot chunks, are not slowed
)

// planner builds a Replay from the events of an episode.
type planner struct {
	*Replay
	wall   raft.Time
	needed int                       // the number of cues up to the last event of the episode
	ready  map[raft.NodeID]raft.Time // the wall time from which a server may react
	links  map[[2]raft.NodeID]*linkPlan
	// delivered holds the messages that arrive. Others, such as those of a server that is cut off,
	// contribute nothing to the episode.
	delivered map[trace.EventID]bool

	invoked   trace.Invoked // the visitor's request
	request   trace.EventID // the ID under which a server answers the episode's request
	committed raft.Index    // the commit index that the write led to
}

// planReplay schedules an episode from the given time on. It returns nil if the timeline no longer
// has its events.
func planReplay(line *world.Timeline, e Episode, from raft.Time) *Replay {
	// OrdinalAt counts the events up to and including the given time. Pass from-1, so that the
	// range [first, end) includes the events whose time is equal to the parameter "from".
	first, end := line.OrdinalAt(from-1), line.OrdinalAt(e.End+replayTail)
	r := &Replay{Episode: e, first: max(first, end-min(end, maxReplayEvents)),
		flights: map[leg]*flight{}}
	r.Sampled = r.first > first || e.sampled

	// Collect the delivered messages in a separate, first pass. When the planner schedules the
	// sending of a message, it must already know whether that message will arrive.
	p := planner{Replay: r, ready: map[raft.NodeID]raft.Time{},
		links: map[[2]raft.NodeID]*linkPlan{}, delivered: map[trace.EventID]bool{}}
	for k := r.first; k < end; k++ {
		ev, _ := line.Event(k)
		if d, ok := ev.Body.(trace.Delivered); ok {
			p.delivered[d.Msg] = true
		}
	}

	slowdown := min(waitSlowdown, float64(maxReplayWait)/float64(e.End+replayTail-from))
	for k := r.first; k < end; k++ {
		ev, ok := line.Event(k)
		if !ok {
			break
		}
		p.wall += raft.Time(float64(ev.At-from) * slowdown)
		from = ev.At
		p.schedule(&ev)
		r.cues = append(r.cues, cue{ev.At, p.wall})

		// The effects of the episode's last message have the same time as its arrival.
		if ev.At <= e.End || (p.needed > 0 && ev.At == r.cues[p.needed-1].at) {
			p.needed = len(r.cues)
		}
	}

	r.cues = r.cues[:p.needed]
	if p.needed == 0 {
		return nil
	}

	if total := r.cues[p.needed-1].wall; total > maxReplayTime {
		for i := range r.cues {
			r.cues[i].wall = r.cues[i].wall * maxReplayTime / total
		}
	}
	return r
}

// waitUntil makes the current event a part of the replay, and shows it no earlier than wall.
func (p *planner) waitUntil(wall raft.Time) { p.wall, p.needed = max(p.wall, wall), len(p.cues)+1 }

// step adds the current event to the replay's list of steps. Consecutive identical steps, such as
// the messages of a broadcast, are added only once.
func (p *planner) step(ev *trace.Event, node raft.NodeID, what string) {
	p.waitUntil(0)
	if n := len(p.steps); n == 0 || p.steps[n-1].Node != node || p.steps[n-1].What != what {
		p.steps = append(p.steps, ReplayStep{At: ev.At, Node: node, What: what, cue: len(p.cues)})
	}
}

// depart starts a flight at the current event. It is slowed and listed unless what is empty.
func (p *planner) depart(ev *trace.Event, l leg, what string) *flight {
	f := &flight{sent: len(p.cues)}
	p.flights[l] = f
	if what != "" {
		f.travel = replayFlight
		p.waitUntil(p.ready[ev.ID.Node])
		p.step(ev, ev.ID.Node, what)
	}
	return f
}

// arrive ends a flight at the current event. It returns nil if the flight is not under way.
func (p *planner) arrive(ev *trace.Event, l leg) *flight {
	f := p.flights[l]
	if f == nil || f.arrived != 0 {
		return nil
	}
	f.arrived = len(p.cues)
	if f.travel > 0 {
		previous := p.ready[ev.ID.Node] - replayPause
		p.waitUntil(max(p.cues[f.sent].wall+f.travel, previous+arrivalGap))
		p.ready[ev.ID.Node] = p.wall + replayPause
	}
	return f
}

// schedule advances p.wall to the time at which ev is shown.
func (p *planner) schedule(ev *trace.Event) {
	switch b := ev.Body.(type) {
	case trace.Missed:
		p.Sampled = true
	case trace.Sent:
		p.Sampled = p.Sampled || ev.How != trace.Exact
		p.sent(ev, &b.Message)
	case trace.Delivered:
		if f := p.arrive(ev, leg{id: b.Msg}); f != nil && f.request != nil {
			p.link(f.request.To, f.request.From).unanswered = f.request
		}
	case trace.Saved:
		p.wall = max(p.wall, p.ready[ev.ID.Node])
	case trace.Crashed:
		p.step(ev, b.Node, "down")
	case trace.Decided:
		if ev.At <= p.End {
			p.decided(ev, &b.Note)
		}
	default:
		if p.isRequest() {
			p.scheduleRequest(ev)
		}
	}
}

func (p *planner) decided(ev *trace.Event, n *raft.Note) {
	what := ""
	switch n.Kind {
	case raft.NoteBecamePreCand, raft.NoteBecameCandidate:
		p.ready[ev.ID.Node] = p.wall + replayPause
	case raft.NoteBecameLeader:
		what = "won"
		p.holdAt(ev)
	case raft.NoteTruncated:
		what = "truncated"
	case raft.NoteSnapshotInstalled:
		what = "installed"
	case raft.NoteCommitAdvanced:
		if p.Kind == EpisodeWrite && n.Count > 0 && n.Index > p.committed {
			what, p.committed = "committed", n.Index
			if p.invoked.Op != "" && !p.request.None() { // the visitor's write is still open
				p.holdAt(ev)
			}
		}
	}
	if what != "" {
		p.step(ev, ev.ID.Node, what)
	}
}

// holdAt makes the replay hold at the current event. Late replies arrive only after the hold.
func (p *planner) holdAt(ev *trace.Event) {
	p.decision, p.ready[ev.ID.Node] = len(p.cues), p.wall+replayPause
}

// scheduleRequest follows the episode's request. A live server does not know the ID of the Invoked
// event, so its report is matched by the operation and the key.
func (p *planner) scheduleRequest(ev *trace.Event) {
	switch b := ev.Body.(type) {
	case trace.Invoked:
		if ev.ID == p.trigger {
			p.invoked = b
			p.depart(ev, leg{id: p.trigger}, "invoked")
		}
	case trace.Requested:
		if ev.ID == p.trigger || (b.Op == p.invoked.Op && b.Key == p.invoked.Key) {
			p.request = b.Request
			if b.Request.None() {
				p.request = ev.ID
			}
			if p.arrive(ev, leg{id: p.trigger}) != nil || ev.ID == p.trigger {
				p.wall = max(p.wall, replayPause)
				p.ready[ev.ID.Node] = p.wall + replayPause
				p.step(ev, ev.ID.Node, "requested")
			}
		}
	case trace.Answered:
		if b.Request == p.request && b.Outcome == raft.OutcomeOK && ev.At <= p.End {
			p.depart(ev, leg{p.trigger, true}, "answered")
			p.request = trace.EventID{}
		}
	case trace.Returned:
		if b.Request == p.trigger {
			p.arrive(ev, leg{p.trigger, true})
			p.step(ev, ev.ID.Node, "returned")
		}
	}
}
