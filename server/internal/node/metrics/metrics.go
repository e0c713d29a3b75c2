// Package metrics defines a server's Prometheus metrics, and serves them at GET /metrics. Each Raft
// group has its own Meter. Metric names are part of the compatibility promise and must not change.
package metrics

import (
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// Meter holds the metrics of one Raft group. It uses its own registry, so that several servers can
// run in one process. Counters on the message path are stored in arrays indexed by label value,
// which avoids a label lookup per message.
type Meter struct {
	Registry        *prometheus.Registry
	reg             prometheus.Registerer // registers in Registry, adding any group label
	process         *prometheus.Registry  // process-wide metrics
	groups          groups
	sentBy          [trace.ClassOther + 1]prometheus.Counter
	receivedBy      [trace.ClassOther + 1]prometheus.Counter
	droppedBy       [trace.DropClosed + 1]prometheus.Counter
	preVotes        prometheus.Counter    // pre-votes started
	candidacies     prometheus.Counter    // elections started
	wins            prometheus.Counter    // elections won
	reads           [4]prometheus.Counter // indexed by raft.Outcome
	byRound         prometheus.Counter    // reads confirmed by a heartbeat round
	byLease         prometheus.Counter    // reads confirmed by the leader's lease
	transfersBegun  prometheus.Counter    // leadership transfers started
	transfersSent   prometheus.Counter    // transfers in which the target was told to campaign
	transfersFailed prometheus.Counter    // transfers that did not elect the target
	problems        *prometheus.CounterVec
	Connections     prometheus.Gauge
	Append          prometheus.Histogram
	write           prometheus.Histogram
	sync            prometheus.Histogram
	batches         prometheus.Counter
	entries         prometheus.Counter
	requests        *prometheus.HistogramVec // by kind, size and result
	series          sync.Map                 // caches the histograms in requests by their labels
	writeCounts     requestCounter           // see TakeRequests
	readCounts      requestCounter
	loopMetrics
}

// namespace is the prefix of all metric names.
const namespace = "raftarium"

// Config configures a Meter. Its functions are called on each scrape.
type Config struct {
	Status func() raft.Status
	// Lag returns how many entries each follower of this node is behind.
	Lag    func() map[raft.NodeID]raft.Index
	Bodies func() int64 // bytes of memory used by request bodies
	Dir    string       // the data directory; empty for an in-memory store
	Build  string       // the version of the program
	Peers  int          // the peer protocol version
	Group  string       // group name; empty for the first group
}

// New creates and registers the metrics of one Raft group.
func New(r *Config) *Meter {
	m := &Meter{Registry: prometheus.NewRegistry(), process: prometheus.NewRegistry()}
	m.reg = m.Registry
	if r.Group != "" {
		m.reg = prometheus.WrapRegistererWith(prometheus.Labels{"group": r.Group}, m.Registry)
	}

	sent := m.counters("messages_sent_total", "Messages that the core sent.", "class")
	received := m.counters("messages_received_total", "Messages that the core received.", "class")
	for c := range m.sentBy {
		m.sentBy[c] = sent.WithLabelValues(trace.Class(c).String())
		m.receivedBy[c] = received.WithLabelValues(trace.Class(c).String())
	}
	dropped := m.counters("messages_dropped_total", "Messages that this server dropped.", "why")
	for why := range m.droppedBy {
		if why > 0 {
			m.droppedBy[why] = dropped.WithLabelValues(trace.DropWhy(why).String())
		}
	}

	elections := m.counters("elections_total", "Steps of this server's elections, by kind: "+
		"preVote (it started a pre-vote), candidate (it campaigned) or won. One election has "+
		"up to three steps; campaigns_total counts each election once.", "kind")
	m.preVotes = elections.WithLabelValues("preVote")
	m.candidacies = elections.WithLabelValues("candidate")
	m.wins = elections.WithLabelValues("won")

	reads := m.counters("reads_total", "Linearizable reads that this server completed.", "outcome")
	for o := range m.reads {
		if o > 0 {
			m.reads[o] = reads.WithLabelValues(raft.Outcome(o).String())
		}
	}
	proofs := m.counters("read_proofs_total", "How often this server, as leader, confirmed that "+
		"it may serve reads: by a round of heartbeats for all waiting reads, or by its "+
		"lease.", "by")
	m.byRound, m.byLease = proofs.WithLabelValues("round"), proofs.WithLabelValues("lease")

	transfers := m.counters("transfers_total", "Steps of leadership transfers, by kind: begun, "+
		"sent (the target was told to campaign) or failed. One transfer has up to three.",
		"kind")
	m.transfersBegun = transfers.WithLabelValues("begun")
	m.transfersSent = transfers.WithLabelValues("sent")
	m.transfersFailed = transfers.WithLabelValues("failed")

	m.problems = m.counters("problems_total", "Requests that did not succeed, by their HTTP "+
		"status.",
		"status")
	m.batches = m.counters("batches_total", "Batches, each written with one fsync.").
		WithLabelValues()
	m.entries = m.counters("batch_entries_total", "Entries in all batches.").WithLabelValues()
	m.Connections = prometheus.NewGauge(prometheus.GaugeOpts{Namespace: namespace,
		Name: "connections", Help: "Open websockets of peers and hubs."})
	m.reg.MustRegister(m.Connections)

	m.Append = m.histogram("append_seconds", "Time from a proposal to its result.")
	m.write = m.histogram("write_seconds", "Time that the store took to write a batch, without "+
		"its fsync.")
	m.sync = m.histogram("fsync_seconds", "Duration of the fsync of a batch that changed the log.")

	m.requests = m.newRequests()
	m.loopMetrics = m.newLoopMetrics()
	m.exposeStatus(r.Status)
	m.reg.MustRegister(lag(r.Lag))
	if r.Group == "" {
		m.exposeUsage(r)
		m.exposeStalls()
		m.process.MustRegister(buildInfo(r))
	}
	return m
}

func (m *Meter) counters(name, help string, labels ...string) *prometheus.CounterVec {
	v := prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: namespace, Name: name,
		Help: help}, labels)
	m.reg.MustRegister(v)
	return v
}

