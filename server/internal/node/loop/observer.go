package loop

// This file feeds package observation with the server's measurements, and publishes its reports.

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/node/historyfile"
)

// processObserver is shared by the nodes of a server, and runs with the first one.
type processObserver struct {
	started  time.Time
	mu       sync.Mutex // guards process, problems, and the group of each node's observer
	process  observation.Process
	problems []observation.Problem // see SetProcessProblems

	lastAlive historyfile.AliveRecord // of the previous process; set when the first node starts
}

// now returns the time for package observation. The caller must hold p.mu.
func (p *processObserver) now() raft.Time { return raftTime(time.Since(p.started)) }

func raftTime(d time.Duration) raft.Time { return raft.Time(d.Microseconds()) }

// start must be called when the first node starts.
func (p *processObserver) start() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.process.Start(p.now())
}

// roundTrip records that a peer has answered a ping. Any goroutine may call it.
func (p *processObserver) roundTrip(peer raft.NodeID, took time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.process.RoundTrip(p.now(), peer, raftTime(took))
}

// observer holds the observations of one node.
type observer struct {
	*processObserver
	group observation.Group

	// Only the node loop accesses these fields.
	writes  observation.Latencies // of the writes committed since the last report
	next    raft.Time             // when the next report is due, by the node's clock
	refused bool                  // this leader has refused a valid write since the last report
	stalled raft.Time             // the total of the stalls that the metrics have counted

	published atomic.Pointer[string] // the last report that was recorded as an event
}

// Observations returns the node's latest report, encoded by observation.Report.Encode, or "" before
// the first one.
func (n *Node) Observations() string {
	if text := n.observer.published.Load(); text != nil {
		return *text
	}
	return ""
}

// SetProcessProblems replaces the problems that keep all groups of the server from serving clients.
func (n *Node) SetProcessProblems(problems []observation.Problem) {
	o := &n.observer
	o.mu.Lock()
	defer o.mu.Unlock()
	o.problems = problems
}

// maxRoundTrip returns the value of observation.Process.MaxRoundTrip.
func maxRoundTrip(cfg *raft.Config) raft.Time {
	if cfg.Adaptive {
		// The core ignores samples above two seconds, and a connection is closed after three.
		return raft.Second
	}
	return cfg.ElectionMin / 2
}

// initObserver must be called before the node starts, and for the first node also before its links
// do.
func (n *Node) initObserver() {
	o := &n.observer
	if n.First != nil {
		o.processObserver = n.First.observer.processObserver
	} else {
		o.processObserver = &processObserver{started: time.Now()}
		o.process.MaxRoundTrip = maxRoundTrip(&n.Raft)
		n.Peers.OnRoundTrip = o.roundTrip
	}
	o.group.Process, o.group.Additional = &o.process, n.First != nil
}

// watchProcess detects stalls of the process. It has its own goroutine, so that a node loop that is
// busy does not look like a process that did not run. It also wakes the loop for each report.
func (n *Node) watchProcess() {
	const ticksPerReport = int(observation.ReportInterval / observation.TickInterval)
	o, ticker := &n.observer, time.NewTicker(duration(observation.TickInterval))
	defer ticker.Stop()
	for ticks := 1; ; ticks++ {
		select {
		case <-ticker.C:
		case <-n.quit:
			return
		case <-n.failed:
			return
		}
		o.mu.Lock()
		o.process.Tick(o.now())
		o.mu.Unlock()
		if ticks%ticksPerReport == 0 {
			n.Post(func(raft.Time) { n.observe() })
		}
	}
}

// observeBatch records the timing of a batch of writes. It runs on the committer's goroutine.
func (n *Node) observeBatch(entries, bytes int, write, sync time.Duration) {
	o := &n.observer
	o.mu.Lock()
	now := o.now()
	becameSlow := o.group.Saved(now, raftTime(write), raftTime(sync))
	ran := o.process.Ran(now, raftTime(write+sync))
	o.mu.Unlock()

	if becameSlow { // a client that has waited for this write must find the cause at once
		n.Post(func(raft.Time) { n.observe() })
	}
	n.Meter.Saved(entries, bytes, write, sync)
	if ran {
		n.reporter.logLongWrite(entries, bytes, write+sync)
	}
}

