package blame

// This file explains elections and heartbeats that do not happen. The programs of package jsraft
// set their timers through known calls, and the record has their election timer. The timers of
// other programs are in deadlines.go and silences.go.

import (
	"regexp"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// call matches the statements that make a certain call.
type call struct{ *regexp.Regexp }

var (
	setsElectionTimer  = call{regexp.MustCompile(`\.setelectiontimer\(`)}
	stopsElectionTimer = call{regexp.MustCompile(`\.setelectiontimer\( *null`)}
	setsHeartbeatTimer = call{regexp.MustCompile(`\.setheartbeattimer\(`)}
)

// ran reports whether e made the call. An if statement of one line may have skipped it.
func (c call) ran(e *event) bool {
	return e.statement != nil && c.MatchString(e.text) && e.Condition != "false"
}

// inFunction returns a condition that holds for the events of a handler, named in lower case.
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
		} else {
			x.silentTimer()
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
	start, timeout := x.restart, x.latest(len(x.events), timesOut)
	switch set := x.latest(len(x.events), setsElectionTimer.ran); {
	case (set == nil || set.boot != start.boot) && x.timerStays(start.at, false):
		x.moveTo(start, "starts, and does not set its election timer.")
		x.omitted(settingTimer)
	case set == nil:
	case timeout != nil && timeout.at > set.at && x.timerStays(timeout.at, false):
		x.moveTo(timeout, "times out, and does not set its election timer again.")
		x.omitted(settingTimer)
	case stopsElectionTimer.ran(set) && x.timerStays(set.at, false):
		x.stoppedTimer(set)
	case x.timerStays(set.at, true):
		x.moveTo(set, "sets its election timer for the last time. The timer does not fire.")
		x.follow(set, 1, aboutAnything)
	}
}

// timerStays reports whether the election timer has the same deadline after every step from the
// given time on. The timer must be running if isSet is true, and otherwise stopped.
func (x *explainer) timerStays(from raft.Time, isSet bool) bool {
	steps := x.history.steps[raft.NodeID(x.marked.Server)]
	due := steps[len(steps)-1].ElectionDue
	for _, s := range steps {
		if s.At >= from && s.ElectionDue != due {
			return false
		}
	}
	return (due != 0) == isSet && x.window(x.since(from), len(x.events)).final
}

// keptTimer reports whether the step x.focus left the deadline of the election timer as it was.
func (x *explainer) keptTimer() bool {
	var before, after raft.Time
	for _, s := range x.history.steps[raft.NodeID(x.marked.Server)] {
		if int64(s.At) < x.focus.At {
			before = s.ElectionDue
		}
		if int64(s.At) <= x.focus.At {
			after = s.ElectionDue
		}
	}
	return before == after
}

// endsLeadership reports whether the variable's value before a change marked the server as leader.
func endsLeadership(c step.Change) bool {
	return strings.Contains(strings.ToLower(c.Old), "leader") ||
		(c.Old == "true" && strings.Contains(fieldOf(c.Name), "lead"))
}

// maxPollInterval is the time after which a loop that has not run is taken to have stopped.
const maxPollInterval = 5 * raft.Second

// stoppedTimer explains an election timer that was stopped for good. A leader may do that, but must
// restart the timer when it steps down.
func (x *explainer) stoppedTimer(stop *event) {
	change := x.earliest(x.since(stop.at+1), len(x.events), x.changesIf(status, endsLeadership))
	if change == nil {
		x.moveTo(stop, "stops its election timer, and never sets it again.")
		x.follow(stop, 1, aboutAnything)
		return
	}
	x.moveTo(change, "steps down. Its election timer is stopped, and it never sets it again.")
	x.add(stop, 0.8)
	x.main = x.during(func(e *event) bool {
		return e.statement != nil && e.function == change.function && e.Condition == "false" &&
			x.skippedBy(e, x.ran(), settingTimer.statement) != 0
	})
	x.follow(change, 1, aboutTerms)
}

// noHeartbeat explains a leader that is silent from x.marked until a follower starts an election.
func (x *explainer) noHeartbeat(until raft.Time) {
	from, end := x.since(raft.Time(x.marked.At)+1), x.since(until)
	if e := x.earliest(from, end, x.changesIf(status, endsLeadership)); e != nil {
		x.moveTo(e, "stops leading.")
		x.follow(e, 1, aboutTerms)
		return
	}

	// If the role is stored as a number, its meaning is unknown. Show the change, but do not claim
	// that the server stepped down.
	x.follow(x.earliest(from, end, x.changes(status)), 1, aboutTerms)
	if !x.Handlers {
		x.silentLeader(end)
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
	case set == nil || (fired != nil && fired.at > set.at) || set.boot != x.events[from-1].boot:
		x.omitted(settingHeartbeatTimer)
	default:
		x.follow(set, 1, aboutAnything)
		if set.at+raft.Time(set.FiresInMillis-1)*raft.Millisecond > until &&
			x.earliest(from, end, setsHeartbeatTimer.ran) == nil {
			x.remark(set, "does not fire before the next election")
		}
	}
}
