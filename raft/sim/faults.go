package sim

import (
	"fmt"
	"strconv"

	"github.com/raftarium/raftarium/raft"
)

// This file implements the address parameter "faultsUntil", with which a recording of
// "raftarium sim --faults" can be run again.

// RandomFaults returns the Nemesis of "raftarium sim --faults", which ends at the given time.
// Unlike any other Nemesis, it is part of a Config's URI.
func RandomFaults(until raft.Time) Nemesis { return AllFaults(300*raft.Millisecond, until) }

// setFaultsUntil applies the parameter, whose value is in microseconds.
func (c *Config) setFaultsUntil(value string) error {
	const bits = 53 // so that adding a duration cannot overflow
	until, err := strconv.ParseUint(value, 10, bits)
	if err != nil {
		return fmt.Errorf("sim: faultsUntil=%q is no whole number from 0 to %d", clip(value),
			uint64(1<<bits-1))
	}
	c.Nemesis = RandomFaults(raft.Time(until))
	return nil
}
