package native

import (
	"io"
	"os"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

const (
	// pollInterval is the simulated time between two steps of a real-time process.
	pollInterval = 2 * raft.Millisecond
	// maxLag is how far simulated time may fall behind the wall clock and still catch up by running
	// faster.
	maxLag = 10 * time.Millisecond
	// suspendAfter is how long a process may go without a step before it is suspended.
	suspendAfter = 200 * time.Millisecond
	// maxQueued is the number of input batches that are buffered for a process that does not read
	// its input.
	maxQueued = 1 << 13
)

// realProcess is a Maelstrom program that uses the real clock.
//
// The lab measures liveness in simulated time, so simulated time must not pass faster than the
// program's time. Each step therefore waits until the wall clock reaches the step's time. If the
// simulation lags by more than maxLag, it does not try to catch up. To the program this looks like
// a short network stall.
type realProcess struct {
	program *program
	dir     string // its private working directory, if it has one
	// interrupt is closed when step.Boot.Context is done.
	interrupt <-chan struct{}

	child    *child // nil before the first step
	output   output
	input    chan []byte
	answered chan struct{} // closed when the process sends its first message
	ended    chan struct{} // closed when all of its output has been read
	workers  sync.WaitGroup

	initSent    bool      // the first input has been sent
	origin      time.Time // the real time that corresponds to simulated time 0
	windowStart raft.Time // start of the current one-second window for the output limit

	mu        sync.Mutex
	idleSince time.Time // the end of the last step; zero during a step
	suspended bool
	tooLarge  bool
}

func (r *realProcess) Step(now raft.Time, messages [][]byte) step.Result {
	if r.child == nil {
		if err := r.start(); err != nil {
			return step.Result{Wake: step.Never,
				Failure: &step.Failure{Kind: step.Exited, Text: err.Error()}}
		}
	}
	r.setIdle(time.Time{})
	failure := r.send(messages)
	r.waitUntil(now)
	r.setIdle(time.Now())
	if failure == nil {
		failure = r.failure()
	}
	result := r.output.take()
	result.Wake = now + pollInterval
	if failure != nil {
		r.child.kill()
		result.Failure = truncateFailure(failure)
	}
	if now-r.windowStart >= raft.Second {
		r.windowStart = now
		r.output.resetSize()
	}
	return result
}

func (r *realProcess) start() error {
	c, err := r.program.processes.start(r.program.command.inDir(r.dir))
	if err != nil {
		return err
	}
	r.child, r.output.limit = c, r.program.limits.output
	r.input = make(chan []byte, maxQueued)
	r.answered, r.ended = make(chan struct{}), make(chan struct{})
	r.workers.Go(r.read)
	r.workers.Go(r.write)
	r.workers.Go(r.watch)
	return nil
}

// send queues messages for the process. After the first batch it waits for a response, so that the
// program's startup time does not count as simulated time.
func (r *realProcess) send(messages [][]byte) *step.Failure {
	if len(messages) == 0 {
		return nil
	}
	select {
	case r.input <- joinLines(messages):
	default:
		return &step.Failure{Kind: step.Deadlock, Text: "has stopped reading its standard input"}
	}
	if !r.initSent {
		r.initSent = true
		select {
		case <-r.answered:
		case <-r.ended:
		case <-time.After(r.program.limits.start):
		}
		r.origin = time.Time{}
	}
	return nil
}

func (r *realProcess) waitUntil(now raft.Time) {
	elapsed := time.Duration(now) * time.Microsecond
	if r.origin.IsZero() {
		r.origin = time.Now().Add(-elapsed)
	}
	wait := time.Until(r.origin.Add(elapsed))
	if wait < -maxLag {
		r.origin = r.origin.Add(-wait - maxLag)
	}
	if wait > 0 {
		select {
		case <-time.After(wait):
		case <-r.ended:
		}
	}
}

func (r *realProcess) failure() *step.Failure {
	select {
	case <-r.ended:
	default:
		return nil
	}
	l := r.program.limits
	l.memory = l.runtimeMemory()
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.program.processes.isClosed():
		return &step.Failure{Kind: step.Exited, Text: errClosed.Error()}
	case r.output.overflowed():
		return l.exceeded(step.Output)
	case r.tooLarge:
		return l.exceeded(step.Memory)
	}
	return exitFailure(r.child.wait(), r.output.tail(), l)
}

// read collects the process's output until the process exits.
func (r *realProcess) read() {
	defer close(r.ended)
	answer := sync.OnceFunc(func() { close(r.answered) })
	var streams sync.WaitGroup
	for s, pipe := range map[stream]io.Reader{stdout: r.child.stdout, stderr: r.child.stderr} {
		streams.Go(func() {
			copyStream(pipe, func(data []byte) bool {
				if !r.output.write(s, data) {
					r.child.kill()
					return false
				}
				if r.output.hasMessages() {
					answer()
				}
				return true
			})
		})
	}
	streams.Wait()
	r.child.status()
	r.output.flush()
}

// copyStream passes the data that it reads to write, until EOF or until write returns false.
func copyStream(from io.Reader, write func([]byte) bool) {
	buffer := make([]byte, 32<<10)
	for {
		n, err := from.Read(buffer)
		if (n > 0 && !write(buffer[:n])) || err != nil {
			return
		}
	}
}

func (r *realProcess) write() {
	for {
		select {
		case lines := <-r.input:
			// a write error means that the process has exited, which read detects
			_, _ = r.child.stdin.Write(lines)
		case <-r.ended:
			return
		}
	}
}

// watch enforces the memory limit, and suspends the process while it is not being stepped.
// Otherwise a paused server, or a server in a paused simulation, would keep starting elections.
func (r *realProcess) watch() {
	ticker := time.NewTicker(sampleInterval)
	defer ticker.Stop()
	for {
		select {
		case <-r.ended:
			return
		case <-r.interrupt:
			r.child.kill()
			return
		case <-ticker.C:
		}
		if r.suspendIfIdle() {
			continue
		}
		if use, _ := r.child.usage(); use.memory > r.program.limits.runtimeMemory() {
			r.mu.Lock()
			r.tooLarge = true
			r.mu.Unlock()
			r.child.kill()
		}
	}
}

// suspendIfIdle suspends a process that has not been stepped for suspendAfter, and reports whether
// the process is now suspended.
func (r *realProcess) suspendIfIdle() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.suspended && !r.idleSince.IsZero() && time.Since(r.idleSince) > suspendAfter {
		r.suspended = true
		r.child.withGroup((*group).suspend)
	}
	return r.suspended
}

func (r *realProcess) setIdle(since time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.idleSince = since
	if r.suspended {
		r.suspended = false
		r.child.withGroup((*group).resume)
	}
}

func (r *realProcess) Close() {
	if r.child != nil {
		r.child.close()
		r.workers.Wait()
	}
	if r.dir != "" {
		_ = os.RemoveAll(r.dir)
	}
}
