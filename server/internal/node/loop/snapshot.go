package loop

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/store"
)

// The disk worker writes snapshots while the node loop keeps running. The snapshot of a
// machine.Streamer is streamed to disk, and is never held in memory as a whole.

// SaveSnapshot implements host.Env.
func (e env) SaveSnapshot(ref raft.SnapshotRef, data []byte) {
	making := e.stats.snapshot + e.jobSnapshot
	e.writeSnapshot(func() (raft.SnapshotRef, snapshotTimes, error) {
		began := time.Now()
		err := e.Store.SaveSnapshot(ref, data)
		return ref, snapshotTimes{making, time.Since(began)}, err
	})
}

// MakeSnapshot implements host.SnapshotMaker.
func (e env) MakeSnapshot(at raft.Mark, config raft.Packed, snapshot func() []byte) {
	e.bufferSnapshot(at, config, func() ([]byte, error) { return snapshot(), nil })
}

// bufferSnapshot serializes a snapshot in memory and saves it, both on the disk worker.
func (e env) bufferSnapshot(at raft.Mark, config raft.Packed, serialize func() ([]byte, error)) {
	e.writeSnapshot(func() (raft.SnapshotRef, snapshotTimes, error) {
		began := time.Now()
		var data []byte
		err := catchMachinePanic(func() (err error) {
			data, err = serialize()
			return err
		})
		if err != nil {
			return raft.SnapshotRef{Mark: at}, snapshotTimes{}, err
		}
		ref := host.SnapshotRef(at, config, data)
		made := time.Now()
		err = e.Store.SaveSnapshot(ref, data)
		return ref, snapshotTimes{made.Sub(began), time.Since(made)}, err
	})
}

// StreamSnapshot implements host.SnapshotStreamer.
func (e env) StreamSnapshot(at raft.Mark, config raft.Packed, write func(to io.Writer) error) {
	st, ok := e.Store.(store.Streamer)
	if !ok {
		e.bufferSnapshot(at, config, func() ([]byte, error) {
			var b bytes.Buffer
			err := write(&b)
			return b.Bytes(), err
		})
		return
	}
	e.writeSnapshot(func() (raft.SnapshotRef, snapshotTimes, error) {
		w := throttledWriter{quit: e.quit, hurry: &e.space.monitor.hurry}
		ref, err := st.WriteSnapshot(at, config, func(to io.Writer) error {
			w.to, w.since = to, time.Now()
			err := write(&w)
			w.making += time.Since(w.since)
			w.since = time.Now()
			return err
		})
		ref.Mark = at // also after an error, for the log
		return ref, snapshotTimes{w.making, w.writing + time.Since(w.since)}, err
	})
}

// OpenSnapshot implements host.SnapshotStreamer.
func (e env) OpenSnapshot(ref raft.SnapshotRef) (io.ReadCloser, error) {
	if st, ok := e.Store.(store.Streamer); ok {
		return e.openStored(func() (io.ReadCloser, error) { return st.OpenSnapshot(ref) })
	}
	b, err := e.Load(ref)
	return io.NopCloser(bytes.NewReader(b)), err
}

// receivingEnv is the env of a node whose store is a store.Receiver.
type receivingEnv struct {
	env
	store store.Receiver
}

var _ host.SnapshotReceiver = receivingEnv{}

// OpenIncoming implements host.SnapshotReceiver.
func (e receivingEnv) OpenIncoming(ref raft.SnapshotRef, size uint64) (io.ReadCloser, error) {
	return e.openStored(func() (io.ReadCloser, error) { return e.store.OpenIncoming(ref, size) })
}

// Load implements host.Env.
func (e env) Load(ref raft.SnapshotRef) ([]byte, error) {
	return readStore(e.Node, func() ([]byte, error) { return e.Store.Snapshot(ref) })
}

// writeSnapshot runs write on the disk worker, and reports the result to the host.
func (e env) writeSnapshot(write func() (raft.SnapshotRef, snapshotTimes, error)) {
	queued := e.disk.submit(func() {
		ref, took, err := write()
		e.Post(func(now raft.Time) {
			if errors.Is(err, errQuit) {
				return
			}
			if e.machineFailed(ref.Index, err) {
				e.host.RetrySnapshot(now)
				return
			}
			if err != nil {
				e.snapshotFailed(fmt.Errorf("%v could not save the snapshot at index %d: %w", e.id,
					ref.Index, err))
				return
			}
			e.machineFailures.resolve("Snapshot", "View", "Stream")
			e.reporter.snapshotSaved(&ref, took.making, took.saving)
			e.space.failed = false
			e.host.Snapshotted(now, ref)
		})
	})
	if !queued {
		e.Post(func(raft.Time) { e.host.SnapshotFailed() })
	}
}

// snapshotTimes holds the time spent serializing a snapshot and the time spent writing it to disk.
type snapshotTimes struct{ making, saving time.Duration }

// errQuit aborts a snapshot write when the node stops.
var errQuit = errors.New("the node is stopping")

// throttleQuantum is how long a snapshot writer works before it sleeps for an equal time. The 50%
// duty cycle leaves CPU and disk bandwidth for the node loop, log fsyncs and other processes.
// Longer sleeps would keep the snapshot open for longer, and the state machine must copy any data
// that is modified in that time (copy-on-write).
const throttleQuantum = time.Millisecond

// throttledWriter throttles a snapshot write, and measures serialization time and disk time
// separately. It fails with errQuit when the node stops.
type throttledWriter struct {
	to              io.Writer
	quit            <-chan struct{}
	hurry           *atomic.Bool  // turns throttling off
	since           time.Time     // end of the last write or sleep
	making, writing time.Duration // total time in the state machine, and in writes
	busy            time.Duration // time worked since the last sleep
}

// Write implements io.Writer.
func (t *throttledWriter) Write(b []byte) (int, error) {
	select {
	case <-t.quit:
		return 0, errQuit
	default:
	}
	made := time.Now()
	n, err := t.to.Write(b)
	end := time.Now()
	t.making, t.writing = t.making+made.Sub(t.since), t.writing+end.Sub(made)
	if !t.hurry.Load() { // otherwise writes may soon have to wait for the snapshot
		t.busy += end.Sub(t.since)
	}
	if t.busy >= throttleQuantum {
		select {
		case <-t.quit:
		case <-time.After(t.busy):
		}
		t.busy = 0
	}
	t.since = time.Now()
	return n, err
}