// observeIfDue makes a report if the last one is old. It runs at the start of each turn, so that
// the report of a stall precedes the events that follow the stall. It is also how an additional
// group makes its reports, without waking from quiescence.
func (n *Node) observeIfDue() {
	if n.now >= n.observer.next {
		n.observe()
	}
}

// observe reports on the server's process, disk and links, and updates the log output and the
// metrics from that report. A report that differs from the previous one is recorded as an event.
func (n *Node) observe() {
	o := &n.observer
	o.next = n.now + observation.ReportInterval + observation.TickInterval
	if n.halted {
		return
	}
	state, links := n.groupState(), n.linkStates()
	o.mu.Lock()
	now := o.now()
	if n.First == nil {
		o.process.SetLinks(now, links)
	}
	state.Problems = append(state.Problems, o.problems...)
	report := o.group.Report(now, state, &o.writes)
	findings, blockages := o.group.Findings(now, report), o.group.Blockages(now)
	stalled := o.process.Stalled()
	o.mu.Unlock()
	o.writes, o.refused = observation.Latencies{}, false

	if n.First == nil {
		n.Meter.CountStalls(duration(stalled - o.stalled))
		o.stalled = stalled
	}
	n.reporter.reportSlowDisk(report.KnownSlowDisk)
	if text := report.Encode(); text != n.Observations() {
		o.published.Store(&text)
		n.reporter.reportSlowness(report)
		n.host.Tell(n.now, trace.EventID{}, trace.Measured{Node: n.id,
			Facts: []trace.Fact{{Name: observation.FactName, Value: text}}})
	}

	id, _ := n.Recorder.Last()
	n.witness.Report(n.Clock(), id, findings, report.Settling)
	n.witness.Blocked(n.Clock(), id, blockages)
}

// observeAnswer records the outcome of a write.
func (n *Node) observeAnswer(write *Request, a *trace.Answered) {
	if a.Outcome == raft.OutcomeOK {
		n.observer.writes.Add(n.now - write.Arrived)
	}
	isOutOfCapacity := a.Why == raft.WhyDiskFull || a.Why == raft.WhyTooMany
	if (isOutOfCapacity || a.Why == raft.WhyLogDeleted) && n.status.Load().Role == raft.Leader {
		n.observer.refused = true
	}
}

func (n *Node) groupState() observation.GroupState {
	st := n.status.Load()
	config, _ := st.Config.Unpack() // cannot fail: the core has validated the configuration
	state := observation.GroupState{Writing: n.durable < n.lastWrite,
		DiskProgress: uint64(n.durable) + n.progressSeen, DiskFull: st.Full,
		LogDeleted: n.LogDeleted(), Dormant: st.Quiescent || st.Leader == 0,
		Commit: st.Commit, HasLog: st.Last.Index > 0, Leaderless: st.Leader == 0,
		Pending: st.Commit < st.Last.Index || n.hasWaitingWrite(),
		Voters:  observation.Voters(config, n.id), Refused: n.observer.refused}

	state.Writes, state.Reads = n.Meter.TakeRequests()
	if n.GroupName != "" { // the first group reports these errors too
		state.Writes.Why = "in the group " + n.GroupName + ", " + state.Writes.Why
		state.Reads.Why = "in the group " + n.GroupName + ", " + state.Reads.Why
	}
	if n.Readiness != nil {
		state.Problems = n.Readiness()
	}

	if st.Role == raft.Leader {
		state.LeaderTerm = st.Term
		n.host.Node().Followers(func(id raft.NodeID, match raft.Index) {
			state.Followers = append(state.Followers, observation.Follower{ID: id, Match: match})
		})
	}
	return state
}

// hasWaitingWrite reports whether a write has no result yet. It need not be in the log, because the
// host holds writes back while it frees disk space.
func (n *Node) hasWaitingWrite() bool {
	for _, r := range n.waiting {
		if r.Kind == raft.InputPropose {
			return true
		}
	}
	return false
}

// linkStates returns the states of the server's links. It returns nil in an additional group, which
// shares the links of the first one.
func (n *Node) linkStates() []observation.LinkState {
	if n.First != nil {
		return nil
	}
	states := n.Peers.LinkStates()
	for i := range states {
		if s := &states[i]; s.Why == "" {
			s.Why = n.mismatchWith(s.Peer)
		}
	}
	return states
}
