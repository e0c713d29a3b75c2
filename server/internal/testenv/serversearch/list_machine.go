package serversearch

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
)

// listMachine is the custom state machine: a list to which each command is appended. Apply returns
// the command's position, counted from 1. A query is a position, or empty for the whole list.
type listMachine struct{ items []string }

var _ machine.StateMachine = (*listMachine)(nil)

// registerList registers a list, and the handlers "append" and "read".
func registerList(s *server.Server, m machine.StateMachine) error {
	return errors.Join(s.RegisterStateMachine(m),
		s.Handle("append", func(ctx context.Context, body []byte) ([]byte, error) {
			_, result, err := s.Propose(ctx, body)
			return result, err
		}),
		s.Handle("read", func(ctx context.Context, body []byte) ([]byte, error) {
			_, result, err := s.Read(ctx, body)
			return result, err
		}))
}

// Name implements machine.StateMachine.
func (*listMachine) Name() string { return "list" }

// Apply implements machine.StateMachine.
func (m *listMachine) Apply(e raft.Entry) []byte {
	if e.Kind != raft.EntryCommand {
		return nil
	}
	m.items = append(m.items, string(e.Data))
	return []byte(strconv.Itoa(len(m.items)))
}

// Read implements machine.StateMachine.
func (m *listMachine) Read(query []byte) []byte {
	switch position := int(parseIndex(string(query))); {
	case position == 0:
		return m.Snapshot()
	case position <= len(m.items):
		return []byte(m.items[position-1])
	}
	return nil
}

// Snapshot implements machine.StateMachine.
func (m *listMachine) Snapshot() []byte { return []byte(strings.Join(m.items, " ")) }

// Restore implements machine.StateMachine.
func (m *listMachine) Restore(snapshot []byte) error {
	m.items = strings.Fields(string(snapshot))
	return nil
}

// Clone implements machine.StateMachine.
func (m *listMachine) Clone() machine.StateMachine { return &listMachine{slices.Clone(m.items)} }
