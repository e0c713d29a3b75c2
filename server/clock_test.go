package server_test

import (
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// The servers of all tests share one process. When the machine is overloaded, or another test makes
// the garbage collector stop the world, all servers of a cluster stall together. By the wall clock
// their election timers would expire, and a test would see an election that no server caused.
const (
	sampleEvery = 5 * time.Millisecond
	maxStall    = 20 * time.Millisecond
)

// processClock runs like the wall clock while this process gets to run, but counts any stall as
// maxStall at most. Readers take no lock, because that would hide races between them.
type processClock struct{ last atomic.Pointer[clockSample] }

// clockSample is the clock's reading at a moment of wall time.
type clockSample struct{ wall, shown time.Time }

// at returns the reading at a later moment.
func (s *clockSample) at(wall time.Time) time.Time {
	return s.shown.Add(min(wall.Sub(s.wall), maxStall))
}

func newProcessClock() *processClock {
	c, now := &processClock{}, time.Now()
	c.last.Store(&clockSample{now, now})
	return c
}

// now is a server.Config.Clock.
func (c *processClock) now() raft.Time {
	last := c.last.Load()
	return raft.Time(last.at(time.Now()).UnixMicro())
}

// sample records that the process runs.
func (c *processClock) sample() {
	now := time.Now()
	c.last.Store(&clockSample{now, c.last.Load().at(now)})
}

// run samples until the process exits.
func (c *processClock) run() {
	for {
		time.Sleep(sampleEvery)
		runtime.Gosched() // a goroutine that a timer wakes skips the run queue, but servers wait in it
		c.sample()
	}
}

// serverClock is the clock of the servers in tests. Benchmarks use the wall clock.
var serverClock = sync.OnceValue(func() *processClock {
	c := newProcessClock()
	go c.run()
	return c
})

func TestTheProcessClockSkipsOnlyStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newProcessClock()
		for _, step := range []struct{ pause, want time.Duration }{
			{sampleEvery, sampleEvery}, {maxStall, maxStall}, {time.Second, maxStall}} {
			before := c.now()
			time.Sleep(step.pause)
			unsampled := c.now()
			c.sample()
			got := time.Duration(c.now()-before) * time.Microsecond
			if got != step.want || unsampled != c.now() {
				t.Errorf("in %v the clock advanced by %v, want %v; it read %d, then %d", step.pause,
					got, step.want, unsampled, c.now())
			}
		}
	})
}
