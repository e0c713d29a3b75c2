package native

import (
	"time"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// minProgress is the CPU time that a process must use to count as running. Even a blocked process
// uses a little CPU time for its runtime's timers.
const minProgress = 100 * time.Millisecond

// watch kills the process if it exceeds a limit or is interrupted, which unblocks a Step that is
// waiting for the reply.
//
// Neither time limit uses the wall clock, so that a heavily loaded or suspended machine does not
// cause false failures. A busy loop is detected by its CPU time, and an unresponsive process by
// counting the watchdog's own ticks.
func (s *steppedProcess) watch() {
	l := s.watchLimits()
	ticker := time.NewTicker(sampleInterval)
	defer ticker.Stop()

	var turn uint64
	var start time.Duration   // CPU time at the step's first sample
	var mark time.Duration    // CPU time when the process last made progress
	var silence time.Duration // time since the process last made progress
	for {
		select {
		case <-s.done:
			return
		case <-s.boot.RunContext().Done():
			s.child.kill()
			return
		case <-ticker.C:
		}

		previous := turn
		turn = s.turns.Load()
		// s.turns is odd during a step. If s.turns is even and unchanged, no step has run since the
		// previous tick, so skip this sample.
		if turn == previous && turn%2 == 0 {
			continue
		}
		use, alive := s.child.usage()
		if !alive {
			return
		}

		if turn != previous {
			start = use.cpu
		}
		silence += sampleInterval
		if turn != previous || use.cpu-mark >= minProgress {
			mark, silence = use.cpu, 0
		}

		busy, silent := l.busy, l.silent
		if turn == 1 && s.shim == nil { // the command may start a JVM or a compiler
			busy, silent = l.start, l.start
		}
		switch {
		case use.memory > l.memory:
			s.abort(s.reportedLimits().exceeded(step.Memory))
		case use.cpu-start > busy:
			s.abort(s.reportedLimits().exceeded(step.BusyLoop))
		case silence > silent && s.shim != nil:
			s.abort(&step.Failure{Kind: unsupportedKind, Text: "a blocking system call"})
		case silence > silent:
			s.abort(violation("did not reply to a step within %v: write one line with the field "+
				"wake for each request, and flush standard output", silent))
		default:
			continue
		}
		return
	}
}

// reportedLimits returns the limits that failure messages quote.
func (s *steppedProcess) reportedLimits() limits {
	l := s.program.limits
	if s.shim == nil {
		l.memory = l.runtimeMemory()
	}
	return l
}

// watchLimits returns the limits at which the process is killed.
func (s *steppedProcess) watchLimits() limits {
	l := s.reportedLimits()
	switch {
	case s.shim == nil:
	case s.program.command.language == python:
		// Raise the limits so that the shim's own watchdog, which reports the source line, fires
		// first. The lab's watchdog is the fallback for when C code holds Python's global
		// interpreter lock.
		l.busy, l.memory = 2*l.busy+time.Second, 3*l.memory
	default:
		l.memory += 128 << 20 // headroom for Node.js itself and for uncollected garbage
	}
	return l
}

func (s *steppedProcess) abort(f *step.Failure) {
	s.aborted.Store(f)
	if s.shim != nil && s.program.command.language == nodeJS {
		s.child.withGroup((*group).interrupt)
		s.child.status()
	}
	s.child.kill()
}
