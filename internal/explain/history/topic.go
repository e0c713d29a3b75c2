package history

// The field Kind does not identify every event. It is empty in the events of release 0.10, and the
// kinds Detail and Other cover many things. Stored events cannot be changed, so this file derives
// the topic of those from their icons. No other code may draw conclusions from an icon.

import "github.com/raftarium/raftarium/internal/explain/eventicon"

// topic is a coarse classification of an Event.
type topic uint8

const (
	otherTopic topic = iota
	// election: the event shows which server led a term.
	election
	// campaign: a server requests votes, or becomes a follower again. That recurs for as long as
	// elections fail.
	campaign
	doubt    // a server may have lost data
	pause    // a process was paused
	linkCut  // a link was cut on purpose
	linkHeal // such a link was healed
	// disturbance: any other fault or change that can cause an outage.
	disturbance
)

func (e *Event) topic() topic {
	switch e.Kind {
	case Elected, Follows:
		return election
	case Paused:
		return pause
	}

	switch e.Icon {
	case eventicon.Leader:
		return election
	case eventicon.PreVote, eventicon.Vote, eventicon.Follower:
		return campaign
	case eventicon.Doubt:
		return doubt
	case eventicon.Pause:
		return pause
	case eventicon.Cut:
		return linkCut
	case eventicon.Heal:
		return linkHeal
	case eventicon.Kill, eventicon.Down, eventicon.Config, eventicon.Transfer, eventicon.Violation:
		return disturbance
	}
	return otherTopic
}

func (e *Event) isElection() bool { return e.topic() == election }

// isPolledSymptom reports whether the event says that a polled server does not respond, to the
// observer or to the leader, or that it lists an alarm.
func (e *Event) isPolledSymptom() bool {
	isBad := e.Icon == eventicon.Down || e.Icon == eventicon.Follower
	return e.Polled && e.Kind == Other && isBad
}

// isFault reports whether the event is a fault or a change that can cause an outage.
func (e *Event) isFault() bool {
	switch e.topic() {
	case doubt, pause, linkCut, disturbance:
		return true
	}
	return e.Kind == Restarted || e.condition() != 0
}
