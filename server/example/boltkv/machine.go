// Package boltkv is a key-value state machine that keeps its state in a bbolt file across starts.
// It is meant to be copied, and docs/database.md explains it.
//
// It renames files that are open, so it needs bbolt 1.4.3 or later, and does not work on Windows.
package boltkv

import (
	"bytes"
	"fmt"
	"sync"

	"go.etcd.io/bbolt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

var (
	dataBucket  = []byte("boltkv.data")
	metaBucket  = []byte("boltkv.meta")
	positionKey = []byte("position") // in metaBucket
)

// Machine is the state machine. Get may run concurrently with all methods. The others must be
// called one at a time, as a server does.
type Machine struct {
	path    string
	tempDir string // holds clones and prepared restores

	mu sync.RWMutex // keeps a restore or a reset from replacing db during a Get
	db *bbolt.DB

	closing sync.WaitGroup // replaced databases that are still open
}

var _ interface {
	machine.StateMachine
	machine.Resumer
	machine.Streamer
	machine.ReleasingStreamer
	machine.ReleasingPreparer
	machine.CloneReleaser
} = (*Machine)(nil)

// Name implements machine.StateMachine.
func (m *Machine) Name() string { return "boltkv" }

// ApplyBatch implements machine.BatchApplier. It saves the changes and the position in one
// transaction, so that they agree after any crash.
func (m *Machine) ApplyBatch(entries []raft.Entry, last machine.Position) [][]byte {
	results := make([][]byte, len(entries))
	err := m.db.Update(func(tx *bbolt.Tx) error {
		data := tx.Bucket(dataBucket)
		for i, e := range entries {
			if e.Kind != raft.EntryCommand {
				continue // one of Raft's own entries
			}
			result, err := execute(data, e.Data)
			if err != nil {
				return err
			}
			results[i] = result
		}
		return tx.Bucket(metaBucket).Put(positionKey, []byte(last))
	})
	if err != nil {
		panic(fmt.Errorf("writing to %s: %w", m.path, err))
	}
	return results
}

// Apply implements machine.StateMachine. A server calls ApplyBatch instead.
func (m *Machine) Apply(e raft.Entry) []byte { return m.ApplyBatch([]raft.Entry{e}, "")[0] }

// Position implements machine.Resumer.
func (m *Machine) Position() (machine.Position, error) {
	position, err := m.get(metaBucket, positionKey)
	return machine.Position(position), err
}

// Read implements machine.StateMachine. The query is a key, and the result is its value.
func (m *Machine) Read(query []byte) []byte {
	value, err := m.Get(query)
	if err != nil {
		panic(err) // fails only this read
	}
	return value
}

// Get returns the value of a key, or nil if it has none. For a linearizable read, call
// server.Server.Barrier first.
func (m *Machine) Get(key []byte) ([]byte, error) { return m.get(dataBucket, key) }

func (m *Machine) get(bucket, key []byte) ([]byte, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	var value []byte
	err := m.db.View(func(tx *bbolt.Tx) error {
		value = bytes.Clone(tx.Bucket(bucket).Get(key)) // the original is valid only during tx
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", m.path, err)
	}
	return value, nil
}
