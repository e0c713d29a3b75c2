package viz

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/panel"
)

// storyTime is the minimum time for which a text about a partition is shown during playback, unless
// it becomes false. Without it, an event on the other side could replace the text at once.
const storyTime = 4 * raft.Second

// story is the text of the first screen that is shown.
type story struct {
	status.Answer
	since  raft.Time // by the viewer's clock
	action raft.Time // when the visitor last acted before it, in the time of the run
}

// update returns the story to show, given that of the current moment. A new action of the visitor
// is described at once.
func (s *story) update(next status.Answer, in *panel.Input, wall raft.Time) status.Answer {
	a := in.Assessment
	incident := a.Occurrences.Of(assessment.Incident)
	if incident == nil || incident.Incident != assessment.NetworkChange {
		*s = story{}
		return next
	}
	action := incident.At
	if n := len(a.Requests); n > 0 {
		action = max(action, a.Requests[n-1].At)
	}
	playing := in.Clock.Playing && !in.Clock.Frozen
	if playing && action == s.action && wall-s.since < storyTime && s.FactsHold(a) {
		return s.Answer
	}
	if next.Text() != s.Text() || action != s.action {
		*s = story{next, wall, action}
	}
	return next
}
