package sequence

// This file places the notes of an excerpt's author among the recorded steps.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// insertNote adds an author's note. It goes before the messages that its server has sent at the
// same time, so that they leave its box. It shares the box of a message that has just arrived,
// unless that message is before sectionStart, which is an index into x.steps.
func (x *excerpt) insertNote(s step, sectionStart int) {
	at := len(x.steps)
	for i := at - 1; i >= 0 && s.at-x.steps[i].at <= maxReactionTime; i-- {
		other := &x.steps[i]
		isSimultaneous := isSameMoment(other.at, s.at)
		if (!isSimultaneous && i < sectionStart) || other.kind == stepEpisode {
			break
		}
		if !other.isOn(s.lifeline) {
			continue
		}

		if other.kind == stepStatus { // the author's note stands for one that is left out
			s.emphasis = max(s.emphasis, other.emphasis)
			continue
		}
		if other.kind == stepSend && isSimultaneous {
			at, other.message.trigger = i, s.details
			continue
		}

		canJoinArrival := other.kind == stepEnd &&
			(isSimultaneous || !x.hasNoteAfterSending(other.message))
		if other.kind == stepNote || canJoinArrival {
			s.origin, s.message = reaction, other.message
		}
		break
	}

	x.steps = slices.Insert(x.steps, at, s)
}

// hasNoteAfterSending reports whether the sender of m has a later note. The arrival of m may be
// drawn above that note, so a newer note in its box would be out of order.
func (x *excerpt) hasNoteAfterSending(m *message) bool {
	return slices.ContainsFunc(x.steps, func(s step) bool {
		return s.kind == stepNote && s.lifeline == m.from && s.at > m.sentAt+sameMoment
	})
}

// isOn reports whether a step happens on a lifeline. The loss of a message happens on none.
func (s *step) isOn(id raft.NodeID) bool {
	switch s.kind {
	case stepSend:
		return s.message.from == id
	case stepEnd:
		return s.message.to == id && s.message.lost == 0
	}
	return (s.kind == stepNote || s.kind == stepStatus) && s.lifeline == id
}
