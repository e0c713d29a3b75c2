package loop

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// env implements host.Env for a node. Its methods run on the node loop, except for those that a
// host.Job calls (see host.MachineRunner). Only the methods that read from the store block.
type env struct{ *Node }

var (
	_ host.Env              = env{}
	_ host.SnapshotMaker    = env{}
	_ host.SnapshotStreamer = env{}
)

// Record implements host.Env.
func (e env) Record(ev trace.Event) {
	e.Meter.Recorded(&ev)
	switch body := ev.Body.(type) {
	case trace.Decided:
		e.reporter.observeNote(&body.Note)
		switch note := &body.Note; {
		case note.Kind == raft.NoteTransferBegun && note.Why == raft.WhySlowMachine:
			e.logMachineHandover(note.Peer)
		case note.Kind == raft.NoteSnapshotInstalled:
			e.logInstall(note)
		}
	case trace.Loaded:
		e.machineFailures.resolve("Restore", "RestoreFrom", "Prepare", "Clone")
	}
	e.Recorder.Record(&ev)
	if body, ok := ev.Body.(trace.Decided); ok {
		e.witness.Observe(&ev, &body.Note, e.Recorder.Node(e.id))
	}
}

// Send implements host.Env. What does not get onto its link is told behind its Sent, in step.
func (e env) Send(m raft.Message) raft.Time {
	e.Meter.Sent(&m)
	if why := e.Peers.Send(m); why != 0 {
		id := trace.EventID{Node: m.From, Boot: m.FromBoot, N: m.ID}
		e.drops = append(e.drops, dropped{id, why})
	}
	return 0
}

// Save implements host.Env.
func (e env) Save(w raft.Write) {
	e.lastWrite = w.ID
	e.noteWriteForMarker(&w)
	e.saves.Submit(w)
}

// Fetch implements host.Env. A snapshot that cannot be read is as good as gone: the core offers
// another one as soon as there is one.
func (e env) Fetch(ref raft.ChunkRef) {
	e.disk.submit(func() {
		c, err := e.Store.Chunk(ref)
		if err != nil {
			e.reporter.chunkFailures.warn(e.reporter.log,
				"could not read a part of a snapshot; it will be made again",
				"index", uint64(ref.Snapshot.Index), "err", err.Error())
			c = raft.Chunk{ChunkRef: ref, Gone: true}
		}
		e.Post(func(now raft.Time) {
			if err != nil {
				e.replace(ref.Snapshot)
			}
			e.host.Fetched(now, c)
		})
	})
}

// replace has another snapshot made for one that cannot be read any more. That of a ledger says
// only where it begins, and that must not change.
func (n *Node) replace(lost raft.SnapshotRef) {
	if !n.isLedger() {
		n.host.SnapshotLost(lost)
		return
	}
	data := machine.LedgerBehind(lost.Mark).Snapshot()
	if ref := n.host.SnapshotRef(lost.Mark, data); ref == lost {
		env{n}.SaveSnapshot(ref, data)
	}
}

// Answer implements host.Env.
func (e env) Answer(ref raft.Ref, a trace.Answered, result []byte) raft.Time {
	if w := e.waiting[ref]; w != nil {
		delete(e.waiting, ref)
		if w.Kind == raft.InputPropose {
			e.observeAnswer(w, &a)
		}
		e.sendReply(w, Reply{Answered: a, Result: result})
	}
	return 0
}

// lost tells of a message that a connection took with it.
func (n *Node) lost(m *raft.Message) {
	id := trace.EventID{Node: m.From, Boot: m.FromBoot, N: m.ID}
	n.Post(func(now raft.Time) {
		n.host.Tell(now, id, trace.Dropped{Msg: id, Why: trace.DropClosed})
	})
}

// unsent tells of a message that was not sent, as the disk does not give what it should carry.
func (n *Node) unsent(m *raft.Message) {
	id, to := trace.EventID{Node: m.From, Boot: m.FromBoot, N: m.ID}, m.To
	n.Post(func(now raft.Time) { n.host.Unsent(now, id, to) })
}
