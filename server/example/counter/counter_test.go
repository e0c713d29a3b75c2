package main

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/raftarium/raftarium/server/machinetest"
)

func TestReplicasAgree(t *testing.T) {
	machinetest.Run(t, machinetest.Config{
		New: newCounter,
		Command: func(r *rand.Rand) []byte { // includes retries, late and invalid commands
			return fmt.Appendf(nil, `{"client":"c%d","seq":%d,"add":%d}`,
				r.IntN(40), r.IntN(6), r.IntN(100))
		},
		Query: func(*rand.Rand) []byte { return nil },
	})
}
