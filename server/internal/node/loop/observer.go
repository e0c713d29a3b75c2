package loop

// This file feeds package observation with the server's measurements, and publishes its reports.

import (
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// processObserver is shared by the nodes of a server, and runs with the first one.
type processObserver struct {
	started time.Time
	mu      sync.Mutex // guards process, and the group of each node's observer
	process observation.Process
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
	writes    observation.Latencies // of the writes committed since the last report
	next      raft.Time             // when the next report is due, by the node's clock
	published string                // the last report that was recorded as an event
}

// initObserver must be called before the node starts, and for the first node also before its links
// do.
func (n *Node) initObserver() {
	o := &n.observer
	if n.First != nil {
		o.processObserver = n.First.observer.processObserver
	} else {
		o.processObserver = &processObserver{started: time.Now()}
		n.Peers.OnRoundTrip = o.roundTrip
	}
	o.group.Process = &o.process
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
	report := o.group.Report(now, state, &o.writes)
	findings := o.group.Findings(now, report)
	slowDisk := o.group.SlowDisk()
	o.mu.Unlock()
	o.writes = observation.Latencies{}

	n.reporter.reportSlowDisk(slowDisk)
	if text := report.Encode(); text != o.published {
		o.published = text
		n.reporter.reportSlowness(report)
		n.host.Tell(n.now, trace.EventID{}, trace.Measured{Node: n.id,
			Facts: []trace.Fact{{Name: observation.FactName, Value: text}}})
	}
	id, _ := n.Recorder.Last()
	n.witness.Report(n.Clock(), id, findings, report.Settling)
}

func (n *Node) groupState() observation.GroupState {
	st := n.status.Load()
	state := observation.GroupState{Writing: n.durable < n.lastWrite,
		DiskProgress: uint64(n.durable) + n.progressSeen, DiskFull: st.Full,
		LogDeleted: n.LogDeleted(), Dormant: st.Quiescent || st.Leader == 0}
	if st.Role == raft.Leader {
		state.LeaderTerm, state.Commit = st.Term, st.Commit
		n.host.Node().Followers(func(id raft.NodeID, match raft.Index) {
			state.Followers = append(state.Followers, observation.Follower{ID: id, Match: match})
		})
	}
	return state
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
