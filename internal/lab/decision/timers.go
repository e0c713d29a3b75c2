package decision

// This file explains elections and heartbeats that do not happen. Timers can be followed only in
// the programs of package jsraft, which set them through known calls.

import (
	"regexp"

	"github.com/raftarium/raftarium/raft"
)

// call matches the statements that make a certain call.
type call struct{ *regexp.Regexp }

var (
	setsElectionTimer   = call{regexp.MustCompile(`this\.setelectiontimer\(`)}
	stopsElectionTimer  = call{regexp.MustCompile(`this\.setelectiontimer\( *null`)}
	setsHeartbeatTimer  = call{regexp.MustCompile(`this\.setheartbeattimer\(`)}
	stopsHeartbeatTimer = call{regexp.MustCompile(`this\.setheartbeattimer\( *null`)}
)

// ran reports whether e made the call. An if statement of one line may have skipped it.
func (c call) ran(e *event) bool {
	return e.statement != nil && c.MatchString(e.text) && e.Condition != "false"
}

// inFunction returns a condition that holds for the events of a function, named in lower case.
func inFunction(name string) func(*event) bool {
	return func(e *event) bool { return e.statement != nil && e.function.name == name }
}

// noElection explains a server that asks for no votes from the time of x.marked on.
func (x *explainer) noElection() {
	from := x.start()
	if !x.Handlers {
		if e := x.earliest(from, len(x.events), x.changesIf(Term, rises)); e != nil &&
			len(x.received) == 0 {
			x.moveTo(e, "enters a new term.")
			x.omitted(askingForVotes)
		}
		return
	}
	timesOut := inFunction("onelectiontimeout")
	if e := x.earliest(from, len(x.events), timesOut); e != nil {
		x.moveTo(e, "times out, but does not ask for votes.")
		x.omitted(askingForVotes)
		return
	}
	if !x.complete || len(x.events) == 0 {
		return
	}
	start, timeout := x.lastRestart(), x.latest(len(x.events), timesOut)
	switch set := x.latest(len(x.events), setsElectionTimer.ran); {
	case set == nil || set.boot != start.boot:
		x.moveTo(start, "starts, and does not set its election timer.")
		x.omitted(startingTimer)
	case timeout != nil && timeout.at > set.at:
		x.moveTo(timeout, "times out, and does not set its election timer again.")
		x.omitted(restartingTimer)
	case stopsElectionTimer.ran(set):
		x.stoppedTimer(set)
	default:
		x.moveTo(set, "sets its election timer for the last time. The timer does not fire.")
		x.follow(set, 1, aboutAnything)
	}
}

// stoppedTimer explains an election timer that was stopped for good. A leader may do that, but must
// restart the timer when it steps down.
func (x *explainer) stoppedTimer(stop *event) {
	change := x.earliest(x.since(stop.at+1), len(x.events), x.changes(status))
	if change == nil {
		x.moveTo(stop, "stops its election timer, and never sets it again.")
		x.follow(stop, 1, aboutAnything)
		return
	}
	x.moveTo(change, "steps down. Its election timer is stopped, and it never sets it again.")
	x.add(stop, 0.8)
	ran := x.ran()
	for _, e := range ran {
		if e.function != change.function || e.Condition != "false" ||
			!aboutRole.MatchString(e.text) {
			continue
		}
		if line := x.skippedBy(e, ran, timerCall); line != 0 {
			x.follow(change, 0.9, aboutTerms)
			x.blameSkip(e, line, restartingTimer)
			return
		}
	}
	x.follow(change, 1, aboutTerms)
}

// noHeartbeat explains a leader that is silent from x.marked until a follower starts an election.
func (x *explainer) noHeartbeat(until raft.Time) {
	from, end := x.since(raft.Time(x.marked.At)+1), x.since(until)
	if e := x.earliest(from, end, x.changes(status)); e != nil {
		x.moveTo(e, "stops leading.")
		x.follow(e, 1, aboutTerms)
		return
	}
	if !x.Handlers {
		return
	}
	fires := inFunction("onheartbeattimeout")
	if e := x.earliest(from, end, fires); e != nil {
		x.moveTo(e, "handles its heartbeat timer, but no heartbeat reaches the follower.")
		x.omitted(sendingAppend)
		return
	}
	set, fired := x.latest(from, setsHeartbeatTimer.ran), x.latest(from, fires)
	switch {
	case set == nil || fired != nil && fired.at > set.at || set.boot != x.events[from-1].boot:
		x.omitted(settingHeartbeatTimer)
	case stopsHeartbeatTimer.ran(set):
		x.follow(set, 1, aboutAnything)
	default:
		x.follow(set, 1, aboutAnything)
		x.remark(set, "does not fire before the next election")
	}
}
