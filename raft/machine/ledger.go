package machine

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/raftarium/raftarium/raft"
)

// Ledger is DLedger's machine: the ledger is the log. Bodies stay in the log alone and are read
// from there by index; the machine only counts, and its snapshot holds no bodies.
type Ledger struct {
	first  raft.Index // where the ledger began when it was restored; 1 if nothing was cut
	last   raft.Index
	bodies uint64 // how many entries from first on have a body
	pos    uint64 // the byte position after the last body
}

var _ Streamer = (*Ledger)(nil)

// NewLedger returns an empty ledger.
func NewLedger() *Ledger { return &Ledger{first: 1} }

// LedgerBehind returns a ledger whose entries up to a mark were removed by retention.
func LedgerBehind(m raft.Mark) *Ledger {
	return &Ledger{first: m.Index + 1, last: m.Index, pos: m.Pos}
}

// Name implements StateMachine.
func (*Ledger) Name() string { return "ledger" }

// Apply implements StateMachine. The result is the byte position at which the body begins. It does
// not need the body, which may be missing.
func (l *Ledger) Apply(e raft.Entry) []byte {
	l.last, l.pos = e.Index, e.Pos+uint64(e.Size())
	if e.Kind != raft.EntryCommand {
		return nil
	}
	l.bodies++
	return binary.AppendUvarint(nil, e.Pos)
}

// Read implements StateMachine. Whatever the query, the result is the first index, the last one and
// the byte position after the last body.
func (l *Ledger) Read([]byte) []byte {
	b := binary.AppendUvarint(nil, uint64(l.first))
	b = binary.AppendUvarint(b, uint64(l.last))
	return binary.AppendUvarint(b, l.pos)
}

// Snapshot implements StateMachine.
func (l *Ledger) Snapshot() []byte {
	b := []byte("ledger1")
	for _, v := range []uint64{uint64(l.first), uint64(l.last), l.bodies, l.pos} {
		b = binary.AppendUvarint(b, v)
	}
	return b
}

// Stream implements Streamer.
func (l *Ledger) Stream() func(to io.Writer) error {
	now := l.Snapshot()
	return func(to io.Writer) error {
		_, err := to.Write(now)
		return err
	}
}

// Restore implements StateMachine.
func (l *Ledger) Restore(snapshot []byte) error { return l.restore(&reader{rest: snapshot}) }

// RestoreFrom implements Streamer.
func (l *Ledger) RestoreFrom(snapshot io.Reader) error {
	return l.restore(&reader{from: snapshot})
}

func (l *Ledger) restore(r *reader) error {
	r.kind("ledger1")
	fresh := Ledger{first: raft.Index(r.number()), last: raft.Index(r.number()),
		bodies: r.number(), pos: r.number()}
	if err := r.end(); err != nil {
		return fmt.Errorf("restoring the ledger: %w", err)
	}
	*l = fresh
	return nil
}

// Clone implements StateMachine.
func (l *Ledger) Clone() StateMachine {
	c := *l
	return &c
}
