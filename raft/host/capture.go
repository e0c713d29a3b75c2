package host

import (
	"hash/crc32"
	"io"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// The functions in this file move the whole state into and out of a machine. They do not access the
// Host, so they can run inline or in a Job.

// capture is the state of a machine at one moment, in one of three forms.
type capture struct {
	write func(to io.Writer) error // from a machine.Streamer
	view  func() []byte            // from a machine.Viewer
	data  []byte                   // if both are nil
	crc   uint32                   // the checksum of data
	held  *resource                // releases write or view
}

// captureState captures the machine's state for a snapshot. It leaves the serialization to the Env
// if both support that. The exception is a snapshot that replaces a lost one at the same index,
// because the two must be compared before the new one is saved.
func captureState(m machine.StateMachine, env Env, replaces bool) (c capture, err error) {
	_, streams := env.(SnapshotStreamer)
	_, views := env.(SnapshotMaker)
	err = protect(func() error {
		c = newCapture(m, streams && !replaces, views && !replaces)
		return nil
	})
	c.crc = crc32.Checksum(c.data, crc32.MakeTable(crc32.Castagnoli))
	return c, err
}

func newCapture(m machine.StateMachine, mayStream, mayView bool) capture {
	if mayStream {
		if write, release := TakeStream(m); write != nil {
			return capture{write: write, held: &resource{free: release}}
		}
	}
	if mayView {
		if view, release := TakeView(m); view != nil {
			return capture{view: view, held: &resource{free: release}}
		}
	}
	return capture{data: m.Snapshot()}
}

// SnapshotWriter returns a function that writes a snapshot of the machine's current state. The
// function may be called once, from any goroutine, while the machine applies further entries. It
// then releases the machine's view. If it may never be called, use SnapshotWriterWithRelease.
func SnapshotWriter(m machine.StateMachine) (write func(to io.Writer) error) {
	write, _ = SnapshotWriterWithRelease(m)
	return write
}

// SnapshotWriterWithRelease is like SnapshotWriter, and also returns a function that releases the
// machine's view without writing it. That function does nothing after write has returned.
func SnapshotWriterWithRelease(m machine.StateMachine) (write func(to io.Writer) error,
	release func()) {
	c := newCapture(m, true, true)
	return func(to io.Writer) error {
		defer c.held.release()
		if c.write != nil {
			return c.write(to)
		}
		if c.view != nil {
			c.data = c.view()
		}
		_, err := to.Write(c.data)
		return err
	}, c.held.release
}

// restoreState restores the machine from a durable snapshot. prepared is what machine.Preparer
// returned for that snapshot, or nil. It is released afterwards.
func restoreState(m machine.StateMachine, env Env, ref raft.SnapshotRef, prepared *resource) error {
	defer prepared.release()
	return protect(func() error {
		if prepared != nil {
			prepared.restore()
			return nil
		}
		return load(m, env, ref)
	})
}

func load(m machine.StateMachine, env Env, ref raft.SnapshotRef) (err error) {
	files, can := env.(SnapshotStreamer)
	streamer, has := m.(machine.Streamer)
	if !can || !has {
		data, err := env.Load(ref)
		if err != nil {
			return err
		}
		return m.Restore(data)
	}
	from, err := files.OpenSnapshot(ref)
	if err != nil {
		return err
	}
	defer func() {
		if e := from.Close(); err == nil {
			err = e
		}
	}()
	return streamer.RestoreFrom(from)
}
