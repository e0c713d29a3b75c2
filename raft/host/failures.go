package host

import (
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// The node stops if the state machine fails to apply an entry or to restore an installed snapshot,
// because its state is then unknown. Other failures leave the state unchanged, so the node
// continues: it refuses the read, retries the snapshot, or rejects the incoming snapshot.

// FailureReporter is an Env that is notified when an operation on the state machine fails.
type FailureReporter interface {
	// MachineFailed receives the error, which wraps the value of a panic if that is an error. index
	// is that of the entry or snapshot concerned, or the applied index for a read. If the failure
	// stops the node, Env.Broken is called next.
	MachineFailed(index raft.Index, err error)
}

// The delay before a failed snapshot is retried doubles from the minimum to the maximum.
const (
	minSnapshotBackoff = raft.Second
	maxSnapshotBackoff = 30 * raft.Second
)

// snapshotRetry is the backoff after failed snapshots. A successful one resets it.
type snapshotRetry struct {
	at    raft.Time // 0 unless a retry is pending
	delay raft.Time
}

// RetrySnapshot reports that the state machine failed while the Env was writing its snapshot. The
// host keeps the log, and takes another snapshot after a backoff, even if no more entries arrive.
// The caller must call Do afterwards.
func (h *Host) RetrySnapshot(now raft.Time) {
	delay := min(max(2*h.retry.delay, minSnapshotBackoff), maxSnapshotBackoff)
	h.retry = snapshotRetry{at: now + delay, delay: delay}
	h.endSaving()
}

// retrySnapshotIfDue takes the snapshot if its backoff has ended, or schedules a wake-up for it.
func (h *Host) retrySnapshotIfDue() {
	if h.now >= h.retry.at {
		h.retry.at = 0
		h.SnapshotNow()
	}
	if h.retry.at != 0 {
		h.wake = min(h.wake, h.retry.at)
	}
}

func (h *Host) reportFailure(index raft.Index, err error) {
	if env, ok := h.env.(FailureReporter); ok {
		env.MachineFailed(index, err)
	}
}

func (h *Host) applyFailed(index raft.Index, err error) {
	h.reportFailure(index, err)
	where := fmt.Sprintf("at entry %d", index)
	if size := h.backlog.job.batchSize; size > 1 {
		where = fmt.Sprintf("in the batch of entries %d to %d", index, index+raft.Index(size-1))
	}
	h.breakDown(raft.Broken{Node: h.cfg.ID,
		What: fmt.Sprintf("its state machine failed %s: %v", where, err)})
}

// protect calls f, and converts a panic into an error.
func protect(f func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = panicError(p)
		}
	}()
	return f()
}

// panicError converts the value of a panic into an error.
func panicError(p any) error {
	switch v := p.(type) {
	case error:
		return v
	case string:
		return errors.New(v)
	}
	return errors.New("it panicked")
}
