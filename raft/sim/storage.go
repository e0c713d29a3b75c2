package sim

import (
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// Storage connects a real store implementation to a simulated server. The simulator still decides
// when a write is durable and when the power fails, and it tracks what was saved. It reports a
// violation if the store recovers less than that without reporting a possible loss. Package
// internal/testenv/simtest implements Storage with the file store.
//
// Save, SaveSnapshot and Open return ErrPower if the power fails during the call.
type Storage interface {
	// Save makes the writes durable as one batch.
	Save(now raft.Time, ws []raft.Write) error
	// SaveSnapshot persists a snapshot of the server's own state machine.
	SaveSnapshot(now raft.Time, ref raft.SnapshotRef, data []byte) error
	// Cut simulates a power failure. torn are the writes that were in progress, if any.
	Cut(torn []raft.Write)
	// Open applies the given damage to the disk, and returns the state that the store recovers. It
	// returns an error if the store refuses to open.
	Open(now raft.Time, damage trace.Damage) (raft.Image, error)

	Snapshot(ref raft.SnapshotRef) ([]byte, error)
	Chunk(ref raft.ChunkRef) (raft.Chunk, error)
	// Fill reads the entry bodies of m that were evicted from memory.
	Fill(m *raft.Message) error
	// Whole returns e with its body, which it reads from the store if necessary.
	Whole(e raft.Entry) (raft.Entry, error)
}

// ErrPower is returned by a Storage if the power failed during the call.
var ErrPower = errors.New("the power is gone")

// saveReal persists the pending writes up to id in the server's Storage, if it has one. It reports
// whether the server is still running.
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

// saveRealSnapshot is like saveReal, but persists a snapshot of the state machine.
func (c *Cluster) saveRealSnapshot(s *server, ref raft.SnapshotRef) bool {
	d := &s.disk
	for i := range d.stored {
		if d.real != nil && d.stored[i].ref == ref {
			return c.survives(s, 0, d.real.SaveSnapshot(c.now, ref, d.stored[i].data))
		}
	}
	return true
}

// survives handles the result of a Storage call. It crashes the server after a power failure or a
// failed write, and reports whether the server is still running.
func (c *Cluster) survives(s *server, id raft.WriteID, err error) bool {
	switch {
	case err == nil:
		return true
	case errors.Is(err, ErrPower):
		c.crashHalf(s, downcause.PowerLost, true, true)
	default:
		s.host.SaveFailed(s.clock.reads(c.now), id, err.Error())
		c.do(s)
		if s.host != nil {
			c.crashHalf(s, downcause.DiskError, true, false)
		}
	}
	return false
}

// cutReal simulates a power failure of the Storage. If writing is true, the pending writes are in
// progress, so the store may have executed any of them, including truncations.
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

// openReal opens the server's Storage, and replaces the simulator's model of the disk with the
// recovered state. It returns the damage that the caller still has to handle. down is true if the
// server failed to start, because of a power failure or a violation.
func (c *Cluster) openReal(s *server, damage trace.Damage) (_ trace.Damage, down bool) {
	d := &s.disk
	if d.real == nil {
		return damage, false
	}

	im, err := d.real.Open(c.now, damage)
	switch {
	case errors.Is(err, ErrPower):
		d.real.Cut(nil)
		d.image.AddDamage(raft.DamageTornBatch) // the next start may find a torn batch
		c.tell(trace.Supervisor, trace.EventID{},
			trace.Crashed{Node: s.id, Why: downcause.PowerLost, Stays: true})
		return damage, true
	case damage == trace.DamageLog || (err != nil && damage == trace.DamageTail):
		return trace.DamageLog, false
	case err != nil && (damage == trace.DamageReadOnly || damage == trace.DamageForeign):
		return damage, false
	case err != nil:
		c.violation(checkBroken, s.id, fmt.Sprintf("%v cannot start: %v", s.id, err))
		return damage, true
	case damage == trace.DamageReadOnly || damage == trace.DamageForeign:
		c.violation(checkBroken, s.id, fmt.Sprintf("%v starts on a %v disk", s.id, damage))
		return damage, true
	case damage == trace.DamageEmpty || damage == trace.DamageCopy:
		im.AddDamage(detectedDamage(&im, c.cfg.DetectCopies))
		d.image = im
		return damage, false
	case !im.Doubtful && im.Last().Index < d.end():
		c.violation(checkBroken, s.id, fmt.Sprintf("%v came back with %d entries, and had saved %d",
			s.id, im.Last().Index, d.end()))
		return damage, true
	}

	// Keep the simulator's flags too: the store cannot detect all damage, and cannot know whether
	// an empty disk belongs to a server that has run before.
	im.Doubtful, im.Forgot = im.Doubtful || d.image.Doubtful, im.Forgot || d.image.Forgot
	d.image = im
	return trace.DamageNone, false
}

// bodyLoader wraps a state machine, and reads missing entry bodies from the Storage before it
// applies them.
type bodyLoader struct {
	machine.StateMachine
	real Storage
}

// Unwrap implements host.Wrapper.
func (w bodyLoader) Unwrap() machine.StateMachine { return w.StateMachine }

// Apply implements machine.StateMachine.
func (w bodyLoader) Apply(e raft.Entry) []byte {
	e, err := w.real.Whole(e)
	if err != nil {
		panic(err) // the host recovers the panic and stops the server
	}
	return w.StateMachine.Apply(e)
}
