package serversearch

import (
	"bytes"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// slotMachine is a custom state machine of constant size: an array of equally long values. A
// command has the form "number=value", and a query is a number.
type slotMachine struct {
	slotBytes int
	data      []byte
}

var _ machine.StateMachine = (*slotMachine)(nil)

// slot returns the bytes of a slot, or nil if number is not a number.
func (m *slotMachine) slot(number []byte) []byte {
	i, err := strconv.Atoi(string(number))
	if err != nil {
		return nil
	}
	return m.data[i*m.slotBytes:][:m.slotBytes]
}

// Name implements machine.StateMachine.
func (*slotMachine) Name() string { return "slots" }

// Apply implements machine.StateMachine.
func (m *slotMachine) Apply(e raft.Entry) []byte {
	if e.Kind == raft.EntryCommand {
		number, value, _ := bytes.Cut(e.Data, []byte("="))
		copy(m.slot(number), value)
	}
	return nil
}

// Read implements machine.StateMachine.
func (m *slotMachine) Read(query []byte) []byte { return bytes.Clone(m.slot(query)) }

// Snapshot implements machine.StateMachine.
func (m *slotMachine) Snapshot() []byte { return bytes.Clone(m.data) }

// Restore implements machine.StateMachine.
func (m *slotMachine) Restore(snapshot []byte) error {
	m.data = bytes.Clone(snapshot)
	return nil
}

// Clone implements machine.StateMachine.
func (m *slotMachine) Clone() machine.StateMachine {
	return &slotMachine{m.slotBytes, m.Snapshot()}
}
