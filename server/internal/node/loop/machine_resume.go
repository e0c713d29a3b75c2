package loop

import (
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
)

// resumeMachine returns the value for host.Options.Resume. It resets a machine.Resumer whose state
// cannot be trusted.
func (n *Node) resumeMachine(im *raft.Image) (raft.Mark, error) {
	c := n.Config
	m, ok := c.Machine.(machine.Resumer)
	if !ok {
		return raft.Mark{}, c.checkNoKeptState()
	}
	if c.runsInline() {
		return raft.Mark{}, errors.New("the state machine wraps machine.KV or machine.Ledger, so " +
			"it cannot keep its state across starts; remove its methods Position and Reset")
	}

	position, err := storedPosition(m)
	if err != nil {
		return raft.Mark{}, err
	}
	n.position = &positionCheck{machine: m, node: n}

	log := c.Log.With("node", c.Raft.ID.String())
	at, reason := host.CheckPosition(position, c.Cluster, im)
	switch {
	case reason == "":
		log.Info("the state machine resumes from its stored position", "index", uint64(at.Index))
		n.position.tracker.Stored = position
		return at, nil
	case position == "":
		log.Info("resetting the state machine", "reason", string(reason))
	default:
		log.Warn("resetting the state machine", "reason", string(reason), "position",
			fmt.Sprintf("%.128s", position), "cluster", c.Cluster, "dir", c.Dir,
			"snapshot", uint64(im.Snapshot.Index),
			"last", uint64(im.Base.Index)+uint64(len(im.Entries)))
	}

	if err := resetMachine(m, reason); err != nil {
		return raft.Mark{}, fmt.Errorf("the state machine must be reset because %s, but %w; check "+
			"Config.Dir (%q), Config.Cluster (%s) and the machine's database", reason, err, c.Dir,
			c.Cluster)
	}
	return raft.Mark{}, nil
}

// checkNoKeptState returns an error if the machine was evidently meant to be a machine.Resumer. The
// server would assume that it is empty, and apply its entries a second time.
func (c *Config) checkNoKeptState() error {
	m := c.Machine
	switch innermost(m).(type) {
	case interface {
		Position() (machine.Position, error)
	}, interface {
		Reset(machine.ResetReason) error
	}:
		return fmt.Errorf("the state machine %T has or wraps a method of machine.Resumer, but "+
			"does not implement that interface; check its ApplyBatch, Position and Reset", m)
	}

	resumers := hiddenResumers(m)
	for _, hidden := range resumers {
		position, err := storedPosition(hidden)
		if err != nil {
			return fmt.Errorf("the state machine %T wraps %T, whose %w", m, hidden, err)
		}
		if position != "" {
			return fmt.Errorf("the state machine %T wraps %T, which has a stored position, but "+
				"the wrapper is not a machine.Resumer, so entries would be applied twice; forward "+
				"ApplyBatch, Position and Reset, or empty the database before every start", m,
				hidden)
		}
	}

	if len(resumers) > 0 { // not an error, because the program may have emptied the database
		c.Log.Warn("the state machine wraps a machine.Resumer, but is not one itself; unless it "+
			"starts empty, it applies entries twice: forward ApplyBatch, Position and Reset",
			"node", c.Raft.ID.String())
	}
	return nil
}

func storedPosition(m machine.Resumer) (position machine.Position, err error) {
	err = callMachine("Position", func() (err error) {
		position, err = m.Position()
		return err
	})
	return position, err
}

// resetMachine calls Reset, and checks that it has deleted the position.
func resetMachine(m machine.Resumer, reason machine.ResetReason) error {
	if err := callMachine("Reset", func() error { return m.Reset(reason) }); err != nil {
		return err
	}
	position, err := storedPosition(m)
	if err == nil && position != "" {
		return errors.New("its method Reset did not delete the stored position")
	}
	return err
}

// callMachine calls a method of the machine, and converts its error or panic into a machineError.
func callMachine(method string, call func() error) (err error) {
	defer new(machineIO).attribute(method, &err)
	return call()
}
