//go:build linux

package main

import (
	"encoding/binary"
	"fmt"
	"slices"
)

// accountCount is the number of balances in the state machine.
const accountCount = 1024

// accounts is the state machine in memory: a table of 64-bit balances, which is also its snapshot.
// A command adds one to the balance that its first two bytes select.
type accounts [8 * accountCount]byte

// deposit applies a command and returns the new balance.
func (a *accounts) deposit(command []byte) []byte {
	balance := a[8*(binary.LittleEndian.Uint16(command)%accountCount):][:8]
	binary.LittleEndian.PutUint64(balance, binary.LittleEndian.Uint64(balance)+1)
	return slices.Clone(balance)
}

// total returns the sum of the balances, which is the number of applied commands.
func (a *accounts) total() (sum uint64) {
	for balance := range slices.Chunk(a[:], 8) {
		sum += binary.LittleEndian.Uint64(balance)
	}
	return sum
}

func (a *accounts) snapshot() []byte { return slices.Clone(a[:]) }

func (a *accounts) restore(snapshot []byte) error {
	if len(snapshot) != len(a) {
		return fmt.Errorf("the snapshot has %d bytes, not %d", len(snapshot), len(a))
	}
	copy(a[:], snapshot)
	return nil
}
