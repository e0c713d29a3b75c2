package host

import (
	"hash/crc32"
	"io"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/say"
	"github.com/raftarium/raftarium/raft/trace"
)

// Snapshotted says that a snapshot of the machine is durable. Do follows.
func (h *Host) Snapshotted(now raft.Time, ref raft.SnapshotRef) {
	h.now, h.saving = now, 0
	h.queue = append(h.queue, raft.Snapshotted(ref))
}

// SnapshotFailed says that a snapshot of the machine could not be saved; it will be tried again.
func (h *Host) SnapshotFailed() { h.saving = 0 }

// The sizes that decide when a snapshot is due.
const (
	cheapSnapshot = 1 << 20  // bytes; a snapshot up to this size costs next to nothing
	shortLog      = 64 << 20 // bytes; a log up to this size is read within a second at a start
	rareSnapshot  = 8        // a short log may be so many times as large as its snapshot
	entryCost     = 192      // bytes; an entry takes memory, and time at a start, beside its body
)

// due reports whether the log has grown enough since the newest snapshot for another one. A
// snapshot writes the whole machine, so the next one waits until the log has grown by the size of
// the last one: then all snapshots together write no more than the log. While the log is short,
// they are made more rarely.
func (h *Host) due(applied *raft.Entry) bool {
	newest, opt := h.node.Status().Snapshot, &h.opt
	entries := uint64(applied.Index - newest.Index)
	bytes := applied.Pos + uint64(applied.Size()) - newest.Pos
	if opt.SnapshotEvery == 0 || h.saving != 0 || entries < opt.SnapshotEvery &&
		(opt.SnapshotBytes == 0 || bytes < max(opt.SnapshotBytes, newest.Size)) {
		return false
	}
	grown := bytes + entryCost*entries
	enough := min(rareSnapshot*newest.Size, max(newest.Size, shortLog))
	enough -= enough / 32 * h.turn()
	return newest.Size <= cheapSnapshot || grown >= enough ||
		opt.LongestLog > 0 && grown >= opt.LongestLog
}

// turn differs between the servers of a cluster, from 0 to 7. All of them come to an index
// together, and a large snapshot slows each of them down: so they take it at different times.
func (h *Host) turn() uint64 { return uint64(h.cfg.ID-1) * 3 % 8 }

// snapshotDue takes a snapshot of the machine if one is due.
func (h *Host) snapshotDue(applied *raft.Entry) (ref raft.SnapshotRef, data []byte) {
	if !h.due(applied) {
		return ref, nil
	}
	mark, ok := h.node.MarkAt(applied.Index)
	if !ok || h.makeBeside(mark) {
		return ref, nil
	}
	data = h.machine.Snapshot()
	return h.SnapshotRef(mark, data), data
}

// SnapshotNow takes a snapshot of the machine though none is due, to make room: the log before it
// can go. It does nothing where one is under way, or would hold nothing new.
func (h *Host) SnapshotNow() {
	if h.broken || h.saving != 0 || h.applied <= h.node.Status().Snapshot.Index {
		return
	}
	mark, ok := h.node.MarkAt(h.applied)
	if !ok || h.makeBeside(mark) {
		return
	}
	data := h.machine.Snapshot()
	h.save(h.SnapshotRef(mark, data), data)
}

// makeBeside begins a snapshot that is made while the node goes on. It returns false if the machine
// or the environment cannot do that.
func (h *Host) makeBeside(at raft.Mark) bool {
	if env, can := h.env.(SnapshotStreamer); can {
		if m, has := h.machine.(machine.Streamer); has {
			if write := m.Stream(); write != nil {
				h.saving = at.Index
				env.StreamSnapshot(at, h.node.ConfigAt(at.Index), write)
				return true
			}
		}
	}
	if env, can := h.env.(SnapshotMaker); can {
		if m, has := h.machine.(machine.Viewer); has {
			if snapshot := m.View(); snapshot != nil {
				h.saving = at.Index
				env.MakeSnapshot(at, h.node.ConfigAt(at.Index), snapshot)
				return true
			}
		}
	}
	return false
}