// histogram registers a duration histogram with exponential buckets, starting at 50 microseconds.
func (m *Meter) histogram(name, help string) prometheus.Histogram {
	h := prometheus.NewHistogram(prometheus.HistogramOpts{Namespace: namespace, Name: name,
		Help: help, Buckets: prometheus.ExponentialBuckets(50e-6, 2, 18)})
	m.reg.MustRegister(h)
	return h
}

// Read counts a linearizable read by its outcome.
func (m *Meter) Read(o raft.Outcome) {
	if int(o) < len(m.reads) && o > 0 {
		m.reads[o].Inc()
	}
}

// Sent counts a message that the core sends.
func (m *Meter) Sent(msg *raft.Message) { m.sentBy[trace.ClassOf(msg)].Inc() }

// Received counts a message that the core receives.
func (m *Meter) Received(msg *raft.Message) { m.receivedBy[trace.ClassOf(msg)].Inc() }

// Recorded updates the counters that are derived from trace events.
func (m *Meter) Recorded(ev *trace.Event) {
	switch b := ev.Body.(type) {
	case trace.Dropped:
		if b.Why > 0 && int(b.Why) < len(m.droppedBy) {
			m.droppedBy[b.Why].Inc()
		}
	case trace.Decided:
		m.countNote(&b.Note)
	}
}

// countNote updates the counters for one of the core's decisions (a raft.Note).
func (m *Meter) countNote(n *raft.Note) {
	switch n.Kind {
	case raft.NoteBecamePreCand:
		m.preVotes.Inc()
	case raft.NoteBecameCandidate:
		m.candidacies.Inc()
	case raft.NoteBecameLeader:
		m.wins.Inc()
	case raft.NoteReadConfirmed:
		if n.Why == raft.WhyLease {
			m.byLease.Inc()
		} else {
			m.byRound.Inc()
		}
	case raft.NoteTransferBegun:
		m.transfersBegun.Inc()
	case raft.NoteTransferSent:
		m.transfersSent.Inc()
	case raft.NoteTransferEnded:
		if n.Why != raft.WhyLeaderFound {
			m.transfersFailed.Inc()
		}
	}
}

// Saved records the size and timing of a batch of writes to the store.
func (m *Meter) Saved(entries, _ int, write, sync time.Duration) {
	m.batches.Inc()
	m.entries.Add(float64(entries))
	m.write.Observe(write.Seconds())
	if sync > 0 { // a batch of snapshot chunks alone needs no fsync
		m.sync.Observe(sync.Seconds())
	}
}

// WriteError writes err as an HTTP error response, and counts it by status.
func (m *Meter) WriteError(w http.ResponseWriter, err error) {
	p := respond.ProblemOf(err)
	m.problems.WithLabelValues(strconv.Itoa(p.Status)).Inc()
	respond.WriteProblem(w, p)
}
