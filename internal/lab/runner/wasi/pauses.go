package wasi

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// resumeRequest is the byte on requestFD that tells the guest to call nextResumed. It must match
// the constant in guest/pauses.go.
const resumeRequest = 1

// pauses is the host-side state of the paused goroutines of a process.
type pauses struct {
	list      bool         // report every point that is reached
	flag      uint64       // address of the guest's pointsWatched, or 0 before watchPoints
	requested []step.Pause // pauses that have not begun
	active    []int        // IDs of the pauses that have begun
	resumed   []int        // IDs of ended pauses that the guest has not fetched
}

var _ step.Pausable = (*process)(nil)

func (p *process) Pause(pause step.Pause) { p.pauses.requested = append(p.pauses.requested, pause) }

func (p *process) Resume(id int) {
	s := &p.pauses
	s.requested = slices.DeleteFunc(s.requested, func(r step.Pause) bool { return r.ID == id })
	if k := slices.Index(s.active, id); k >= 0 {
		s.active, s.resumed = slices.Delete(s.active, k, k+1), append(s.resumed, id)
	}
}

// updatePointsFlag tells the guest whether it must call reachPoint.
func (p *process) updatePointsFlag() {
	s, watched := &p.pauses, 0
	if s.list || len(s.requested) > 0 {
		watched = 1
	}
	if s.flag != 0 {
		p.memory.setUint32(s.flag, watched)
	}
}

// watchPoints is the host function watchPoints(flag). It registers the address of pointsWatched.
func (p *process) watchPoints(args []uint64) uint64 {
	p.pauses.flag = uint64(uint32(args[0]))
	p.updatePointsFlag()
	return 0
}

// reachPoint is the host function reachPoint(point). It returns the ID of the pause that the
// calling goroutine must begin, or 0.
func (p *process) reachPoint(args []uint64) uint64 {
	s, index := &p.pauses, int(uint32(args[0]))
	if index >= len(p.program.points) {
		return 0
	}
	point := p.program.points[index]
	if s.list && len(p.result.Reached) < step.MaxReached {
		p.result.Reached = append(p.result.Reached, point)
	}
	for k := range s.requested {
		if r := &s.requested[k]; r.Point == point && r.Skip > 0 {
			r.Skip--
		} else if id := r.ID; r.Point == point {
			s.requested, s.active = slices.Delete(s.requested, k, k+1), append(s.active, id)
			p.result.Paused = append(p.result.Paused, id)
			return uint64(id)
		}
	}
	return 0
}

// nextResumed is the host function nextResumed(). It returns the ID of an ended pause, or 0.
func (p *process) nextResumed([]uint64) uint64 {
	s := &p.pauses
	if len(s.resumed) == 0 {
		return 0
	}
	id := s.resumed[0]
	s.resumed = s.resumed[1:]
	p.harness.active = p.isCourse() // the harness does not call GetState during a pause
	return uint64(id)
}
