package inference

import (
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
)

const (
	// slowFsync is a bound of etcd's histogram. A disk is slow if a third of its fsyncs take
	// longer, and there have been minSlowFsyncs. A paused or starved process also has slow fsyncs,
	// but only a few.
	slowFsync     = 64 * raft.Millisecond
	minSlowFsyncs = 3
	// slowDiskLifetime is how long a disk is still reported as slow if nothing is written.
	slowDiskLifetime = 30 * raft.Second
)

// disk holds the evidence about a member's write-ahead log.
type disk struct {
	stuck, slow streak
	slowFsyncs  int64     // during the streak
	took        raft.Time // the mean of the slow fsyncs in the latest round that had any
}

func (o *Observer) checkDisk(m *member) {
	d := &m.disk
	if m.delta != nil {
		d.countFsyncs(m.delta)
		o.checkProgress(m)
	}
	d.stuck.expire(o.now, maxUnconfirmed)
	d.slow.expire(o.now, slowDiskLifetime)

	switch {
	case m.lastScrape == nil || o.now-m.lastScrape.At > maxUnconfirmed:
		*d = disk{}
	case d.stuck.rounds >= minRounds:
		o.report(m, &d.stuck, observation.Finding{Kind: condition.DiskStuck})
	case d.slow.rounds > 0 && d.slowFsyncs >= minSlowFsyncs:
		o.report(m, &d.slow, observation.Finding{Kind: condition.DiskSlow, Took: d.took})
	}
}

func (d *disk) countFsyncs(v *interval) {
	all, slow := v.is.Fsyncs-v.was.Fsyncs, v.is.SlowFsyncs.since(v.was.SlowFsyncs)
	if all == 0 {
		return
	}
	if 3*slow.Count < all {
		d.slow.reset()
		return
	}

	if d.slow.rounds == 0 {
		d.slowFsyncs = 0
	}
	d.slow.confirm(v.was.At, v.is.At)
	d.slowFsyncs += slow.Count
	d.took = max(slow.mean(), slowFsync)
}

// checkProgress detects a write that does not end, which no metric of etcd shows. One goroutine
// both writes the log and sends Raft messages. While it is blocked, the member still receives
// messages and sends keep-alives, but responds to nothing.
func (o *Observer) checkProgress(m *member) {
	v := m.delta
	sends := o.anyPeer(m, func(peer *member) bool {
		return v.sentBytes(peer.ID) > 0 && !v.sentOnlyKeepAlives(peer.ID)
	})
	// The same goroutine waits while a snapshot is installed.
	if v.is.Fsyncs > v.was.Fsyncs || sends || o.isHeard(m) || v.is.InstallsSnapshot {
		m.disk.stuck.reset()
		return
	}

	// Require keep-alives to that peer. They prove that the stream is open, so a response would
	// have been counted.
	owesResponse := o.anyPeer(m, func(peer *member) bool {
		return v.hears(peer.ID) && v.sentBytes(peer.ID) > 0
	})
	isAlone := len(o.members) == 1
	if owesResponse || (isAlone && m.hasUnsavedProposals()) {
		m.disk.stuck.confirm(v.was.At, v.is.At)
	}
}

// hasUnsavedProposals reports whether a member has proposals that have arrived since its last
// fsync. Older ones may only be waiting to be applied. It assumes that this round has had no fsync.
func (m *member) hasUnsavedProposals() bool {
	was, is := m.delta.was, m.delta.is
	hasNew := is.PendingProposals+is.FailedProposals > was.PendingProposals+was.FailedProposals
	return is.PendingProposals > 0 && (hasNew || m.disk.stuck.rounds > 0)
}
