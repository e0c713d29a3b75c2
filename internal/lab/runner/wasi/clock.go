package wasi

import (
	"math/rand/v2"
	"time"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

const (
	// epoch is the earliest date that a program sees: 2026-01-01, in Unix nanoseconds.
	epoch = 1767225600 * int64(time.Second)
	// minSleep is the minimum sleep time. Go rounds short sleeps up in the same way on Linux, and a
	// program that sleeps for microseconds would otherwise need too many steps.
	minSleep = raft.Millisecond
	// maxSleep is the threshold at and above which a timeout is treated as infinite.
	maxSleep = 100 * time.Hour
	// A program that reads the clock more than spinReads times in one step is assumed to be
	// busy-waiting in an uninstrumented loop. Each further read then advances the clock by
	// spinNanos.
	spinReads = 200_000
	spinNanos = 10_000
)

// clock is the virtual clock of one process. Like a real clock it never returns the same value
// twice, and its low digits are random. The wall-clock date differs between processes, because
// programs seed their random numbers with the time in seconds or nanoseconds.
type clock struct {
	now   raft.Time // time of the current step
	nanos int64     // the latest reading, in nanoseconds since the start of the run
	date  int64     // Unix time of the start of the run, in nanoseconds
	reads int       // number of reads in the current step
	noise *rand.PCG
}

func newClock(random rand.Source) clock {
	return clock{date: epoch + int64(random.Uint64()%uint64(24*time.Hour)),
		noise: rand.NewPCG(random.Uint64(), random.Uint64())}
}

// advance sets the clock for a new step, and returns the time elapsed since the previous step.
func (c *clock) advance(now raft.Time) raft.Time {
	elapsed := now - c.now
	c.now, c.reads = now, 0
	c.nanos = max(c.nanos, int64(now)*1000+int64(c.noise.Uint64()%1000))
	return elapsed
}

// read returns the wall clock or the monotonic clock, in nanoseconds.
func (c *clock) read(monotonic bool) int64 {
	c.nanos += 1 + int64(c.noise.Uint64()%64)
	c.reads++
	if c.reads > spinReads {
		c.nanos += spinNanos
	}
	if monotonic {
		return c.nanos + int64(time.Second) // the Go runtime rejects a clock that starts at 0
	}
	return c.nanos + c.date
}

// after returns the simulated time at which a timeout that starts now expires.
func (c *clock) after(timeoutNanos uint64) raft.Time {
	if timeoutNanos >= uint64(maxSleep) {
		return step.Never
	}
	return max(raft.Time((c.nanos+int64(timeoutNanos)+999)/1000), c.now+minSleep)
}
