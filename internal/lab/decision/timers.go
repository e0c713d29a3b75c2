package decision

// This file explains elections and heartbeats that do not happen. The programs of package jsraft
// set their timers through known calls. In others, an election that did start shows the timer.

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// call matches the statements that make a certain call.
type call struct{ *regexp.Regexp }

var (
	setsElectionTimer  = call{regexp.MustCompile(`this\.setelectiontimer\(`)}
	stopsElectionTimer = call{regexp.MustCompile(`this\.setelectiontimer\( *null`)}
	setsHeartbeatTimer = call{regexp.MustCompile(`this\.setheartbeattimer\(`)}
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
	case set == nil || set.boot != start.boot:
		x.moveTo(start, "starts, and does not set its election timer.")
		x.omitted(settingTimer)
	case timeout != nil && timeout.at > set.at:
		x.moveTo(timeout, "times out, and does not set its election timer again.")
		x.omitted(settingTimer)
	case stopsElectionTimer.ran(set):
		x.stoppedTimer(set)
	default:
		x.moveTo(set, "sets its election timer for the last time. The timer does not fire.")
		x.follow(set, 1, aboutAnything)
	}
}

// electionPath returns the calls and conditions that led to an election of any server, from the
// inside out. An election is a rise of the term that no message caused.
func (x *explainer) electionPath() (path []*event) {
	for _, id := range slices.Sorted(maps.Keys(x.history.steps)) {
		o := *x
		o.timeline, o.marked.Server = newTimeline(x.history.steps[id], x.code), uint32(id)
		for e := o.earliest(0, len(o.events), func(e *event) bool {
			return o.changesIf(Term, rises)(e) && !e.startup && o.stepAt(e.at, "").From == 0
		}); e != nil; e = cmp.Or(e.caller, e.starter) {
			if path != nil && e.at != path[0].at {
				break // this statement only started the loop
			}
			for c := e; c != nil; c = c.previous {
				if c.isCondition && c.at == e.at || c == e || strings.Contains(c.text, "<-") {
					path = append(path, c)
				}
			}
		}
		if path != nil {
			break
		}
	}
	return path
}

// silentTimer adds to the lines to show the last line that the server ran in the code that starts
// elections, and the last assignments of the fields that this code tests.
func (x *explainer) silentTimer() {
	path := x.electionPath()
	var latest *event
	for _, p := range slices.DeleteFunc(slices.Clone(path), testsNothing) {
		same := func(e *event) bool { return e.statement == p.statement }
		x.add(x.latest(len(x.events), same), 0.9)
	}
	for _, field := range testedFields(path) {
		set := x.lastWrite(field)
		if x.follow(set, 0.95, aboutAnything); set != nil && (latest == nil || set.at > latest.at) {
			latest = set
		}
	}
	last := x.latest(len(x.events), func(e *event) bool {
		return e.statement != nil && !e.onlyPrints() &&
			slices.ContainsFunc(path, func(p *event) bool { return p.function == e.function })
	})
	if last != nil && x.complete && x.events[len(x.events)-1].at-last.at > maxPollInterval {
		x.remarked(last, "last line that ran in the code that starts elections")
		x.follow(last, 0.9, aboutAnything)
	}
	if latest = cmp.Or(latest, last); latest != nil {
		x.moveTo(latest, "starts no further election.")
		x.main = latest
	}
}

func testsNothing(e *event) bool {
	return !e.isCondition && !strings.Contains(e.text, "<-") || routine.MatchString(e.text)
}

// testedFields returns the fields that the conditions and channel operations of a path use.
func testedFields(path []*event) (fields []string) {
	for _, p := range slices.DeleteFunc(slices.Clone(path), testsNothing) {
		for _, e := range slices.Concat([]*event{p}, definitions(p), p.results) {
			fields = append(fields, e.fields()...)
		}
	}
	return fields
}

// maxPollInterval is the time after which a loop that has not run is taken to have stopped.
const maxPollInterval = 5 * raft.Second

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
	x.main = x.during(func(e *event) bool {
		return e.statement != nil && e.function == change.function && e.Condition == "false" &&
			x.skippedBy(e, x.ran(), settingTimer.statement) != 0
	})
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
	default:
		x.follow(set, 1, aboutAnything)
		x.remark(set, "does not fire before the next election")
	}
}
