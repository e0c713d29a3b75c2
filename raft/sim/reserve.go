package sim

import "github.com/raftarium/raftarium/raft"

// A simulated disk can have reserved space, like the file store (Config.Reserve). When the disk
// becomes full, the node is notified and keeps running, and its remaining writes use the reserve.
// Writes fail only when the reserve is exhausted too.

// scheduleSpaceReport schedules a call of reportSpace if the disk has become full, or has stopped
// being full, since the node was last notified.
func (c *Cluster) scheduleSpaceReport(s *server) {
	if c.cfg.Reserve > 0 && s.host != nil && s.disk.set.Full != s.disk.toldFull {
		c.plan(c.now, item{kind: dueRoom, node: s.id, boot: s.boot})
	}
}

// reportSpace notifies a node whether its disk is full, if that has changed since the last
// notification.
func (c *Cluster) reportSpace(s *server) {
	if d := &s.disk; d.set.Full != d.toldFull {
		d.toldFull, d.used = d.set.Full, 0
		s.host.Room(s.clock.reads(c.now), !d.set.Full)
		c.soon(s)
	}
}

// useReserve tries to charge the pending writes up to it.write to the reserved space of a full
// disk, and reports whether they fit.
func (d *disk) useReserve(it *item, reserve uint64) bool {
	if d.set.Failing || reserve == 0 || it.kind != dueSaved {
		return false
	}
	size := uint64(0)
	for i := range d.pending {
		if w := &d.pending[i]; w.ID <= it.write {
			size += sizeOf(&w.Write)
		}
	}
	if d.used+size > reserve {
		return false
	}
	d.used += size
	return true
}

// sizeOf returns the approximate size of a write on disk, in bytes.
func sizeOf(w *raft.Write) uint64 {
	size := uint64(32)
	for i := range w.Entries {
		size += 16 + uint64(w.Entries[i].Size())
	}
	if w.Chunk != nil {
		size += uint64(len(w.Chunk.Data))
	}
	return size
}
