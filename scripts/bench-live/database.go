//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/example/boltkv"
)

const (
	// databaseKeys is the number of keys that the callers write and read.
	databaseKeys = 10_000
	// databaseValueSize makes a command, with its header and its key, valueSize bytes long.
	databaseValueSize = valueSize - 5 - 8
	// queryTime is how long a reader waits before it reads, like a query that waits for a disk.
	queryTime = time.Millisecond

	// The case db-restart preloads 200 MB of key-value pairs, called the bulk data. Their keys are
	// outside the range that the workload writes.
	firstBulkKey  = 1 << 32
	bulkPairs     = 200_000
	bulkValueSize = 992
)

// database has the workloads of the state machine on bbolt. Each value starts with the number of
// writes to its key, so that the stored data can be checked against the acknowledged calls.
type database struct {
	machine *boltkv.Machine
	replica replica
	keys    [databaseKeys]struct {
		sync.Mutex // held while a write is in flight
		writes     uint64
	}
}

func databaseKey(i int) []byte { return binary.BigEndian.AppendUint64(nil, uint64(i)) }

// total returns the number of writes that the database contains. It also loads the counts from
// which later writes continue, so it must not be called during a round.
func (d *database) total() (sum uint64, err error) {
	for i := range d.keys {
		stored, err := d.machine.Get(databaseKey(i))
		if err != nil {
			return 0, err
		}
		if len(stored) == databaseValueSize {
			d.keys[i].writes = binary.LittleEndian.Uint64(stored)
			sum += d.keys[i].writes
		}
	}
	return sum, nil
}

// write writes key i. No other write to that key may be in flight.
func (d *database) write(ctx context.Context, i int) error {
	d.keys[i].writes++
	v := value()[:databaseValueSize]
	binary.LittleEndian.PutUint64(v, d.keys[i].writes)
	_, err := d.replica.propose(ctx, boltkv.Put(databaseKey(i), v))
	return err
}

// writeRandom writes a random key that no other caller is writing.
func (d *database) writeRandom(ctx context.Context) error {
	i := rand.IntN(databaseKeys)
	for !d.keys[i].TryLock() {
		i = rand.IntN(databaseKeys)
	}
	defer d.keys[i].Unlock()
	return d.write(ctx, i)
}

// writeProbe writes a new value to a key that total ignores. It returns a function that performs a
// slow linearizable read of that key, and checks the value.
func (d *database) writeProbe(ctx context.Context) (read func(context.Context) error, err error) {
	key, want := databaseKey(databaseKeys), value()[:databaseValueSize]
	if _, err := d.replica.propose(ctx, boltkv.Put(key, want)); err != nil {
		return nil, err
	}
	return func(ctx context.Context) error {
		if err := d.replica.barrier(ctx); err != nil {
			return err
		}
		time.Sleep(queryTime)
		return d.expect(key, want)
	}, nil
}

// expect returns an error unless the local database has the given pair.
func (d *database) expect(key, want []byte) error {
	got, err := d.machine.Get(key)
	if err == nil && !bytes.Equal(got, want) {
		return fmt.Errorf("%w: key %x does not have the value that was written", errWrongResult,
			key)
	}
	return err
}

// bulkPair returns pair i of the bulk data. It is incompressible, and the same on all replicas.
func bulkPair(i int) (key, value []byte) {
	random := rand.NewPCG(uint64(i), 0)
	value = make([]byte, 0, bulkValueSize)
	for len(value) < bulkValueSize {
		value = binary.LittleEndian.AppendUint64(value, random.Uint64())
	}
	return databaseKey(firstBulkKey + i), value
}

// addBulk puts the bulk data directly into the database of an idle replica. It bypasses the log,
// because the libraries would otherwise take their snapshots at different points of the data.
func (d *database) addBulk() error {
	position, err := d.machine.Position()
	if err != nil {
		return err
	}
	batch := make([]raft.Entry, bulkPairs/20)
	for first := 0; first < bulkPairs; first += len(batch) {
		for i := range batch {
			batch[i] = raft.Entry{Kind: raft.EntryCommand, Data: boltkv.Put(bulkPair(first + i))}
		}
		d.machine.ApplyBatch(batch, position)
	}
	return nil
}
