package replica

import (
	"encoding/binary"
	"errors"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
)

// State is the persistent state of a server, without the bytes of its snapshot.
type State struct {
	Boot  uint32 // how often the server has started
	Image raft.Image
}

// Save is an effect that asks the caller to replace the persistent state atomically.
type Save struct {
	State    State
	Snapshot []byte
}

// disk simulates write latency. Without latency no crash could occur between a reply and the write
// that it depends on, so a server that replies before persisting would never be caught.
type disk struct {
	rand      rng.Rand
	state     State  // the persisted state
	snapshot  []byte // the bytes of state.Image.Snapshot
	writes    []pendingWrite
	lastWrite raft.WriteID // the newest write that raft.Node has requested
	durable   raft.WriteID // the newest completed write

	// The planted bugs bugResetsLogEarly and bugCompactsEarly persist the compacted log before its
	// snapshot. To model that, each Save contains oldSnapshot until the time snapshotDue.
	oldSnapshot []byte
	snapshotDue raft.Time // 0 if the snapshot is saved
}

type pendingWrite struct {
	raft.Write
	due raft.Time
}

const (
	never = raft.Time(1) << 62
	// lateSnapshot is the delay between persisting the compacted log and persisting its snapshot,
	// with bugResetsLogEarly or bugCompactsEarly.
	lateSnapshot = 30 * raft.Millisecond
)

func (d *disk) restore(saved Save) {
	d.state, d.snapshot = saved.State, saved.Snapshot
	d.state.Boot++
	// Like a student's Raft, the replica does not verify that the snapshot matches the log.
	d.state.Image.Snapshot.Size = uint64(len(d.snapshot))
}

func (d *disk) diskWake() raft.Time {
	wake := never
	if len(d.writes) > 0 {
		wake = d.writes[0].due
	}
	if d.snapshotDue != 0 {
		wake = min(wake, d.snapshotDue)
	}
	return wake
}

func (r *Replica) startWrite(w raft.Write) {
	longest := int64(r.variant.SaveTime)
	due := r.now + raft.Time(r.rand.Between(max(longest/4, 1), longest))
	r.writes, r.lastWrite = append(r.writes, pendingWrite{w, due}), w.ID
	r.installing = r.installing || w.Finish != nil
}

// completeWrites persists the pending writes that are due, in order.
func (r *Replica) completeWrites() {
	if r.snapshotDue != 0 && r.snapshotDue <= r.now {
		r.snapshotDue = 0
		r.persist()
	}
	before := r.durable
	for len(r.writes) > 0 && r.writes[0].due <= r.now {
		w := &r.writes[0].Write
		if r.variant.Bug == bugVoteWithTerm && w.Term == r.state.Image.Term {
			w.Vote = r.state.Image.Vote
		}
		r.state.Image.Save(w)
		if w.Finish != nil {
			r.setSnapshot(w.Chunk.Data, r.variant.Bug == bugResetsLogEarly)
		}
		r.durable, r.writes = w.ID, r.writes[1:]
	}
	if r.durable != before {
		r.persist()
		r.step(raft.Saved(0, r.durable))
	}
}

// Snapshot implements the MIT lab's Snapshot. data is the state machine after the entry at index.
func (r *Replica) Snapshot(now raft.Time, index int, data []byte) {
	mark, held := r.node.MarkAt(raft.Index(index))
	if r.variant.Stage >= NoSnapshots || !held || mark.Index <= r.node.Status().Snapshot.Index {
		return
	}
	r.now = now
	ref := raft.SnapshotRef{Mark: mark, Size: uint64(len(data))}
	r.state.Image.Snapshot = ref
	r.setSnapshot(data, r.variant.Bug == bugCompactsEarly)
	r.persist()
	r.step(raft.Snapshotted(ref))
}

func (r *Replica) setSnapshot(data []byte, late bool) {
	switch {
	case !late:
		r.snapshotDue = 0
	case r.snapshotDue == 0:
		r.oldSnapshot, r.snapshotDue = r.snapshot, r.now+lateSnapshot
	}
	r.snapshot = data
}

func (r *Replica) persist() {
	if r.variant.Stage >= NoPersistence {
		return
	}
	save := Save{State: r.state, Snapshot: r.snapshot}
	if r.snapshotDue != 0 {
		save.Snapshot = r.oldSnapshot
	}
	r.emit(save)
}

// Encode serializes the state for DecodeSave, as varints and length-prefixed byte strings. With gob
// or JSON, encoding would dominate the time of a run.
func (s Save) Encode() []byte {
	image := &s.State.Image
	b := make([]byte, 0, 64+len(s.Snapshot)+8*len(image.Entries))
	for _, n := range [...]uint64{uint64(s.State.Boot), uint64(image.Term), uint64(image.Vote),
		uint64(image.Base.Index), uint64(image.Base.Term), uint64(image.Snapshot.Index),
		uint64(image.Snapshot.Term), uint64(len(s.Snapshot))} {
		b = binary.AppendUvarint(b, n)
	}
	b = append(b, s.Snapshot...)
	for _, e := range image.Entries {
		b = binary.AppendUvarint(b, uint64(e.Term))
		b = append(binary.AppendUvarint(b, uint64(len(e.Data))), e.Data...)
	}
	return b
}

// DecodeSave decodes the result of Encode. It returns the zero Save for empty input.
func DecodeSave(b []byte) (s Save, err error) {
	if len(b) == 0 {
		return s, nil
	}

	fail := func() { b, err = nil, errors.New("the saved state is truncated") }
	number := func() uint64 {
		n, size := binary.Uvarint(b)
		if size <= 0 {
			fail()
			return 0
		}
		b = b[size:]
		return n
	}
	data := func() (d []byte) {
		size := number()
		if size > uint64(len(b)) {
			fail()
			return nil
		}
		d, b = b[:size:size], b[size:]
		return d
	}

	image := &s.State.Image
	s.State.Boot = uint32(number())
	image.Term, image.Vote = raft.Term(number()), raft.NodeID(number())
	image.Base = raft.Mark{Index: raft.Index(number()), Term: raft.Term(number())}
	image.Snapshot.Mark = raft.Mark{Index: raft.Index(number()), Term: raft.Term(number())}
	s.Snapshot = data()

	for index, pos := image.Base.Index+1, uint64(0); len(b) > 0; index++ {
		e := newEntry(index, raft.Term(number()), pos, data())
		image.Entries, pos = append(image.Entries, e), pos+uint64(len(e.Data))
	}
	return s, err
}

func newEntry(index raft.Index, term raft.Term, pos uint64, command []byte) raft.Entry {
	if len(command) == 0 {
		return raft.Entry{Index: index, Term: term, Kind: raft.EntryNoop, Pos: pos}
	}
	return raft.Entry{Index: index, Term: term, Kind: raft.EntryCommand, Pos: pos, Data: command}
}