func (h *Host) save(ref raft.SnapshotRef, data []byte) {
	h.saving = ref.Index
	h.env.SaveSnapshot(ref, data)
}

// SnapshotLost says that a durable snapshot can be read no more. If it is the newest, one of the
// machine as it is now takes its place, for members may wait for it.
func (h *Host) SnapshotLost(lost raft.SnapshotRef) {
	if h.broken || h.saving != 0 || lost != h.node.Status().Snapshot {
		return
	}
	mark, ok := h.node.MarkAt(h.applied)
	if !ok || h.applied < lost.Index { // it is being loaded
		return
	}
	if h.applied > lost.Index && h.makeBeside(mark) {
		return
	}
	data := h.machine.Snapshot()
	ref := h.SnapshotRef(mark, data)
	if ref.Index == lost.Index && ref != lost {
		return // another version wrote it; the next entry makes it another one
	}
	h.save(ref, data)
}

// SnapshotRef names a snapshot of this node's machine at a mark of its log.
func (h *Host) SnapshotRef(at raft.Mark, data []byte) raft.SnapshotRef {
	return SnapshotRef(at, h.node.ConfigAt(at.Index), data)
}

// SnapshotRef names a snapshot of a machine at a mark of the log, and the configuration in force
// there.
func SnapshotRef(at raft.Mark, config raft.Packed, data []byte) raft.SnapshotRef {
	return raft.SnapshotRef{Mark: at, Size: uint64(len(data)),
		CRC: crc32.Checksum(data, crc32.MakeTable(crc32.Castagnoli)), Config: config}
}

// install restores the machine from a snapshot that came from the leader and is durable here.
func (h *Host) install(ref raft.SnapshotRef) (again bool) {
	if restore := h.restore; restore != nil {
		h.restore = nil
		restore()
	} else if err := h.load(ref); err != nil {
		h.breakDown(raft.Broken{Node: h.cfg.ID,
			What: say.Textf("cannot load the snapshot at %d that it has saved: %v",
				ref.Index, err)})
		return false
	}
	h.applied = ref.Index
	h.expirer.rescan()
	h.estimatePeak()
	h.recordChecksum(nil)
	h.record(trace.EventID{}, trace.Loaded{Snapshot: ref})
	h.queue = append(h.queue, raft.Installed(ref))
	return true
}

// load restores the machine from a durable snapshot.
func (h *Host) load(ref raft.SnapshotRef) error {
	env, can := h.env.(SnapshotStreamer)
	m, has := h.machine.(machine.Streamer)
	if !can || !has {
		data, err := h.env.Load(ref)
		if err != nil {
			return err
		}
		return h.machine.Restore(data)
	}
	from, err := env.OpenSnapshot(ref)
	if err != nil {
		return err
	}
	err = m.RestoreFrom(from)
	if e := from.Close(); err == nil {
		err = e
	}
	return err
}

// Copy returns a function that writes the machine's present state, as a snapshot, and the mark up
// to which the machine has applied the log. The function is called at most once, maybe later and by
// another goroutine, while the node goes on. It is nil while the machine is given another state.
func (h *Host) Copy() (at raft.Mark, write func(to io.Writer) error) {
	at, ok := h.node.MarkAt(h.applied)
	if !ok || h.broken {
		return at, nil
	}
	if m, has := h.machine.(machine.Streamer); has {
		if write := m.Stream(); write != nil {
			return at, write
		}
	}
	var snapshot func() []byte
	if m, has := h.machine.(machine.Viewer); has {
		snapshot = m.View()
	}
	if snapshot == nil {
		now := h.machine.Snapshot()
		snapshot = func() []byte { return now }
	}
	return at, func(to io.Writer) error {
		_, err := to.Write(snapshot())
		return err
	}
}
