package engine

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// PauseRequest asks for one thread of a server to be paused when it reaches a point.
type PauseRequest struct {
	Point step.Point
	Skip  int       // how many times threads pass the point first
	Limit raft.Time // the pause ends after this time, unless ResumeThreads ends it earlier
}

// ThreadPause is a requested pause and its outcome.
type ThreadPause struct {
	PauseRequest
	Server raft.NodeID
	// Began is 0 until a thread is paused. Resumed is 0 until that thread continues, and stays 0 if
	// the server crashes first.
	Began, Resumed raft.Time
	// Arrival describes the message that the server was handling when the pause began, if there was
	// one. Write is the value of the client's write that it was handling instead, or 0.
	Arrival verdict.Step
	Write   int64
	// OldTerm and NewTerm are the server's terms at Began and at Resumed, as far as it showed them.
	OldTerm, NewTerm raft.Term

	id       int
	deadline raft.Time // when the thread must continue
}

const (
	// resumeCheck is the interval at which a server with a paused thread checks whether the pause
	// has ended. It is needed because ResumeThreads cannot make the simulator step a server.
	resumeCheck = raft.Millisecond
	// maxSavePause limits a pause before a save. Such a thread usually holds the server's lock, and
	// some programs exit if a lock is held for long.
	maxSavePause = 100 * raft.Millisecond
)

// PauseThread requests a pause, and reports whether the server can have one. A server cannot be
// paused before it has handled init, because programs may assume that nothing else happens then.
func (s *Session) PauseThread(id raft.NodeID, r PauseRequest) bool {
	if id == 0 || int(id) >= len(s.servers) || s.servers[id] == nil {
		return false
	}
	e := s.servers[id]
	process, ok := e.process.(step.Pausable)
	if !ok || !e.running {
		return false
	}
	if r.Point.Save {
		r.Limit = min(r.Limit, maxSavePause)
	}
	e.lastPauseID++
	e.pauses = append(e.pauses, &ThreadPause{PauseRequest: r, Server: id, id: e.lastPauseID})
	process.Pause(step.Pause{ID: e.lastPauseID, Point: r.Point, Skip: r.Skip})
	return true
}

// ResumeThreads cancels all pauses that have not begun, and ends the others within resumeCheck. It
// reports whether there were any.
func (s *Session) ResumeThreads() (found bool) {
	for _, e := range s.servers {
		if e == nil {
			continue
		}
		e.pauses = slices.DeleteFunc(e.pauses, func(p *ThreadPause) bool {
			found = found || p.Began == 0 || p.deadline != 0
			p.deadline = 0
			if p.Began == 0 {
				e.process.(step.Pausable).Resume(p.id)
			}
			return p.Began == 0
		})
	}
	return found
}

// HasPausedThread reports whether a thread of a server is paused now.
func (s *Session) HasPausedThread(id raft.NodeID) bool { return s.servers[id].hasPausedThread() }

func (e *server) hasPausedThread() bool {
	return slices.ContainsFunc(e.pauses, func(p *ThreadPause) bool { return p.Began != 0 })
}

func (e *server) isPausedInSave() bool {
	return slices.ContainsFunc(e.pauses, func(p *ThreadPause) bool {
		return p.Began != 0 && p.Point.Save
	})
}

// excusedByPause reports whether a failure may only mean that other threads wait for a paused one
// in a loop. They then exceed a limit, although the program is correct.
func (e *server) excusedByPause(f *step.Failure) bool {
	return e.hasPausedThread() && slices.Contains([]step.FailureKind{step.BusyLoop, step.Memory,
		step.Output, step.Protocol}, f.Kind)
}

// notePauses records the pauses that began in a step of the process.
func (e *server) notePauses(result *step.Result) {
	if e.Reached != nil && len(result.Reached) > 0 {
		e.Reached(e.trigger(result), result.Reached)
	}
	for _, p := range e.pauses {
		if p.Began != 0 || !slices.Contains(result.Paused, p.id) {
			continue
		}
		p.Began, p.deadline, p.OldTerm = e.now, e.now+p.Limit, e.inferred.term
		if a := e.lastArrival; a != nil && a.delivery.At == e.now {
			p.Arrival, p.OldTerm = e.Judge.Arrival(a.delivery), max(p.OldTerm, a.envelope.Term)
		} else if e.cause != 0 {
			p.Write = e.writeOf(e.cause)
		}
		e.Pauses = append(e.Pauses, p)
		e.reads = nil // a pause can outlast a lease, so a correct lease-based read may be stale
		e.Judge.ThreadPaused(e.id)
		e.setPauseFault(p, true)
	}
}

// writeOf returns the value of the client's write that is the input ref of this server, or 0.
func (e *server) writeOf(ref raft.Ref) int64 {
	for value, r := range e.clients.byValue {
		if r.server == e && r.ref == ref {
			return value
		}
	}
	return 0
}

// resumeThreads continues the threads whose pauses have ended. They run in a step of their own, so
// that requestOf does not pair their replies with a request that has just arrived.
func (e *server) resumeThreads() {
	before := len(e.pauses)
	e.pauses = slices.DeleteFunc(e.pauses, func(p *ThreadPause) bool {
		if p.Began == 0 || e.now < p.deadline {
			return false
		}
		p.Resumed, p.NewTerm = e.now, e.inferred.term
		e.process.(step.Pausable).Resume(p.id)
		e.Judge.ThreadResumed(e.id)
		e.setPauseFault(p, false)
		return true
	})
	if len(e.pauses) < before {
		e.run()
	}
}

// dropPauses forgets the pauses of a process that has crashed.
func (e *server) dropPauses() {
	for _, p := range e.pauses {
		if p.Began != 0 {
			e.Judge.ThreadResumed(e.id)
			e.setPauseFault(p, false)
		}
	}
	e.pauses = nil
}

// setPauseFault makes a pause count as a fault, so that no progress is required during it. The
// fault includes the step in which the thread continues, because a call of Start that returns in
// that step may have accepted its write under an earlier leader.
func (e *server) setPauseFault(p *ThreadPause, on bool) {
	e.tracker.set(fault{server: e.id, pause: p.id}, on)
	e.Judge.Faulty(len(e.tracker.faults) > 0, e.now+1)
}
