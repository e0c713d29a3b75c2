package upstream

// All events reach the relay through one server. If that server hangs, the states of the others are
// unknown until the next server delivers. This file makes the page show that.

import (
	"context"
	"time"

	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// picture is the cluster's state according to the events that a viewer has received.
type picture struct {
	state    trace.State
	complete bool // state is based on a key frame
	hidden   bool // the viewer shows the servers as unknown, and no server has reported since

	// left is the server that the viewer has last moved away from, and leftAt is when.
	left   raft.NodeID
	leftAt time.Time
	// nextReachesAll is true if the server that now delivers the events could reach all members
	// when the viewer moved to it.
	nextReachesAll bool
}

// markStale shows the server that hangs as not responding, and the others as unknown.
func (v *viewer) markStale(ctx context.Context, hung raft.NodeID) {
	_ = v.emit(ctx, trace.Silent{Node: hung}) // after an error, the next write fails too
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.picture.complete || v.picture.hidden {
		return
	}
	known := v.picture.state.Clone()
	unknown := known.Clone()
	unknown.Flights = nil
	for i := range unknown.Nodes {
		if n := &unknown.Nodes[i]; n.Alive && !n.Silent {
			n.Known = false
		}
	}
	// The page stays Lag behind the stream, so it shows these events only if the time advances.
	at := max(v.latest, v.reached)
	advance := at + v.header.Lag + streamDelay - v.reached
	v.reached += advance
	v.reachedAt = v.reachedAt.Add(time.Duration(advance) * time.Microsecond)
	_ = v.sendEvents(ctx, []trace.Event{keyFrameAt(at, unknown)})
	v.latest = v.reached
	v.picture.state, v.picture.hidden = *known, true
}

func keyFrameAt(at raft.Time, s *trace.State) trace.Event {
	return trace.Event{At: at, ID: nextReceiptID(), Body: trace.KeyFrame{State: s}}
}

// relay applies an event, and passes to send whatever the viewer must receive for it.
func (p *picture) relay(ev *trace.Event, send func(*trace.Event)) {
	switch b := ev.Body.(type) {
	case trace.Silent:
		if n := p.state.Node(b.Node); n != nil && n.Silent {
			return // both the relay and a hub have noticed it
		}
	case trace.KeyFrame:
		p.keepSilent(b.State)
		p.keepAnswers(b.State)
		p.complete, p.hidden = true, false
	}
	if n := p.state.Node(ev.ID.Node); p.hidden && n != nil && ev.How != trace.Inferred {
		// If events were lost, the servers stay unknown until the next key frame.
		p.hidden, p.complete = false, ev.ID.Boot == n.Boot && ev.ID.N <= n.LastN+1
		if p.complete {
			restored := keyFrameAt(ev.At, &p.state)
			send(&restored)
		}
	}
	world.Apply(&p.state, nil, ev)
	send(ev)
}

// keepSilent copies the silent servers into a key frame of a hub that has never heard from them.
func (p *picture) keepSilent(s *trace.State) {
	for i := 0; s != nil && i < len(s.Nodes); i++ {
		if was := p.state.Node(s.Nodes[i].ID); was != nil && was.Silent && s.Nodes[i].Boot == 0 {
			s.Nodes[i] = *was
		}
	}
}
