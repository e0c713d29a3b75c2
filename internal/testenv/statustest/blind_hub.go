package statustest

import (
	"math/rand/v2"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// silenceTimeout is how long a hub waits for a server's events before it reports it as silent.
const silenceTimeout = 900 * raft.Millisecond

// hubView turns the events of a simulation into those that the hub on one of its servers would
// send. It removes everything that only a simulator knows, and adds the servers' reports.
type hubView struct {
	*Oracle
	hub raft.NodeID
	// tunnel is set if the viewer reaches only the hub's server. Otherwise it learns that a silent
	// server still answers, as it would from 'raftarium attach'.
	tunnel bool
	// logDeleted is the server whose log files were deleted, or 0. The simulator has no files, and
	// the server runs on as a real one does.
	logDeleted raft.NodeID

	// isOffline is set while the viewer's own network is down. isConnected is set while it receives
	// events, for which the hub must also run.
	isOffline, isConnected bool
	sentAt                 raft.Time // of the last event that the viewer has received

	random      *rand.Rand
	truth       trace.State  // of all events
	seen        trace.State  // of those that were sent
	monitors    []*monitor   // by ID; the first is unused
	commits     []commitSpan // of all terms, in order
	commitTimes []raft.Time  // of all leaders, in order
	reached     raft.Time
	queue       []trace.Event
	told        uint64 // the number of the hub's own events
	buffer      [256]trace.Event
}

var _ trace.Source = (*hubView)(nil)

func newHubView(o *Oracle, random *rand.Rand) *hubView {
	servers := o.Cluster.Servers()
	v := &hubView{Oracle: o, random: random, hub: raft.NodeID(1 + random.IntN(servers)),
		tunnel: random.IntN(2) == 0, isConnected: true}
	for id := range raft.NodeID(servers + 1) {
		v.monitors = append(v.monitors, &monitor{view: v, id: id})
	}
	return v
}

// Header implements trace.Source.
func (v *hubView) Header() trace.Header {
	h := v.Oracle.Header()
	return trace.Header{Major: h.Major, Kind: trace.Live, Engine: "raftarium", Members: h.Members,
		Clock: trace.Running, Epoch: 1, Heartbeat: v.Cluster.Config().Raft.Heartbeat,
		Store: h.Store, Machine: h.Machine}
}

// Next implements trace.Source.
func (v *hubView) Next(until raft.Time, dst []trace.Event) ([]trace.Event, raft.Time, error) {
	for more := true; more; more = len(v.queue) == 0 && v.reached < until {
		tick := v.reached - v.reached%observation.TickInterval + observation.TickInterval
		if err := v.advance(min(tick, until)); err != nil {
			return dst, v.reached, err
		}
		if v.reached == tick {
			v.tick()
		}
	}
	dst, v.queue = append(dst, v.queue...), v.queue[:0]
	return dst, v.reached, nil
}

// advance runs the simulation up to a time.
func (v *hubView) advance(until raft.Time) error {
	for {
		events, reached, err := v.Oracle.Next(until, v.buffer[:0])
		for i := range events {
			v.take(events[i])
		}
		if err != nil || (reached >= until && len(events) == 0) {
			v.reached = until
			return err
		}
	}
}

// take passes on an event if it is a server's own, and that server's stream reaches the hub.
func (v *hubView) take(ev trace.Event) {
	world.Apply(&v.truth, nil, &ev)
	if int(ev.ID.Node) >= len(v.monitors) {
		return
	}
	v.recordCommit(&ev)
	v.monitors[ev.ID.Node].observe(&ev)
	switch body := ev.Body.(type) {
	case trace.Sent:
		body.Due = 0
		ev.Body = body
	case trace.Answered:
		body.Due = 0
		ev.Body = body
	case trace.Dropped:
		return
	}
	if v.delivers(v.hub, ev.ID.Node) {
		v.send(ev)
	}
}

// tick runs the servers' monitors, and the hub's detection of silence.
func (v *hubView) tick() {
	wasConnected := v.isConnected
	v.isConnected = !v.isOffline && v.runs(v.hub)
	if v.isConnected && !wasConnected {
		v.tell(trace.KeyFrame{State: v.seen.Clone()})
	}

	for _, m := range v.monitors[1:] {
		report, streams := m.tick(v.reached), v.delivers(v.hub, m.id)
		if report != "" && streams {
			v.tell(trace.Measured{Node: m.id,
				Facts: []trace.Fact{{Name: observation.FactName, Value: report}}})
		}
		v.watch(m, streams && v.runs(m.id))
	}
}

// watch reports a server that has fallen silent, and whether it then answers the viewer.
func (v *hubView) watch(m *monitor, heard bool) {
	if heard {
		m.heardAt = v.reached
	}
	if heard && m.silent {
		v.sendKeyFrame(m)
	}
	silent := v.reached-m.heardAt >= silenceTimeout
	if silent && !m.silent {
		v.tell(trace.Silent{Node: m.id})
	}
	answers := silent && !v.tunnel && v.runs(m.id)
	if answers != m.answers {
		fact := trace.Fact{Name: trace.FactAnswers}
		if answers {
			fact.Value = "yes"
		}
		v.tell(trace.Measured{Node: m.id, Facts: []trace.Fact{fact}})
	}
	m.silent, m.answers = silent, answers
}

// sendKeyFrame replaces the viewer's state of a server whose stream has resumed after a gap.
func (v *hubView) sendKeyFrame(m *monitor) {
	state := v.seen.Clone()
	n := state.Node(m.id)
	*n = *v.truth.Clone().Node(m.id)
	n.Disk = trace.Disk{Full: n.Disk.Full}
	n.Facts = []trace.Fact{{Name: observation.FactName, Value: m.report}}
	v.tell(trace.KeyFrame{State: state})
}

func (v *hubView) send(ev trace.Event) {
	world.Apply(&v.seen, nil, &ev)
	if v.isConnected {
		v.queue, v.sentAt = append(v.queue, ev), ev.At
	}
}

func (v *hubView) tell(body trace.Body) {
	v.told++
	v.send(trace.Event{At: v.reached, Body: body,
		ID: trace.EventID{Node: trace.FirstHub, Boot: 1, N: v.told}})
}

// link returns one direction of a link as it really is.
func (v *hubView) link(from, to raft.NodeID) trace.Link {
	if link := v.truth.Link(from, to); link != (trace.Link{}) {
		return link
	}
	return v.Cluster.Config().Link
}

// delivers reports whether a server can open connections to another. A cut in one direction stands
// for a firewall that drops the connections of one side.
func (v *hubView) delivers(from, to raft.NodeID) bool { return !v.link(from, to).Cut }

func (v *hubView) runs(id raft.NodeID) bool {
	n := v.truth.Node(id)
	return n != nil && n.Alive && !n.Paused
}
