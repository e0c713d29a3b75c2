package serversearch

// This file has the variant of the custom machine that keeps its state across starts.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// A snapshot's first line has the index and the position. The list follows it.
const (
	snapshotPrefix = "list at "
	snapshotHeader = snapshotPrefix + "%d %q\n"
)

// version is the content of a database after a transaction. It is immutable once committed.
type version struct {
	list     listMachine
	index    raft.Index // of the last applied entry; only the checks use it
	position machine.Position
	previous *version // nil for a new database
}

// keptMachine is a listMachine in a database. Each process has its own, so a killed process cannot
// change the version that the next one opens.
type keptMachine struct {
	cluster *cluster
	id      raft.NodeID
	random  *rand.Rand
	current atomic.Pointer[version]
	reset   machine.ResetReason // empty unless Reset was called
}

var _ machine.Resumer = (*keptMachine)(nil)

func (m *keptMachine) commit(v version) {
	v.previous = m.current.Load()
	m.current.Store(&v)
}

// Name implements machine.StateMachine.
func (*keptMachine) Name() string { return "list" }

// Apply implements machine.StateMachine.
func (*keptMachine) Apply(raft.Entry) []byte { panic("Apply was called instead of ApplyBatch") }

// ApplyBatch implements machine.BatchApplier. It checks that no entry is repeated or skipped.
func (m *keptMachine) ApplyBatch(entries []raft.Entry, last machine.Position) (results [][]byte) {
	v := *m.current.Load()
	v.list.items, v.position = slices.Clone(v.list.items), last
	for _, e := range entries {
		if e.Index != v.index+1 {
			m.cluster.failf(safe, "%v applies entry %d after entry %d", m.id, e.Index, v.index)
		}
		v.index = e.Index
		results = append(results, v.list.Apply(e))
	}
	if oneIn(m.random, 3) {
		time.Sleep(upTo(m.random, 10*time.Millisecond, 200*time.Millisecond))
	}
	m.commit(v)
	return results
}

// Read implements machine.StateMachine. It may run concurrently with the other methods.
func (m *keptMachine) Read(query []byte) []byte { return m.current.Load().list.Read(query) }

// Snapshot implements machine.StateMachine.
func (m *keptMachine) Snapshot() []byte {
	v := *m.current.Load()
	if !m.cluster.plan.positionInSnapshots {
		v.position = ""
	}
	data := append(fmt.Appendf(nil, snapshotHeader, v.index, v.position), v.list.Snapshot()...)
	m.cluster.monitor.recordCapture(v.index, data)
	return data
}

// Restore implements machine.StateMachine.
func (m *keptMachine) Restore(snapshot []byte) error {
	header, items, _ := strings.Cut(string(snapshot), "\n")
	v := version{list: listMachine{strings.Fields(items)}}
	if _, err := fmt.Sscanf(header, snapshotHeader, &v.index, &v.position); err != nil {
		return err
	}
	m.commit(v)
	return nil
}

// Clone implements machine.StateMachine.
func (m *keptMachine) Clone() machine.StateMachine {
	clone := &keptMachine{cluster: m.cluster, id: m.id, random: split(m.random)}
	clone.current.Store(m.current.Load())
	return clone
}

// Position implements machine.Resumer.
func (m *keptMachine) Position() (machine.Position, error) { return m.current.Load().position, nil }

// Reset implements machine.Resumer.
func (m *keptMachine) Reset(reason machine.ResetReason) error {
	m.reset = reason
	m.commit(version{})
	return nil
}
