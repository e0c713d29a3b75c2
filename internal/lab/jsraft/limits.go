package jsraft

import "github.com/raftarium/raftarium/raft"

// The limits of one call of a handler. All limits are counts, so they hold on every machine.
const (
	// maxFuel limits the loop iterations and function calls. It is low enough that an ordinary
	// endless loop reaches it before QuickJS's step limit, which cannot tell which loop is endless.
	maxFuel    = 50_000
	maxSends   = 500
	maxPrints  = 1000
	maxPrinted = 250_000 // the characters in the strings that are printed
	// maxTraceLines is a part of step.MaxLines, because a step may call several handlers.
	maxTraceLines = 1000
)

// The limits of values.
const (
	maxMessageBytes = 256 << 10
	maxSavedBytes   = 512 << 10
	maxIndex        = 100_000
	maxTerm         = 1_000_000_000
	// minTimer is the shortest duration of a timer. As in browsers, a shorter one is extended.
	minTimer = raft.Millisecond
	maxTimer = 1_000_000 * raft.Second
	// maxPending is the number of most recent requests whose replies a server still receives.
	maxPending = 8192
)

// A server may send maxMessageRate messages in each rateWindow. That is just below the engine's
// limit, whose verdict has no line. The short window ends an exponential flood early.
const (
	maxMessageRate = 990
	rateWindow     = 100 * raft.Millisecond
)

// budget is a token bucket. It limits what a server uses over many handlers.
type budget struct {
	burst, perSecond int64
	used             int64
	at               raft.Time
}

// The budgets with which a process starts.
var (
	fuelBudget  = budget{burst: 2_000_000, perSecond: 200_000}
	bytesBudget = budget{burst: 16 << 20, perSecond: 1 << 20}
	printBudget = budget{burst: 20_000, perSecond: 2_000}
)

// spend takes an amount from the budget, and reports whether there was enough.
func (b *budget) spend(now raft.Time, amount int) bool {
	elapsed := int64(min(now-b.at, 100*raft.Second))
	b.used = max(b.used-elapsed*b.perSecond/int64(raft.Second), 0) + int64(amount)
	b.at = now
	return b.used <= b.burst
}
