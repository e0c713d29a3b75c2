//go:build unix

package boltkv_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/example/boltkv"
	"github.com/raftarium/raftarium/server/machinetest"
)

func TestReplicasAgree(t *testing.T) {
	machinetest.Run(t, machinetest.Config{
		Open: func(dir string) (machine.StateMachine, error) {
			return boltkv.Open(filepath.Join(dir, "kv.db"))
		},
		Command: randomCommand,
		Query:   randomKey,
	})
}

func randomKey(r *rand.Rand) []byte { return fmt.Append(nil, "key", r.IntN(8)) }

func randomCommand(r *rand.Rand) []byte {
	values := []string{"", "7", "text"}
	put := boltkv.Put(randomKey(r), []byte(values[r.IntN(len(values))]))
	switch r.IntN(8) {
	case 0:
		return put[:1+r.IntN(len(put))] // usually invalid
	case 1, 2:
		return put
	}
	return boltkv.Increment(randomKey(r))
}
