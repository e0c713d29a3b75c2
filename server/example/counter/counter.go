package main

import (
	"encoding/json"
	"fmt"
	"maps"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// command is a request to add to the counter. Seq numbers each client's commands, starting at 1.
type command struct {
	Client   string
	Seq, Add int64
}

// receipt is the sequence number and the result of a client's latest command.
type receipt struct{ Seq, Total int64 }

type counter struct {
	Total  int64
	Latest map[string]receipt
}

func newCounter() machine.StateMachine { return &counter{Latest: map[string]receipt{}} }

func parse(data []byte) (cmd command, ok bool) {
	err := json.Unmarshal(data, &cmd)
	return cmd, err == nil && cmd.Client != "" && cmd.Seq > 0
}

func (c *counter) Apply(e raft.Entry) []byte {
	if e.Kind != raft.EntryCommand {
		return nil // one of Raft's own entries
	}

	cmd, ok := parse(e.Data)
	switch latest := c.Latest[cmd.Client]; {
	case !ok:
		return []byte(`error: expected JSON such as {"client":"alice","seq":1,"add":10}`)
	case cmd.Seq < latest.Seq:
		return []byte("error: this client has already sent a later command")
	case cmd.Seq > latest.Seq: // otherwise it is a retry
		c.Total += cmd.Add
		c.Latest[cmd.Client] = receipt{cmd.Seq, c.Total}
	}
	return fmt.Append(nil, c.Latest[cmd.Client].Total)
}

func (c *counter) Name() string                { return "counter" }
func (c *counter) Read([]byte) []byte          { return fmt.Append(nil, c.Total) }
func (c *counter) Clone() machine.StateMachine { return &counter{c.Total, maps.Clone(c.Latest)} }

func (c *counter) Snapshot() []byte {
	data, _ := json.Marshal(c) // sorts map keys, and cannot fail for these types
	return data
}

func (c *counter) Restore(snapshot []byte) error {
	var next counter // unmarshaling into c would merge the two maps
	if err := json.Unmarshal(snapshot, &next); err != nil {
		return err
	}
	*c = next
	return nil
}

// Describe is optional. It labels a command in the web UI.
func (c *counter) Describe(data []byte) string {
	if cmd, ok := parse(data); ok {
		return fmt.Sprintf("%s %+d", cmd.Client, cmd.Add)
	}
	return ""
}
