package supervisor

import (
	"fmt"
	"math"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft/trace"
)

// awaitReceipt waits until the viewer's newest receipt is as described, and returns all receipts.
func (v *page) awaitReceipt(want string) []receipts.Receipt {
	v.t.Helper()
	return v.awaitReceiptFunc(want, func(r *receipts.Receipt) bool {
		return fmt.Sprintf("%s %s=%s %v", r.Op, r.Key, r.Value, r.Status) == want
	})
}

// awaitReceiptFunc is like awaitReceipt, but waits until matches accepts the newest receipt.
func (v *page) awaitReceiptFunc(want string,
	matches func(*receipts.Receipt) bool) (all []receipts.Receipt) {
	v.t.Helper()
	var log receipts.Log
	var state trace.State
	seen := 0
	v.until("the newest receipt is "+want, func() bool {
		for ; seen < len(v.events); seen++ {
			world.Apply(&state, nil, &v.events[seen])
			log.Observe(uint64(seen), &v.events[seen], &state)
		}
		if all = log.At(nil, math.MaxUint64, state.At); len(all) == 0 {
			return false
		}
		return matches(&all[len(all)-1])
	})
	return all
}
