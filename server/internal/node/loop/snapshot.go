package loop

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/store"
)

// Snapshots of the machine are written by the disk worker, while the node loop goes on. Those of a
// machine.Streamer are never in memory as a whole.

// SaveSnapshot implements host.Env.
func (e env) SaveSnapshot(ref raft.SnapshotRef, data []byte) {
	making := e.work.snapshot
	e.writeSnapshot(func() (raft.SnapshotRef, took, error) {
		began := time.Now()
		err := e.Store.SaveSnapshot(ref, data)
		return ref, took{making, time.Since(began)}, err
	})
}

// MakeSnapshot implements host.SnapshotMaker.
func (e env) MakeSnapshot(at raft.Mark, config raft.Packed, snapshot func() []byte) {
	e.writeSnapshot(func() (raft.SnapshotRef, took, error) {
		began := time.Now()
		data := snapshot()
		ref := host.SnapshotRef(at, config, data)
		made := time.Now()
		err := e.Store.SaveSnapshot(ref, data)
		return ref, took{made.Sub(began), time.Since(made)}, err
	})
}

// StreamSnapshot implements host.SnapshotStreamer.
func (e env) StreamSnapshot(at raft.Mark, config raft.Packed, write func(to io.Writer) error) {
	st, ok := e.Store.(store.Streamer)
	if !ok {
		e.MakeSnapshot(at, config, func() []byte {
			var b bytes.Buffer
			_ = write(&b) // a buffer takes all
			return b.Bytes()
		})
		return
	}
	e.writeSnapshot(func() (raft.SnapshotRef, took, error) {
		w := timedWriter{quit: e.quit}
		ref, err := st.WriteSnapshot(at, config, func(to io.Writer) error {
			w.to, w.since = to, time.Now()
			err := write(&w)
			w.making += time.Since(w.since)
			w.since = time.Now()
			return err
		})
		return ref, took{w.making, w.writing + time.Since(w.since)}, err
	})
}

// OpenSnapshot implements host.SnapshotStreamer.
func (e env) OpenSnapshot(ref raft.SnapshotRef) (io.ReadCloser, error) {
	if st, ok := e.Store.(store.Streamer); ok {
		return st.OpenSnapshot(ref)
	}
	b, err := e.Store.Snapshot(ref)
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
	return e.store.OpenIncoming(ref, size)
}

// Load implements host.Env.
func (e env) Load(ref raft.SnapshotRef) ([]byte, error) { return e.Store.Snapshot(ref) }

// writeSnapshot has the disk worker write a snapshot, and tells the host how that ended.
func (e env) writeSnapshot(write func() (raft.SnapshotRef, took, error)) {
	taken := e.disk.ask(func() {
		ref, took, err := write()
		e.Post(func(now raft.Time) {
			if errors.Is(err, errQuit) {
				return
			}
			if err != nil {
				e.snapshotFailed(fmt.Errorf("%v could not save the snapshot at index %d: %w", e.id,
					ref.Index, err))
				return
			}
			e.journal.snapshotSaved(&ref, took.making, took.saving)
			e.room.pause(now, took.making+took.saving)
			e.host.Snapshotted(now, ref)
		})
	})
	if !taken {
		e.Post(func(raft.Time) { e.host.SnapshotFailed() })
	}
}

// took has how long a machine took to return its state, and how long the store took to save it.
type took struct{ making, saving time.Duration }

// errQuit ends a snapshot that is being written when the node stops.
var errQuit = errors.New("the node is stopping")

// worked is after how much work on a snapshot there is a rest, which is as long: the node loop, the
// syncs of the log and other servers on the machine need processor and disk, too. With longer rests
// the machine would copy more of what is not written yet.
const worked = time.Millisecond

// timedWriter tells the time of the machine from that of the disk, and ends when the node stops.
type timedWriter struct {
	to              io.Writer
	quit            <-chan struct{}
	since           time.Time     // the end of the last write, or of the rest after it
	making, writing time.Duration // by the machine, and to the disk
	busy            time.Duration // since the last rest
}

// Write implements io.Writer.
func (t *timedWriter) Write(b []byte) (int, error) {
	select {
	case <-t.quit:
		return 0, errQuit
	default:
	}
	made := time.Now()
	n, err := t.to.Write(b)
	end := time.Now()
	t.making, t.writing = t.making+made.Sub(t.since), t.writing+end.Sub(made)
	if t.busy += end.Sub(t.since); t.busy >= worked {
		select {
		case <-t.quit:
		case <-time.After(t.busy):
		}
		t.busy = 0
	}
	t.since = time.Now()
	return n, err
}
