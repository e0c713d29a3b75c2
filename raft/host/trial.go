package host

import (
	"fmt"
	"io"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// receive queues a message for the core. If the message completes a snapshot, the machine first
// does a trial restore, because the log must not be replaced by a snapshot that it cannot read.
func (h *Host) receive(ref raft.Ref, m *raft.Message) {
	chunk, isChunk := m.Body.(*raft.InstallSnapshot)
	switch {
	case isChunk && h.backlog.trial != nil:
		// Discard chunks during a trial. Otherwise a leader that often takes snapshots could
		// restart the transfer before any trial ends. It sends the chunks again later.
	case !h.needsTrial(m):
		h.queue = append(h.queue, raft.Receive(ref, *m))
	case h.runner != nil:
		in := raft.Receive(ref, *m)
		h.backlog.trial = &in
	default:
		restore, err := h.arriving.try(h.machine, h.env, chunk)
		h.endTrial(raft.Receive(ref, *m), restore, err)
	}
}

// needsTrial reports whether a message completes a snapshot that the core may install.
func (h *Host) needsTrial(m *raft.Message) bool {
	s, ok := m.Body.(*raft.InstallSnapshot)
	return ok && s.Snapshot.Index > h.node.Status().Commit && h.arriving.completedBy(s)
}

// endTrial queues the last chunk of a snapshot for the core, with the result of its trial.
func (h *Host) endTrial(in raft.Input, restore *resource, err error) {
	if err != nil {
		h.reportFailure(in.Message.Body.(*raft.InstallSnapshot).Snapshot.Index, err)
		in = raft.Unreadable(in.Ref, in.Message, err.Error())
	} else {
		replace(&h.arriving.restore, restore)
	}
	h.queue = append(h.queue, in)
}

// try reads the snapshot that the chunk c completes, without changing the machine. restore is nil
// unless the machine is a machine.Preparer.
func (a *incomingSnapshot) try(m machine.StateMachine, env Env,
	c *raft.InstallSnapshot) (restore *resource, err error) {
	index := c.Snapshot.Index
	from, err := a.open(env, c)
	if err != nil {
		return nil, fmt.Errorf("reading the snapshot at %d, which has come in: %w", index, err)
	}
	defer from.close() //nolint:errcheck // it was only read
	var prepared *resource
	defer func() {
		if err != nil {
			prepared.release()
		}
	}()
	err = protect(func() (err error) {
		prepared, err = prepare(m, from)
		return err
	})
	switch unread := from.drain(); {
	case unread != nil:
		return nil, fmt.Errorf("reading the snapshot at %d, which has come in: %w", index, unread)
	case from.crc != c.Snapshot.CRC:
		return nil, fmt.Errorf("restoring the snapshot at %d: its bytes are not those that were "+
			"sent", index)
	case err != nil:
		return nil, fmt.Errorf("restoring the snapshot at %d: %w", index, err)
	}
	return prepared, nil
}

// prepare reads a snapshot without a change to the machine. A machine that cannot do that restores
// a copy of itself, and must read it again later.
func prepare(m machine.StateMachine, from io.Reader) (*resource, error) {
	switch restore, release, err := PrepareRestore(m, from); {
	case err != nil:
		return nil, err
	case restore != nil:
		return &resource{restore: restore, free: release}, nil
	}
	m = m.Clone()
	defer cloneResource(m).release()
	if s, ok := m.(machine.Streamer); ok {
		return nil, s.RestoreFrom(from)
	}
	b, err := io.ReadAll(from)
	if err != nil {
		return nil, err
	}
	return nil, m.Restore(b)
}
