package machinetest

import (
	"encoding/binary"
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxSimulatedTime is far more than a cluster needs to commit the log of a run.
const maxSimulatedTime = 3600 * raft.Second

// simulate runs a cluster until it has committed enough entries or the run fails. An error is a
// fault of the simulation, not of the machine.
func (r *run) simulate() error {
	defer r.closeFrom(len(r.opened))

	cfg := sim.DefaultConfig()
	cfg.Seed, cfg.Nodes = r.seed, 3
	cfg.Clients = 4
	cfg.Think = 20 * raft.Millisecond
	cfg.Patient = 200 * raft.Millisecond
	cfg.SnapshotEvery, cfg.Raft.Trailing = uint64(r.stride+2+r.rand.IntN(20)), 2
	cfg.Nemesis = sim.Nemesis{Every: 200 * raft.Millisecond, Crash: 2, Restart: 10, Bounce: 2,
		Partition: 2, Heal: 4, Transfer: 1}
	cfg.Custom = &cluster{run: r, started: map[raft.NodeID]bool{},
		snapshots: map[raft.Index][]byte{}}

	c, err := sim.New(cfg)
	if err != nil {
		return err
	}

	// Adding a server puts configuration entries in the log.
	joinAt := 1 + raft.Index(r.rand.IntN(int(r.length/2)))
	join := trace.Command{Kind: trace.CommandChange, Change: raft.Change{Learn: []raft.NodeID{4}}}

	var events []trace.Event
	for r.failure == nil && r.last() < r.length {
		if r.last() >= joinAt && c.Servers() == cfg.Nodes {
			if err := c.Do(join); err != nil {
				return err
			}
		}

		var happened bool
		events, happened = c.Step(maxSimulatedTime, events[:0])
		if !happened {
			return fmt.Errorf("the simulated cluster stopped after entry %d; check that the "+
				"commands are not too large for a server", r.last())
		}

		for _, ev := range events {
			switch body := ev.Body.(type) {
			case trace.Loaded:
				r.total.installs++
			case trace.Violation:
				return fmt.Errorf("internal error in the simulator: %s", body.Text)
			}
		}
	}
	return nil
}

// cluster connects a run to the simulator.
type cluster struct {
	run     *run
	started map[raft.NodeID]bool
	// snapshots holds the machines' snapshots. The simulator only sees their indexes, so that a
	// seed produces the same faults and the same log even if the machine is not deterministic.
	snapshots map[raft.Index][]byte
}

var _ sim.Custom = (*cluster)(nil)

// Command implements sim.Custom.
func (c *cluster) Command() []byte { return c.run.newCommand() }

// NewMachine implements sim.Custom.
func (c *cluster) NewMachine(id raft.NodeID) machine.StateMachine {
	p := c.run.newReplica(id.String())
	if c.started[id] {
		p.history = []string{"restarted after a crash"}
		c.run.total.restarts++
	}
	c.started[id] = true
	p.compare(unexplained)
	return &member{cluster: c, replica: p}
}

// member is the state machine of a simulated server. It passes each call to a replica, and compares
// the replica with the reference.
type member struct {
	cluster *cluster
	replica *replica // nil in a clone
}

// Name implements machine.StateMachine.
func (m *member) Name() string { return "machinetest" }

// Apply implements machine.StateMachine.
func (m *member) Apply(e raft.Entry) []byte {
	r := m.cluster.run
	if r.failure == nil && e.Index > r.last() {
		r.commit(e)
	}
	if r.failure == nil {
		m.replica.advance(e.Index, unexplained)
	}
	return nil // the simulated clients would decode a result as the key-value store's
}

// Read implements machine.StateMachine.
func (m *member) Read(query []byte) []byte { return m.replica.read(query) }

// Snapshot implements machine.StateMachine.
func (m *member) Snapshot() []byte {
	m.cluster.snapshots[m.replica.index] = m.replica.snapshot()
	return binary.BigEndian.AppendUint64(nil, uint64(m.replica.index))
}

// Restore implements machine.StateMachine.
func (m *member) Restore(snapshot []byte) error {
	if m.replica != nil {
		index := raft.Index(binary.BigEndian.Uint64(snapshot))
		m.replica.restore(index, m.cluster.snapshots[index])
	}
	return nil
}

// Clone implements machine.StateMachine. A server uses a clone only for a trial restore. That is
// left to checkClone, which can distinguish a bug in Clone from one in Restore.
func (m *member) Clone() machine.StateMachine { return &member{} }
