package serversearch

// This file checks what the clients of one group have seen.

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
)

// entry is a write that was applied.
type entry struct {
	index raft.Index
	value string
}

type history struct {
	operations []*operation
	watched    []entry
	gaps       []client.CompactedError // what the watch reported that it could not deliver
}

// checkApplied checks that the entries are in order, and that each is a distinct write that was not
// refused. It returns the index of each value.
func (h *history) checkApplied(entries []entry) (map[string]raft.Index, error) {
	writes, indexes := map[string]*operation{}, map[string]raft.Index{}
	for _, o := range h.operations {
		if o.isWrite() {
			writes[o.value] = o
		}
	}
	for i, e := range entries {
		switch o := writes[e.value]; {
		case i > 0 && e.index <= entries[i-1].index:
			return nil, fmt.Errorf("index %d follows index %d", e.index, entries[i-1].index)
		case o == nil:
			return nil, fmt.Errorf("index %d has %q, which no client wrote", e.index, e.value)
		case indexes[e.value] != 0:
			return nil, fmt.Errorf("applied twice, at %d and %d: %v", indexes[e.value], e.index, o)
		case o.outcome == refused || o.outcome == conditionFailed:
			return nil, fmt.Errorf("a refused write was applied at index %d: %v", e.index, o)
		case e.index <= o.floor:
			return nil, fmt.Errorf("applied at index %d, although index %d was acknowledged "+
				"before it was sent: %v", e.index, o.floor, o)
		}
		indexes[e.value] = e.index
	}
	return indexes, nil
}

// checkWatch checks that the watch has delivered every acknowledged write, or reported a gap.
func (h *history) checkWatch() error {
	indexes, err := h.checkApplied(h.watched)
	if err != nil {
		return fmt.Errorf("in the watch: %w", err)
	}
	for _, o := range h.operations {
		// A retried write reports the index of the retry, so it may have been applied earlier.
		inGap := slices.ContainsFunc(h.gaps, func(gap client.CompactedError) bool {
			return gap.From <= o.index && gap.First > o.floor
		})
		if o.isWrite() && o.outcome == done && indexes[o.value] == 0 && !inGap {
			return fmt.Errorf("the watch missed: %v", o)
		}
	}
	return nil
}

// checkLog checks that the history of a ledger or of the custom machine is linearizable. The final
// entries determine the order of the writes.
func (h *history) checkLog(final []entry) error {
	values := map[raft.Index]string{}
	for _, e := range final {
		values[e.index] = e.value
	}
	for _, o := range h.operations {
		value := cmp.Or(o.value, o.result)
		switch {
		case o.outcome != done:
		case value != "" && value != values[o.index]:
			return fmt.Errorf("an acknowledged entry was lost, and its index has %q: %v",
				values[o.index], o)
		case value == "" && values[o.index] != "" && o.index <= h.visibleBefore(o.start):
			return fmt.Errorf("a read missed a committed entry: %v", o)
		case o.isWrite() && o.index <= h.visibleBefore(o.start):
			return fmt.Errorf("a write precedes an entry that was committed before it: %v", o)
		}
	}
	_, err := h.checkApplied(final)
	return err
}

// visibleBefore returns the highest index that a client had written or read before a time.
func (h *history) visibleBefore(t time.Duration) (index raft.Index) {
	for _, o := range h.operations {
		if o.outcome == done && o.end < t && cmp.Or(o.value, o.result) != "" {
			index = max(index, o.index)
		}
	}
	return index
}

// checkKeys checks that the history of each key is linearizable.
func (h *history) checkKeys() error {
	byKey := map[string][]porcupine.Operation{}
	for _, o := range h.operations {
		if o.outcome == refused || (o.outcome == unknown && !o.isWrite()) {
			continue
		}
		end := int64(o.end)
		if o.outcome == unknown {
			end = math.MaxInt64 // it may take effect at any later time, or after all reads
		}
		byKey[o.key] = append(byKey[o.key],
			porcupine.Operation{Input: o, Call: int64(o.start), Return: end})
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		if !porcupine.CheckOperations(register, byKey[key]) {
			return fmt.Errorf("the history of the key %s is not linearizable: %q", key,
				slices.DeleteFunc(slices.Clone(h.operations), func(o *operation) bool {
					return o.key != key
				}))
		}
	}
	return nil
}

// register is the specification of one key. Its state is the value, or "" if there is none.
var register = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, _ any) (bool, any) {
		switch o := input.(*operation); {
		case !o.isWrite():
			return state == o.result, state
		case o.expect == "" || state == o.expect:
			return o.outcome != conditionFailed, o.value
		default:
			return o.outcome == unknown ||
				(o.outcome == conditionFailed && state == o.result), state
		}
	},
}
