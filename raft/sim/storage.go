package sim

import (
	"errors"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/say"
	"github.com/raftarium/raftarium/raft/trace"
)

// Storage is the real store of one server, on a disk that the simulator damages. The simulator
// still decides when a write is durable and when the power goes, and it remembers what was saved:
// a store that comes back with less, and does not say so, is a violation. Package store/simtest
// has the file store as one.
//
// Save, SaveSnapshot and Open may return ErrPower: the power went in the middle of them.
type Storage interface {
	// Save makes writes durable together.
	Save(now raft.Time, ws []raft.Write) error
	// SaveSnapshot makes a snapshot of the server's own machine durable.
	SaveSnapshot(now raft.Time, ref raft.SnapshotRef, data []byte) error
	// Cut takes the power away, in the middle of a write if there is one.
	Cut(torn []raft.Write)
	// Open damages the disk and returns what a start finds there. The error says why a server
	// cannot start with it.
	Open(now raft.Time, damage trace.Damage) (raft.Image, error)

	Snapshot(ref raft.SnapshotRef) ([]byte, error)
	Chunk(ref raft.ChunkRef) (raft.Chunk, error)
	// Fill reads the bodies that a message lacks.
	Fill(m *raft.Message) error
	// Whole returns an entry with its body.
	Whole(e raft.Entry) (raft.Entry, error)
}

// ErrPower says that a server's power is gone.
var ErrPower = errors.New("the power is gone")

// saveReal makes the writes up to one durable in the real store. It reports whether the server goes
// on.
func (c *Cluster) saveReal(s *server, id raft.WriteID) bool {
	d := &s.disk
	if d.real == nil {
		return true
	}
	k := 0
	for k < len(d.pending) && d.pending[k].ID <= id {
		k++
	}
	ws := writesOf(d.pending[:k])
	return len(ws) == 0 || c.survives(s, id, d.real.Save(c.now, ws))
}

func writesOf(pending []pendingWrite) []raft.Write {
	var ws []raft.Write
	for i := range pending {
		ws = append(ws, pending[i].Write)
	}
	return ws
}

// saveRealSnapshot is saveReal for a snapshot of the machine.
func (c *Cluster) saveRealSnapshot(s *server, ref raft.SnapshotRef) bool {
	d := &s.disk
	for i := range d.stored {
		if d.real != nil && d.stored[i].ref == ref {
			return c.survives(s, 0, d.real.SaveSnapshot(c.now, ref, d.stored[i].data))
		}
	}
	return true
}

// survives takes an error of the real store: a server whose power went is down, and so is one whose
// disk failed a write.
func (c *Cluster) survives(s *server, id raft.WriteID, err error) bool {
	switch {
	case err == nil:
		return true
	case errors.Is(err, ErrPower):
		c.crashHalf(s, "power lost", true, true)
	default:
		s.host.SaveFailed(s.clock.reads(c.now), id, err.Error())
		if c.do(s); s.host != nil {
			c.crashHalf(s, "disk error", true, false)
		}
	}
	return false
}

// cutReal takes the power from the real store, maybe in the middle of what is being written. The
// store may then have done all of that, truncations included.
func (d *disk) cutReal(writing bool) {
	if !writing {
		d.real.Cut(nil)
		return
	}
	d.real.Cut(writesOf(d.pending))
	for i := range d.pending {
		if from := d.pending[i].TruncateFrom; from != 0 && from <= d.end() {
			k := max(from, d.image.Base.Index+1) - d.image.Base.Index - 1
			d.image.Entries = d.image.Entries[:k:k]
		}
	}
}

// openReal takes what the real store finds in the place of what the simulator remembers. It returns
// what is damaged after that; down says that the power went meanwhile.
func (c *Cluster) openReal(s *server, damage trace.Damage) (_ trace.Damage, down bool) {
	d := &s.disk
	if d.real == nil {
		return damage, false
	}
	im, err := d.real.Open(c.now, damage)
	switch {
	case errors.Is(err, ErrPower):
		d.real.Cut(nil)
		d.image.AddDamage(raft.DamageTornBatch) // it may be, at the next start
		c.tell(trace.Supervisor, trace.EventID{},
			trace.Crashed{Node: s.id, Why: "power lost", Stays: true})
		return damage, true
	case damage == trace.DamageLog || err != nil && damage == trace.DamageTail:
		return trace.DamageLog, false
	case err != nil && (damage == trace.DamageReadOnly || damage == trace.DamageForeign):
		return damage, false
	case err != nil:
		c.broken(s, say.Textf("%v cannot start: %v", s.id, err))
		return damage, true
	case damage == trace.DamageReadOnly || damage == trace.DamageForeign:
		c.broken(s, say.Textf("%v starts on a %v disk", s.id, damage))
		return damage, true
	case damage == trace.DamageEmpty || damage == trace.DamageCopy:
		im.AddDamage(noticedIn(&im, c.cfg.DetectCopies))
		d.image = im
		return damage, false
	case !im.Doubtful && im.Last().Index < d.end():
		c.broken(s, say.Textf("%v came back with %d entries, and had saved %d", s.id,
			im.Last().Index, d.end()))
		return damage, true
	}
	// The store cannot see all damage, and does not know whether a new server may have run before.
	im.Doubtful, im.Forgot = im.Doubtful || d.image.Doubtful, im.Forgot || d.image.Forgot
	d.image = im
	return trace.DamageNone, false
}

// broken records a violation that the simulator itself has found.
func (c *Cluster) broken(s *server, text string) {
	c.tell(trace.Checker, trace.EventID{}, trace.Violation{Check: "broken", Text: text,
		Nodes: []raft.NodeID{s.id}})
}

// whole is a machine whose entries come without the bodies that the real store has kept back.
type whole struct {
	machine.StateMachine
	real Storage
}

// Unwrap implements host.Wrapper.
func (w whole) Unwrap() machine.StateMachine { return w.StateMachine }

// Apply implements machine.StateMachine.
func (w whole) Apply(e raft.Entry) []byte {
	e, err := w.real.Whole(e)
	if err != nil {
		panic(err) // the host gives up
	}
	return w.StateMachine.Apply(e)
}
