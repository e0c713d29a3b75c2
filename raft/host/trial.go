package host

import (
	"io"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/say"
)

// received returns the input of a message. A snapshot that it completes is tried first: the machine
// must be able to go on from it before anything makes way for it.
func (h *Host) received(ref raft.Ref, m raft.Message) raft.Input {
	s, ok := m.Body.(*raft.InstallSnapshot)
	if !ok || s.Snapshot.Index <= h.node.Status().Commit || !h.arriving.completedBy(s) {
		return raft.Receive(ref, m)
	}
	if err := h.try(s); err != nil {
		return raft.Unreadable(ref, m, err.Error())
	}
	return raft.Receive(ref, m)
}

// try reads a snapshot that a chunk completes, and returns why that fails. If the machine can go on
// later from what it has read, that is kept.
func (h *Host) try(c *raft.InstallSnapshot) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = say.Errorf("restoring the snapshot at %d: %s", c.Snapshot.Index, reasonOf(p))
		}
	}()
	from, err := h.arriving.open(h.env, c)
	if err != nil {
		return say.Errorf("reading the snapshot at %d, which has come in: %w", c.Snapshot.Index,
			err)
	}
	defer from.close() //nolint:errcheck // it was only read
	restore, err := h.prepare(from)
	switch unread := from.drain(); {
	case unread != nil:
		return say.Errorf("reading the snapshot at %d, which has come in: %w", c.Snapshot.Index,
			unread)
	case from.crc != c.Snapshot.CRC:
		return say.Errorf("restoring the snapshot at %d: its bytes are not those that were sent",
			c.Snapshot.Index)
	case err != nil:
		return say.Errorf("restoring the snapshot at %d: %w", c.Snapshot.Index, err)
	}
	h.arriving.restore = restore
	return nil
}

// prepare reads a snapshot without a change to the machine. A machine that cannot do that restores
// a copy of itself, and must read it again later.
func (h *Host) prepare(from io.Reader) (restore func(), err error) {
	if m, can := h.machine.(machine.Preparer); can {
		if restore, err = m.Prepare(from); restore != nil || err != nil {
			return restore, err
		}
	}
	m := h.machine.Clone()
	if s, ok := m.(machine.Streamer); ok {
		return nil, s.RestoreFrom(from)
	}
	b, err := io.ReadAll(from)
	if err != nil {
		return nil, err
	}
	return nil, m.Restore(b)
}
