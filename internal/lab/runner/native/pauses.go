package native

import "github.com/raftarium/raftarium/internal/lab/step"

// pauseRequest holds the fields of a request with which the Python shim pauses threads.
type pauseRequest struct {
	ListPoints bool         `json:"listPoints,omitempty"`
	Pause      []step.Pause `json:"pause,omitempty"`
	Resume     []int        `json:"resume,omitempty"` // applied after Pause
}

// pauseReply holds the fields of a reply that are copied to step.Result.
type pauseReply struct {
	Paused  []int        `json:"paused"`
	Reached []step.Point `json:"reached"`
}

var _ step.Pausable = (*steppedProcess)(nil)

func (s *steppedProcess) Pause(p step.Pause) { s.pauses.Pause = append(s.pauses.Pause, p) }

func (s *steppedProcess) Resume(id int) { s.pauses.Resume = append(s.pauses.Resume, id) }

// takePauses returns the fields for the next request.
func (s *steppedProcess) takePauses() pauseRequest {
	r := s.pauses
	r.ListPoints, s.pauses = s.boot.ListPoints, pauseRequest{}
	return r
}
