package inference

import (
	"bytes"
	"fmt"
	"math"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/hub/timeseries"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// Metrics holds what the rules need from one scrape of a member. Counters start at zero when the
// member's process starts.
type Metrics struct {
	ID etcd.ID
	// At is when the scrape ended, and Took how long it took. The caller sets both.
	At, Took raft.Time

	Version   string
	StartedAt raft.Time // by the member's own clock
	CPU       raft.Time
	Leads     bool `json:",omitzero"`

	// PendingProposals is a gauge. A proposal that times out moves from it to FailedProposals.
	PendingProposals, FailedProposals int64 `json:",omitzero"`

	Fsyncs     int64
	SlowFsyncs Timer `json:",omitzero"` // those that took longer than slowFsync

	Defragmenting    bool  `json:",omitzero"`
	Defragmentations Timer `json:",omitzero"`
	InstallsSnapshot bool  `json:",omitzero"`
	Transfers        int64 `json:",omitzero"` // successful MoveLeader calls

	// KeepAliveBytes counts the keep-alives from all peers together, because etcd does not record
	// their sender.
	KeepAliveBytes int64
	Peers          map[etcd.ID]Peer
}

// Peer holds a member's metrics about one other member.
type Peer struct {
	// SentBytes includes keep-alives, and ReceivedBytes does not.
	SentBytes, ReceivedBytes int64
	// Active is cleared when a connection to or from the peer fails with an error.
	Active        bool  `json:",omitzero"`
	SendsSnapshot bool  `json:",omitzero"`
	Snapshots     Timer `json:",omitzero"` // those that were sent completely
	RoundTrips    Timer `json:",omitzero"`
}

// Timer is the number of operations that have ended, and their total duration.
type Timer struct {
	Count int64
	Total raft.Time
}

func (t Timer) since(earlier Timer) Timer {
	return Timer{t.Count - earlier.Count, t.Total - earlier.Total}
}

func (t Timer) mean() raft.Time { return t.Total / raft.Time(max(t.Count, 1)) }

// Trim returns the text of a scrape without the metrics that neither the rules nor the charts use.
// Those are most of the text, and would take most of the time to parse.
func Trim(text []byte) (trimmed []byte) {
	for line := range bytes.Lines(text) {
		name := bytes.TrimPrefix(line, []byte("# TYPE "))
		isOwn := bytes.HasPrefix(name, []byte("etcd_")) &&
			!bytes.HasPrefix(name, []byte("etcd_debugging_"))
		isTransfer := bytes.Contains(line, []byte(`grpc_method="MoveLeader"`))
		if isOwn || isTransfer || bytes.HasPrefix(name, []byte("process_")) {
			trimmed = append(trimmed, line...)
		}
	}
	return trimmed
}

// ReadMetrics parses a member's response to GET /metrics.
func ReadMetrics(text []byte) (*Metrics, error) {
	parser := expfmt.NewTextParser(model.LegacyValidation)
	parsed, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", etcd.ErrNoMetrics, err)
	}

	all := families(parsed)
	m := &Metrics{
		ID:               idLabel(all.first("etcd_server_id"), "server_id"),
		Version:          timeseries.Label(all.first("etcd_server_version"), "server_version"),
		PendingProposals: int64(value(all.first("etcd_server_proposals_pending"))),
		FailedProposals:  int64(value(all.first("etcd_server_proposals_failed_total"))),
		StartedAt:        seconds(value(all.first("process_start_time_seconds"))),
		CPU:              seconds(value(all.first("process_cpu_seconds_total"))),
		Leads:            value(all.first("etcd_server_is_leader")) > 0,
		Defragmenting:    value(all.first("etcd_disk_defrag_inflight")) > 0,
		Defragmentations: timer(all.first("etcd_disk_backend_defrag_duration_seconds")),
		InstallsSnapshot: value(all.first("etcd_server_snapshot_apply_in_progress_total")) > 0,
	}
	if m.ID == 0 {
		return nil, etcd.ErrNoMetrics
	}

	for _, series := range all["grpc_server_handled_total"].GetMetric() {
		isTransfer := timeseries.Label(series, "grpc_method") == "MoveLeader"
		if isTransfer && timeseries.Label(series, "grpc_code") == "OK" {
			m.Transfers = int64(value(series))
		}
	}

	m.readFsyncs(all.first("etcd_disk_wal_fsync_duration_seconds"))
	m.readPeers(all)
	return m, nil
}

// readFsyncs counts the slow fsyncs by their buckets. A mean would still be high after a disk has
// recovered, because a stuck fsync is recorded only when it ends.
func (m *Metrics) readFsyncs(series *dto.Metric) {
	all := timer(series)
	var fast Timer
	for _, bucket := range series.GetHistogram().GetBucket() {
		if bucket.GetUpperBound() > float64(slowFsync)/float64(raft.Second) {
			break
		}
		// Each bound is twice the previous one, so this is the middle of the bucket.
		typical := seconds(bucket.GetUpperBound()) * 3 / 4
		count := int64(bucket.GetCumulativeCount())
		fast.Total += raft.Time(count-fast.Count) * typical
		fast.Count = count
	}
	m.Fsyncs, m.SlowFsyncs = all.Count, all.since(fast)
}

func (m *Metrics) readPeers(all families) {
	m.Peers = map[etcd.ID]Peer{}
	read := func(name, peerLabel string, set func(*Peer, *dto.Metric)) {
		for _, series := range all["etcd_network_"+name].GetMetric() {
			id := idLabel(series, peerLabel)
			peer := m.Peers[id]
			set(&peer, series)
			m.Peers[id] = peer
		}
	}

	read("peer_sent_bytes_total", "To",
		func(p *Peer, s *dto.Metric) { p.SentBytes = int64(value(s)) })
	read("peer_received_bytes_total", "From",
		func(p *Peer, s *dto.Metric) { p.ReceivedBytes = int64(value(s)) })
	read("active_peers", "Remote",
		func(p *Peer, s *dto.Metric) { p.Active = value(s) > 0 })
	read("snapshot_send_inflights_total", "To",
		func(p *Peer, s *dto.Metric) { p.SendsSnapshot = value(s) > 0 })
	read("snapshot_send_total_duration_seconds", "To",
		func(p *Peer, s *dto.Metric) { p.Snapshots = timer(s) })
	read("peer_round_trip_time_seconds", "To",
		func(p *Peer, s *dto.Metric) { p.RoundTrips = timer(s) })

	m.KeepAliveBytes = m.Peers[0].ReceivedBytes
	delete(m.Peers, 0)
}

type families map[string]*dto.MetricFamily

// first returns the first series of a metric, or nil. Some series appear only after their first
// use, and the helpers below read a nil series as zero.
func (f families) first(name string) *dto.Metric {
	if all := f[name].GetMetric(); len(all) > 0 {
		return all[0]
	}
	return nil
}

func value(m *dto.Metric) float64 {
	return m.GetCounter().GetValue() + m.GetGauge().GetValue() + m.GetUntyped().GetValue()
}

func timer(m *dto.Metric) Timer {
	h := m.GetHistogram()
	return Timer{int64(h.GetSampleCount()), seconds(h.GetSampleSum())}
}

func seconds(s float64) raft.Time { return raft.Time(math.Round(s * float64(raft.Second))) }

// idLabel returns the member ID in a label, or 0 if there is none.
func idLabel(m *dto.Metric, name string) (id etcd.ID) {
	if id.UnmarshalText([]byte(timeseries.Label(m, name))) != nil {
		return 0
	}
	return id
}
