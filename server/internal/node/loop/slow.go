package loop

import (
	"cmp"
	"fmt"
	"log/slog"
	"time"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
)

// reportSlowness logs the stalls and the changes of slow links since the previous report, and
// updates the metrics that 'raftarium status' reads. It does not use raft.NoteSlow, whose durations
// include the time in which a process did not run.
func (r *reporter) reportSlowness(report *observation.Report) {
	for _, was := range r.observed.Links {
		if report.Link(was.Peer) == nil {
			r.meter.SlowRoundTrip.DeleteLabelValues(was.Peer.String())
		}
	}
	for _, l := range report.Links {
		was := cmp.Or(r.observed.Link(l.Peer), &observation.Link{})
		if took := l.RoundTrip.Took; took != was.RoundTrip.Took {
			r.meter.SlowRoundTrip.WithLabelValues(l.Peer.String()).Set(duration(took).Seconds())
			if !r.additional {
				what := fmt.Sprintf("a round trip from %v to %v", r.id, l.Peer)
				r.logSlow(what, what, took)
			}
		}
	}
	r.reportStalls(&report.Stalls)
	r.observed = *report
}

// reportSlowDisk logs a change of the time that a write to disk takes, and updates its metrics.
func (r *reporter) reportSlowDisk(is observation.SlowDisk) {
	was := r.slowDisk
	if is == was {
		return
	}
	r.slowDisk = is

	seconds, writeSeconds := duration(is.Took).Seconds(), 0.0
	if is.OutsideFsync {
		writeSeconds = seconds
	}
	r.meter.SlowWrite.Set(writeSeconds)
	r.meter.SlowSync.Set(seconds)

	what := fmt.Sprintf("fsync on %v", r.id)
	if is.OutsideFsync || (is.Took == 0 && was.OutsideFsync) {
		what = "write plus " + what
	}
	r.logSlow("disk", what, is.Took)
}

// reportStalls logs that the process did not run. It logs again whenever the total has doubled.
func (r *reporter) reportStalls(stalls *observation.Stalls) {
	total := duration(stalls.Total)
	r.meter.Stalled.Set(total.Seconds())
	switch {
	case stalls.Total == 0:
		r.loggedStall = 0
	case stalls.Total >= 2*r.loggedStall && !r.additional:
		r.loggedStall = stalls.Total
		r.latencies.changed(time.Now(), "stalls", latencyLine{value: total, level: slog.LevelWarn,
			text: "the process did not run: it was paused, or the machine is short of CPU",
			args: []any{"for", total, "ofTheLast", duration(stalls.Window),
				"stalls", stalls.Count}})
	}
}

// logSlow logs that an operation is slow or, if its duration is 0, that it no longer is. Lines with
// the same subject share a rate limit.
func (r *reporter) logSlow(subject, what string, slow raft.Time) {
	took := duration(slow)
	line := latencyLine{value: took, level: slog.LevelInfo, text: what + " is no longer slow"}
	if took > 0 {
		line.level = slog.LevelWarn
		line.text = fmt.Sprintf("%s takes %d ms, which slows down writes and elections", what,
			took.Milliseconds())
	}
	r.latencies.changed(time.Now(), subject, line)
}

// logAutomaticTransfer logs that this leader transfers leadership because it is slow to save
// entries, or postpones a transfer.
func (r *reporter) logAutomaticTransfer(n *raft.Note) {
	switch n.Why {
	case raft.WhySlowDisk:
		r.log.Warn("transferring leadership, because this server saves entries much more slowly "+
			"than a majority", "to", n.Peer.String())
	case raft.WhyBackoff, raft.WhySuccessorSlow, raft.WhySuccessorBehind:
		r.log.Info("postponing a leadership transfer", "to", n.Peer.String(), "why", n.Why.String())
	}
}

// logTimeoutChange logs that the adaptive election timeout has changed, and why.
func (r *reporter) logTimeoutChange(n *raft.Note) {
	timeout, why := round(duration(n.Left)), n.Why.String()
	if n.Why == raft.WhySlowDisk { // the core cannot tell a slow disk from a shortage of CPU
		why = "a server is slow to save entries"
	}
	r.latencies.changed(time.Now(), "election timeout", latencyLine{value: timeout,
		level: slog.LevelInfo, text: "the election timeout has changed",
		args: []any{"timeout", timeout, "why", why}})
}

// progressCounter is a store that reports progress during a write that needs several fsyncs; see
// store.File.Progress.
type progressCounter interface{ Progress() uint64 }

// reportProgress notifies the host if the pending disk write has made progress since the last call.
func (n *Node) reportProgress() {
	if n.progress == nil || n.durable >= n.lastWrite {
		return
	}
	if count := n.progress.Progress(); count != n.progressSeen {
		n.progressSeen = count
		n.host.Progressed()
	}
}
