package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/raftarium/raftarium/raft"
)

// loopMetrics holds the metrics of the node loop, elections and snapshots.
type loopMetrics struct {
	Campaigns     *prometheus.CounterVec // by result
	Leaders       prometheus.Counter
	Turns         prometheus.Histogram
	Delays        prometheus.Histogram
	SnapshotMade  prometheus.Observer
	SnapshotSaved prometheus.Observer
	SlowSync      prometheus.Gauge
	SlowWrite     prometheus.Gauge
	SlowRoundTrip *prometheus.GaugeVec // by peer
	Stalled       prometheus.Gauge

	stallSeconds                                 prometheus.Counter
	quiescent, electionTimeout, heartbeatTimeout prometheus.Gauge
}

func (m *Meter) newLoopMetrics() loopMetrics {
	r := loopMetrics{
		Campaigns: m.counters("campaigns_total", "Elections and pre-votes that this server "+
			"started, each counted once, at its end: won; lost when another server leads or has "+
			"a higher term; undecided when no majority responded in time.", "result"),
		Leaders: m.counters("leader_changes_total", "How often this server learned of the leader "+
			"of a new term.").WithLabelValues(),
		Turns: m.histogram("loop_turn_duration_seconds", "Duration of one iteration of the Raft "+
			"loop. The server neither receives nor sends messages meanwhile, so an iteration "+
			"should be shorter than the heartbeat interval."),
		Delays: m.histogram("loop_wake_delay_seconds", "How much later than planned the Raft "+
			"loop woke up, because the machine was busy or the process was stopped."),
	}

	gauges := func(name, help string, labels ...string) *prometheus.GaugeVec {
		g := prometheus.NewGaugeVec(prometheus.GaugeOpts{Namespace: namespace, Name: name,
			Help: help}, labels)
		m.reg.MustRegister(g)
		return g
	}

	r.quiescent = gauges("resting", "1 while the group is quiescent: it is idle and sends no "+
		"heartbeats. Always 0 for the first group.").WithLabelValues()
	r.electionTimeout = gauges("election_timeout_seconds", "The minimum time that this server "+
		"allows for an election. It grows above --election-timeout on slow disks and long links, "+
		"and after failed elections.").WithLabelValues()
	r.heartbeatTimeout = gauges("heartbeat_timeout_seconds", "The minimum time that this server "+
		"waits for its leader before it starts an election. It grows above --election-timeout on "+
		"long links.").WithLabelValues()

	r.SlowSync = gauges("slow_fsync_seconds", "Roughly how long this server takes to write and "+
		"fsync its log while that is slow; otherwise 0.").WithLabelValues()
	r.SlowWrite = gauges("slow_write_seconds", "The same as slow_fsync_seconds while more than a "+
		"fifth of that time is spent outside fsync; otherwise 0.").WithLabelValues()
	r.SlowRoundTrip = gauges("slow_round_trip_seconds", "Roughly how long a round trip to a peer "+
		"takes while it is slow (100 ms or more); otherwise 0 or absent.", "peer")
	r.Stalled = gauges("stalled_seconds", "The total length of the stalls that ended in the last "+
		"10 s, in which the process was paused or got no CPU time; 0 if they were brief.",
	).WithLabelValues()

	// Create the counters now, so that they are exported as 0 before the first campaign ends.
	for _, how := range []string{"won", "lost", "undecided"} {
		r.Campaigns.WithLabelValues(how)
	}

	snapshots := prometheus.NewHistogramVec(prometheus.HistogramOpts{Namespace: namespace,
		Name: "snapshot_duration_seconds", Help: "Duration of making and of saving snapshots of " +
			"the state machine.",
		Buckets: prometheus.ExponentialBuckets(1e-3, 2, 16)}, []string{"step"})
	m.reg.MustRegister(snapshots)
	r.SnapshotMade = snapshots.WithLabelValues("make")
	r.SnapshotSaved = snapshots.WithLabelValues("save")
	return r
}

// exposeStalls registers the counter of the process's stalls.
func (m *Meter) exposeStalls() {
	m.stallSeconds = prometheus.NewCounter(prometheus.CounterOpts{Namespace: namespace,
		Name: "process_stall_seconds_total", Help: "The total length of the stalls of 40 ms or " +
			"more, in which the process was paused or got no CPU time."})
	m.process.MustRegister(m.stallSeconds)
}

// CountStalls adds to the counter of stalls. It may be called only for the server's first group.
func (m *Meter) CountStalls(length time.Duration) { m.stallSeconds.Add(length.Seconds()) }

// ExposeStuckMachine registers the gauge for a call to the state machine that does not return.
func (m *Meter) ExposeStuckMachine(stuckFor func() time.Duration) {
	m.reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: namespace,
		Name: "machine_stuck_seconds", Help: "How long the current call to a custom state " +
			"machine has been running, once that is 2 s or more; otherwise 0."},
		func() float64 { return stuckFor().Seconds() }))
}

// ExposeLogDeleted registers the gauge for a server whose log files were deleted.
func (m *Meter) ExposeLogDeleted(deleted func() bool) {
	m.process.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: namespace,
		Name: "log_deleted", Help: "1 if the log files of any group were deleted while this " +
			"server was running. Take a backup before it stops."},
		func() float64 { return float64(boolValue(deleted())) }))
}

// Timeouts updates the timeout and quiescence gauges after a change of the node's status.
func (r *loopMetrics) Timeouts(was, is *raft.Status) {
	if was.ElectionTimeout == is.ElectionTimeout && was.HeartbeatTimeout == is.HeartbeatTimeout &&
		was.Quiescent == is.Quiescent {
		return
	}
	r.electionTimeout.Set(float64(is.ElectionTimeout) / float64(raft.Second))
	r.heartbeatTimeout.Set(float64(is.HeartbeatTimeout) / float64(raft.Second))
	if is.Quiescent {
		r.quiescent.Set(1)
	} else {
		r.quiescent.Set(0)
	}
}
