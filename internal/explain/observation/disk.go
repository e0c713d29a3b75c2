package observation

import "github.com/raftarium/raftarium/raft"

// A link is sampled every second, but a disk only when something is written, which can be rare. In
// addition to the rules of slowness, two slow writes in a row therefore make a report, however far
// apart they are.

const (
	// fastThreshold is the duration below which two writes in a row end such a report. It is lower
	// than slowThreshold, so that the report of a disk near that threshold does not flap.
	fastThreshold = slowThreshold / 2
	// idleLifetime is how long such a report lasts if nothing is written. The core keeps its
	// election timeout raised for that long, and a slow disk explains why.
	idleLifetime = 32 * raft.Second
)

// SlowDisk describes the latest writes to a disk, if they were slow. Report.Fsync has only recent
// evidence, because the web UI shows it as the present state. A SlowDisk lasts longer, so that an
// operator or an alert finds it between rare writes, and also while a write is stuck.
type SlowDisk struct {
	Took         raft.Time // by a write and its fsync; 0 if the disk is not slow
	OutsideFsync bool      // much of that time was not spent in fsync
}

// disk decides whether a group's writes to disk are slow, and whether fsync is the cause.
type disk struct {
	run slowness

	lastTook, lastEnd raft.Time // of the latest write
	heldAt            raft.Time // see hold
	// persistent is set from two slow writes in a row until two fast ones, or until idleLifetime
	// has passed without a write.
	persistent bool
	// outsideFsync is the moving average of the part of the slow writes that was not fsync.
	outsideFsync raft.Time
}

// add records a write that ends now. work is the time that it took in addition to its fsync. It
// reports whether this write and the previous one were both fast.
func (d *disk) add(now, work, fsync raft.Time) (isFast bool) {
	took := work + fsync
	d.expire(now - took)

	isFast = d.lastTook > 0 && max(took, d.lastTook) < fastThreshold
	switch {
	case min(took, d.lastTook) >= slowThreshold:
		d.persistent = true
	case isFast:
		d.persistent = false
	}
	d.lastTook, d.lastEnd = took, now

	if took >= slowThreshold || (d.persistent && took >= fastThreshold) {
		d.addSlow(now, work, took)
	} else {
		d.run.addFast()
	}

	// Writes run one after the other, so even a single long one delays all others.
	if d.persistent || d.run.dominates(now) {
		d.run.report()
	}
	return isFast
}

func (d *disk) addSlow(now, work, took raft.Time) {
	d.run.addSlow(now, took)
	if d.run.slow == 1 {
		d.outsideFsync = work
	}
	d.outsideFsync = movingAverage(d.outsideFsync, work)
}

// hold restarts idleLifetime, unless the disk has been seen to be fast since the latest write.
func (d *disk) hold(now, fastAt raft.Time) {
	if fastAt <= d.lastEnd {
		d.heldAt = now
	}
}

func (d *disk) expire(now raft.Time) {
	if now-max(d.lastEnd, d.heldAt) > idleLifetime {
		d.persistent = false
	}
	if !d.persistent {
		d.run.expire(now)
	}
}

func (d *disk) verdict() SlowDisk {
	// An fsync is said to take the whole time only if that is true to within a fifth.
	outsideFsync := d.run.reported != 0 && 5*d.outsideFsync > d.run.typical
	return SlowDisk{Took: d.run.reported, OutsideFsync: outsideFsync}
}

// current returns the values of Report.Fsync and Report.Write.
func (d *disk) current(now raft.Time) (fsync, write Slow) {
	d.expire(now)
	if d.run.isOld(now) {
		return Slow{}, Slow{}
	}
	if d.verdict().OutsideFsync {
		return Slow{}, d.run.summary(now)
	}
	return d.run.summary(now), Slow{}
}
