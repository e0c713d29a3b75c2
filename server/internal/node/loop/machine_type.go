package loop

import (
	"bytes"

	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
)

// Clients, backups and the web UI select an encoding by the name of a state machine. A program may
// name its own machine kv or ledger too, so the server checks what the machine is, and reports a
// name that they cannot mistake for a built-in machine.

// customPrefix is prepended to the name of a custom machine that has a built-in machine's name.
const customPrefix = "custom-"

// MachineType describes how a state machine relates to the built-in ones.
type MachineType struct {
	// Name is the name in the status and in events. It is kv only for machine.KV and its wrappers.
	// A custom machine named ledger keeps that name, because its log is served as a ledger.
	Name string
	// BackupName is the name in backups. It is kv or ledger only if that built-in machine can load
	// this machine's snapshots.
	BackupName string
	// Ledger is true for machine.Ledger and its wrappers, whatever their names.
	Ledger bool
	// Wraps is kv or ledger if BackupName is another name, but the machine may stand in for that
	// built-in one: it has that name, or it wraps that machine and writes the same snapshots.
	Wraps string
}

// MachineTypeOf classifies a state machine. It calls Snapshot once if an empty machine has a
// built-in name or wraps a built-in machine. That also recognizes wrappers with a built-in name
// that hold their machine indirectly.
func MachineTypeOf(m machine.StateMachine) MachineType {
	name := m.Name()
	t := MachineType{Name: name, BackupName: name, Ledger: wraps[machine.Ledger](m)}
	switch {
	case name != "kv" && name != "ledger":
		if t.Ledger && hasBuiltInSnapshot(m, "ledger") {
			t.Wraps = "ledger"
		} else if wraps[machine.KV](m) && hasBuiltInSnapshot(m, "kv") {
			t.Wraps = "kv"
		}
	case hasBuiltInSnapshot(m, name):
		t.Ledger = name == "ledger"
	case name == "kv" && !wraps[machine.KV](m):
		t.Name = customPrefix + name
		t.BackupName = customPrefix + name
		t.Wraps = name
	default:
		t.BackupName, t.Wraps = customPrefix+name, name
	}
	return t
}

// runsInline reports whether the node loop calls the machine itself. That is so for the built-in
// machines and their wrappers, whose sessions, TTLs and watches the loop manages.
func (c *Config) runsInline() bool {
	return c.MachineType.Ledger || c.MachineType.Name == "kv" || wraps[machine.KV](c.Machine)
}

// hasBuiltInSnapshot reports whether the named built-in machine can load m's snapshot.
func hasBuiltInSnapshot(m machine.StateMachine, name string) (ok bool) {
	if _, keeps := m.(machine.Resumer); keeps {
		return false // its state may be large, and has not been checked yet
	}
	defer func() { _ = recover() }() // a failure is reported when the server takes a real snapshot
	builtIn, err := machine.New(name)
	if err != nil {
		return false
	}
	if write, release := host.TakeStream(m); write != nil {
		if release != nil {
			defer release()
		}
		var b bytes.Buffer
		return write(&b) == nil && builtIn.Restore(b.Bytes()) == nil
	}
	return builtIn.Restore(m.Snapshot()) == nil
}

// classifyMachine sets c.MachineType, and warns about settings that do not apply to the machine.
func (c *Config) classifyMachine() {
	if c.MachineType.Name == "" {
		c.MachineType = MachineTypeOf(c.Machine)
	}
	log := c.Log.With("node", c.Raft.ID.String())
	if _, builtIn := innermost(c.Machine).(*machine.Ledger); !builtIn &&
		c.MachineType.Name == "ledger" {
		log.Warn("the custom state machine is named ledger, so its log is treated as its data: " +
			"no periodic snapshot compacts it. Unless the machine wraps machine.Ledger, give " +
			"it another name")
	}
	if !c.MachineType.Ledger && (c.RetainBytes != 0 || c.RetainAge != 0) {
		// Retention replaces entries with a snapshot of machine.Ledger, which would lose the state.
		c.RetainBytes, c.RetainAge = 0, 0
		log.Warn("RetainBytes and RetainAge do not apply to the registered state machine, "+
			"because it is not a machine.Ledger", "machine", c.MachineType.Name)
	}
}
