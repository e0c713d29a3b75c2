package host

import "github.com/raftarium/raftarium/raft"

// Regular snapshots are triggered by the growth of the log, so deleted keys would stay on disk
// until much more is written. With Options.ShrinkAfter, each server therefore frees that space by
// itself once its key-value data has shrunk to half of its peak size. It sends no messages for
// this, so it needs no quorum and does not wake a quiescent group.
//
// The server first waits until the size is stable and little is written. A queue that fills and
// drains never meets that condition, and a busy log soon triggers a regular snapshot anyway. The
// extra snapshot is never larger than the data that was removed.

// Shrinker is an Env whose store retains more than the newest snapshot and the log after it.
type Shrinker interface {
	// ObsoleteBytes returns the size of the stored data that the newest snapshot has replaced.
	ObsoleteBytes() uint64
	// Shrink asynchronously starts a new log segment. If the log is compacted up to the newest
	// snapshot, it also removes the older snapshots and segments.
	Shrink()
}

// FallbackKeeper is a Shrinker whose store may retain the previous snapshot as a fallback, in case
// the newest one is corrupt.
type FallbackKeeper interface {
	// FallbackBytes returns the size of the previous snapshot, or 0 if there is none at present.
	// keeps is false if the store never keeps one.
	FallbackBytes() (size uint64, keeps bool)
}

// shrinkStage is the next step in freeing disk space.
type shrinkStage uint8

const (
	shrinkIdle     shrinkStage = iota // the data has not shrunk
	shrinkRotate                      // start a segment, so that the snapshot covers all older ones
	shrinkSnapshot                    // take the snapshot
	shrinkAwait                       // wait until the snapshot is durable
	shrinkCompact                     // compact the log, including its trailing entries
	shrinkRemove                      // remove the old files when the compaction is durable
)

// shrinkState tracks the size of the data, and the progress in freeing disk space.
type shrinkState struct {
	peak     uint64 // the largest size of the data since space was last freed
	startPos uint64 // the position at which the log ended when the server started

	stage shrinkStage
	at    raft.Time    // the earliest time for the stage
	size  uint64       // shrinkRotate: the size of the data when the wait started
	since raft.Mark    // shrinkRotate: the last applied entry at that time
	index raft.Index   // shrinkAwait: the index that the snapshot must reach
	write raft.WriteID // shrinkRemove: the write that must be durable
}

// shrinks reports whether the host frees the space of deleted data.
func (h *Host) shrinks() bool { return h.opt.ShrinkAfter > 0 && h.kv != nil && h.Node() != nil }

// estimatePeak estimates the largest earlier size of the data after a snapshot was loaded.
//
// The data may have shrunk before that snapshot, which shows only in the older files. Freeing space
// removes the fallback snapshot, so only that snapshot's size counts as evidence. The size of the
// log does not, because overwrites leave a long log too. A store that keeps no fallback has nothing
// to lose, so its estimate is half of the obsolete bytes.
func (h *Host) estimatePeak() {
	if !h.shrinks() {
		return
	}
	h.recordPeak()
	if env, ok := h.env.(FallbackKeeper); ok {
		if size, keeps := env.FallbackBytes(); keeps {
			h.shrink.peak = max(h.shrink.peak, size)
			return
		}
	}
	if env, ok := h.env.(Shrinker); ok {
		h.shrink.peak = max(h.shrink.peak, env.ObsoleteBytes()/2)
	}
}

func (h *Host) recordPeak() { h.shrink.peak = max(h.shrink.peak, h.kv.Size()) }

// freeSpace runs the steps that are due, and schedules a wake-up for the next one.
func (h *Host) freeSpace() {
	s := &h.shrink
	for !h.broken {
		if s.stage <= shrinkRotate {
			h.watchSize()
		}
		if s.stage == shrinkIdle || h.saving != 0 {
			return
		}
		if h.now < s.at {
			h.wake = min(h.wake, s.at)
			return
		}
		if !h.advanceShrink() {
			return
		}
	}
}

// watchSize starts, restarts or cancels the wait that precedes the first step.
func (h *Host) watchSize() {
	s, size := &h.shrink, h.kv.Size()
	removed := s.peak - min(size, s.peak)
	enough := max(size, h.opt.ShrinkBytes, 1)
	if h.cfg.Space != nil && removed > 0 && h.Node().SpaceUse().Blocked {
		// A follower with a full disk cannot store the writes that precede the deletes in the log.
		// It can catch up only from a snapshot that was taken after the deletes, so even a small
		// decrease justifies one.
		enough = h.opt.ShrinkBytes / 32
	}
	if removed < enough {
		s.stage = shrinkIdle
		return
	}

	applied, ok := h.node.MarkAt(h.applied)
	if !ok { // a snapshot is being installed
		s.stage = shrinkIdle
		return
	}

	change := max(size, s.size) - min(size, s.size)
	written := applied.Pos - s.since.Pos + entryCost*uint64(applied.Index-s.since.Index)
	if s.stage == shrinkRotate && change <= max(size/8, h.opt.ShrinkBytes/4) &&
		written <= removed/4 {
		return
	}

	// A large snapshot slows a server down. The wait depends on the server's ID (see turn), so that
	// the servers do not all take their snapshots at the same time.
	wait := h.opt.ShrinkAfter + h.opt.ShrinkAfter/32*raft.Time(h.turn())
	if applied.Pos <= s.startPos { // the data shrank before the restart
		wait /= 10
	}
	s.stage, s.at, s.size, s.since = shrinkRotate, h.now+wait, size, applied
}

// advanceShrink runs the current step. It returns false if the step cannot run yet.
func (h *Host) advanceShrink() bool {
	s, st := &h.shrink, h.node.Status()
	if st.Stopped {
		return false
	}

	// The pause lets entries that are in flight be applied before the snapshot, and reach the
	// followers before the compaction. A follower would otherwise need the whole snapshot.
	afterPause := h.now + h.opt.ShrinkAfter/20
	switch s.stage {
	case shrinkRotate:
		h.shrinkStore()
		s.stage, s.at = shrinkSnapshot, afterPause
	case shrinkSnapshot:
		s.stage, s.index, s.peak = shrinkAwait, h.applied, h.kv.Size()
		h.SnapshotNow()
	case shrinkAwait:
		s.stage, s.at = shrinkCompact, afterPause
		if st.Snapshot.Index < s.index { // the snapshot failed
			s.stage, s.at = shrinkSnapshot, h.now+h.opt.ShrinkAfter
		}
	case shrinkCompact:
		s.stage = shrinkRemove
		h.queue = append(h.queue, raft.Input{Kind: raft.InputCompact})
		h.stepAll()
		if k := len(h.writes); k > 0 {
			s.write = h.writes[k-1].id
		}
	case shrinkRemove:
		if len(h.writes) > 0 && h.writes[0].id <= s.write {
			return false
		}
		h.shrinkStore()
		s.stage = shrinkIdle
	}
	return true
}

func (h *Host) shrinkStore() {
	if env, ok := h.env.(Shrinker); ok {
		env.Shrink()
	}
}
