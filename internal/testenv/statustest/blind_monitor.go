package statustest

// The simulator has no connections, pings or system calls. This file models what a real server
// would measure of them, and passes that to package observation as a real server does. The tests of
// package server check the measurements themselves.

import (
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The timing of a real server's connections. Each is extended by a random time of up to a second.
const (
	pingTimeout    = 3 * raft.Second
	reconnectDelay = 200 * raft.Millisecond
	pingInterval   = raft.Second
)

// entryBytes is the size that an entry is assumed to have on the network.
const entryBytes = 10_000

// monitor makes the reports of one simulated server.
type monitor struct {
	view *hubView
	id   raft.NodeID

	group       observation.Group
	connections map[raft.NodeID]*connection
	writes      observation.Latencies
	requests    map[trace.EventID]raft.Time // when each open write arrived
	saves       uint64
	// The requests of clients since the last report, and the open reads.
	writeCounts, readCounts observation.Requests
	reads                   map[trace.EventID]bool
	failures                []raft.Time // when it has failed a request
	clientFault             outsideFaultKind
	hasShutDown             bool
	ranAt                   raft.Time // the last tick at which the server was running
	reportAt                raft.Time
	report                  string
	past                    history.Ring // it survives a restart
	witness                 history.Witness

	// These are the hub's knowledge of the server.
	heardAt         raft.Time
	silent, answers bool
}

// connection is a server's connection to a peer.
type connection struct {
	why       string    // see observation.LinkState
	changeAt  raft.Time // when the server will notice that it has failed or works again; else 0
	timedOut  bool      // it was closed by a ping timeout
	nextPing  raft.Time
	sentBytes int64
	pings     []raft.Time // when the unanswered pings were sent
}

// observe takes one of the server's own events.
func (m *monitor) observe(ev *trace.Event) {
	m.past.Observe(ev, max(ev.At, 1), nil)
	switch body := ev.Body.(type) {
	case trace.Decided:
		m.witness.Observe(ev, &body.Note, m.view.truth.Node(m.id))
	case trace.Started:
		m.start(ev)
	case trace.Stopped:
		m.hasShutDown = true
	case trace.Sent:
		if c := m.connections[body.Message.To]; c != nil {
			c.sentBytes += bytesOf(&body.Message)
		}
	case trace.Saved:
		// If the server has just resumed, the pause looks like a part of the fsync.
		took := m.view.Cluster.Config().Fsync + m.view.truth.Node(m.id).Disk.Slow
		m.saves++
		took = max(took, ev.At-m.ranAt-observation.TickInterval)
		if spendsTimeInWrite(m.id) {
			m.group.Saved(ev.At, took, 0)
		} else {
			m.group.Saved(ev.At, 0, took)
		}
	case trace.Requested:
		if body.Op == "put" {
			m.requests[body.Request] = ev.At
		} else {
			m.reads[body.Request] = true
		}
	case trace.Answered:
		m.answered(ev.At, &body)
	}
}

// start resets what a process keeps in memory, and measures how long the server was down.
func (m *monitor) start(ev *trace.Event) {
	m.witness = history.Witness{Ring: &m.past}
	m.group = observation.Group{Process: &observation.Process{MaxRoundTrip: raft.Second}}
	m.group.Process.Start(ev.At)
	m.connections, m.requests = map[raft.NodeID]*connection{}, map[trace.EventID]raft.Time{}
	m.reads = map[trace.EventID]bool{}

	if m.ranAt > 0 {
		// A real server records once a second that it is running.
		down := observation.Downtime{AtMost: ev.At - (m.ranAt - m.ranAt%raft.Second)}
		down.AtLeast = max(down.AtMost-raft.Second-observation.ReportInterval, 0)
		m.witness.Restarted(ev.ID.Boot, down)
		m.group.Restarted(ev.At, down)
	}
	m.ranAt, m.reportAt, m.report, m.hasShutDown = ev.At, 0, "", false
}

// answered counts a request. A real server forwards a request that a simulated one redirects.
func (m *monitor) answered(now raft.Time, answer *trace.Answered) {
	arrived, isWrite := m.requests[answer.Request]
	isRead := m.reads[answer.Request]
	delete(m.requests, answer.Request)
	delete(m.reads, answer.Request)

	isRedirect := answer.Outcome == raft.OutcomeRefused && answer.Leader != 0 &&
		answer.Leader != m.id
	if isRedirect || !(isWrite || isRead) {
		return
	}

	counts := &m.readCounts
	if isWrite {
		counts = &m.writeCounts
	}
	counts.All++
	switch {
	case answer.Outcome != raft.OutcomeOK:
		counts.Failed++
		counts.Why = answer.Why.Name()
		m.failures = append(m.failures, now)
	case isWrite:
		m.writes.Add(now - arrived)
	}
}

// spendsTimeInWrite reports whether a server's disk spends its time in write, and not in fsync. The
// simulator has one duration for both.
func spendsTimeInWrite(id raft.NodeID) bool { return id%2 == 0 }

func bytesOf(m *raft.Message) int64 {
	if body, ok := m.Body.(*raft.AppendEntries); ok {
		return int64(len(body.Entries)) * entryBytes
	}
	return 0
}

// tick returns the server's new report, or "" if there is none or it has not changed.
func (m *monitor) tick(now raft.Time) string {
	if !m.view.runs(m.id) {
		return ""
	}

	m.group.Process.Tick(now)
	var links []observation.LinkState
	for _, peer := range m.view.monitors[1:] {
		if peer != m {
			links = append(links, m.linkState(now, peer.id))
		}
	}
	m.ranAt = now

	if now < m.reportAt {
		return ""
	}

	m.reportAt = now + observation.ReportInterval
	m.group.Process.SetLinks(now, links)
	report := m.group.Report(now, m.groupState(), &m.writes)
	// A real server's report is an event with an ID of its own.
	id := trace.EventID{Node: m.id, Boot: m.view.truth.Node(m.id).Boot, N: 1<<40 + uint64(now)}
	m.witness.Report(now, id, m.group.Findings(now, report), report.Settling)
	m.witness.Blocked(now, id, m.group.Blockages(now))

	text := report.Encode()
	m.writes = observation.Latencies{}
	m.writeCounts, m.readCounts = observation.Requests{}, observation.Requests{}
	if text == m.report {
		return ""
	}
	m.report = text
	return text
}

func (m *monitor) groupState() observation.GroupState {
	n := m.view.truth.Node(m.id)
	status, _ := m.view.Cluster.Status(m.id)
	state := observation.GroupState{DiskProgress: m.saves, DiskFull: status.Full,
		Writing: status.Saved < status.Last.Index || n.SavedTerm != n.Term || n.SavedVote != n.Vote}
	state.LogDeleted = m.id == m.view.logDeleted

	state.Commit, state.HasLog, state.Leaderless = n.Commit, status.Last.Index > 0, n.Leader == 0
	state.Pending = n.Commit < status.Last.Index || len(m.requests) > 0
	state.Voters = observation.Voters(n.Configuration(), m.id)
	state.Writes, state.Reads = m.writeCounts, m.readCounts

	problem := observation.Problem{Kind: condition.NotReady, Why: string(m.clientFault)}
	if m.clientFault == outOfFiles {
		problem.Kind = condition.Refusing
	}
	if m.clientFault != "" {
		state.Problems = append(state.Problems, problem)
	}
	if state.Leaderless {
		state.Problems = append(state.Problems,
			observation.Problem{Kind: condition.OutOfSync, Why: "it knows no leader"})
	}

	if n.Role == raft.Leader {
		state.LeaderTerm = n.Term
		for _, p := range n.Progress {
			state.Followers = append(state.Followers,
				observation.Follower{ID: p.Peer, Match: p.Match})
		}
	}
	return state
}

// linkState advances the connection to a peer, and returns its state.
func (m *monitor) linkState(now raft.Time, id raft.NodeID) observation.LinkState {
	v, c := m.view, m.connections[id]
	if c == nil {
		c = &connection{why: observation.NoAnswer}
		m.connections[id] = c
	}

	peer, works := v.truth.Node(id), v.delivers(m.id, id) && v.runs(id)
	jitter := raft.Time(v.random.IntN(int(raft.Second)))
	switch {
	case v.delivers(m.id, id) && (peer == nil || !peer.Alive):
		c.why, c.changeAt, c.pings = observation.Refused, 0, nil
	case c.why != "" && c.changeAt != 0: // the peer has accepted a new connection
		if now >= c.changeAt {
			c.why, c.changeAt = "", 0
		}
	case works == (c.why == ""):
		c.changeAt = 0
	case c.changeAt == 0 && works:
		c.changeAt = now + reconnectDelay + jitter/20
	case c.changeAt == 0:
		c.changeAt = now + pingTimeout + jitter
	case now >= c.changeAt:
		c.why, c.changeAt, c.pings = observation.NoAnswer, 0, nil
		c.timedOut = true
	}

	if c.why == "" {
		c.timedOut = false
		m.ping(now, id, c)
	}

	state := observation.LinkState{Peer: id, Why: c.why, SentBytes: c.sentBytes}
	if c.timedOut {
		state.SilentBefore = pingTimeout
	}
	if peer != nil && peer.Alive && v.delivers(id, m.id) {
		state.Boot = peer.Boot
	}
	if v.monitors[id].hasShutDown && v.delivers(id, m.id) {
		state.StoppedBoot = peer.Boot
	}
	return state
}

// ping sends a ping if one is due, and reports those that have been answered.
func (m *monitor) ping(now raft.Time, id raft.NodeID, c *connection) {
	v := m.view
	if now >= c.nextPing {
		c.nextPing, c.pings = now+pingInterval, append(c.pings, now)
	}
	roundTrip := v.link(m.id, id).Delay + v.link(id, m.id).Delay
	if len(c.pings) > 0 && c.pings[0]/pingInterval%2 == 0 {
		roundTrip += v.link(m.id, id).Jitter
	}
	for len(c.pings) > 0 && v.delivers(m.id, id) && v.runs(id) && now-c.pings[0] >= roundTrip {
		m.group.Process.RoundTrip(now, id, max(roundTrip, now-c.pings[0]-observation.TickInterval))
		c.pings = c.pings[1:]
	}
}
