package machinetest_test

import (
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/machinetest"
)

func TestCounter(t *testing.T) {
	testenv.SkipIfShort(t)
	machinetest.Run(t, machinetest.Config{
		New:     func() machine.StateMachine { return &counter{} },
		Command: func(r *rand.Rand) []byte { return []byte(strconv.Itoa(r.IntN(100))) },
		Query:   func(*rand.Rand) []byte { return nil },
	})
}

// counter adds up the numbers in its commands.
type counter struct{ sum int }

func (c *counter) Name() string                { return "counter" }
func (c *counter) Read([]byte) []byte          { return c.Snapshot() }
func (c *counter) Snapshot() []byte            { return []byte(strconv.Itoa(c.sum)) }
func (c *counter) Clone() machine.StateMachine { return &counter{c.sum} }

func (c *counter) Apply(e raft.Entry) []byte {
	if e.Kind != raft.EntryCommand {
		return nil
	}
	n, err := strconv.Atoi(string(e.Data))
	if err != nil {
		return []byte("not a number")
	}
	c.sum += n
	return c.Snapshot()
}

func (c *counter) Restore(snapshot []byte) error {
	sum, err := strconv.Atoi(string(snapshot))
	if err == nil {
		c.sum = sum
	}
	return err
}
