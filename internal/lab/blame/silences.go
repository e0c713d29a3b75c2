package blame

// This file explains a server that sends no vote requests or no heartbeats, in a program that
// implements its own timers.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

var (
	incrementsTerm = pattern(`\.\w*term\w*(?: *\+\+| *\+= *1|[^=]*=[^=].*term\w* *\+ *1)`)
	timerFunction  = pattern(`tick|elect|timer|timeout|campaign`)
)

// silentTimer explains a server that starts no election. It proposes the last evaluation of the
// conditions before an election, and the last assignments of the fields that they test.
func (x *explainer) silentTimer() {
	path := x.electionPath()
	if path == nil {
		x.noElectionEver()
		return
	}

	for _, p := range slices.DeleteFunc(slices.Clone(path), testsNothing) {
		same := func(e *event) bool { return e.statement == p.statement }
		x.add(x.latest(len(x.events), same), 0.9)
	}

	var latest *event
	for _, field := range testedFields(path) {
		set := x.lastWrite(field)
		x.follow(set, 0.95, aboutAnything)
		if set != nil && (latest == nil || set.at > latest.at) {
			latest = set
		}
	}

	last := x.latest(len(x.events), func(e *event) bool {
		return e.statement != nil && !e.onlyPrints() &&
			slices.ContainsFunc(path, func(p *event) bool { return p.function == e.function })
	})
	if last != nil && x.window(last.index, len(x.events)).final &&
		x.events[len(x.events)-1].at-last.at > maxPollInterval {
		x.remarked(last, "last line that ran in the code that starts elections")
		x.follow(last, 0.9, aboutAnything)
	}

	x.main = cmp.Or(latest, last)
	if x.main != nil {
		x.moveToSilence(x.main, "starts no further election.")
	}
}

// moveToSilence is like moveTo, but stays at x.marked if the server sent a request after e.
func (x *explainer) moveToSilence(e *event, text string) {
	at := e.at
	if slices.ContainsFunc(x.sent, func(m message) bool { return m.at > at && isRequest(m) }) {
		at = max(at, raft.Time(x.marked.At))
	}
	x.marked = x.stepAt(at, text)
	x.focus = x.marked
}

// noElectionEver explains a run in which no server has raised its term by itself.
func (x *explainer) noElectionEver() {
	w := x.window(0, len(x.events))
	if len(w.events) == 0 || slices.ContainsFunc(x.received, isFromServer) {
		return // there were elections, but the record lacks the term
	}
	if name := x.variable(Term); name != "" && x.complete && x.latest(len(x.events),
		func(e *event) bool { return !e.startup && x.changes(Term)(e) }) == nil {
		x.note("No line changes its %s after the start.", name)
	}
	targets := x.code.linesThat(incrementsTerm.MatchString)
	if all := x.obstacles(targets, w); all != nil {
		// Show the last evaluation of the condition. At the first, the timer had not expired yet.
		o := all[0]
		x.main = x.remarked(x.latest(w.events[len(w.events)-1].index+1, func(e *event) bool {
			return e.statement == o.statement && e.outcome() == o.outcome()
		}), o.remark)
		slicer{x, aboutAnything}.inputs(x.main, len(x.events), 0.9)
		for _, field := range testedFields([]*event{x.main}) {
			x.add(x.lastWrite(field), 0.95)
		}
	} else {
		x.noteUncalled(targets, timerFunction)
		x.main = x.remarked(idleLoop(w), "")
	}
	x.moveToSilence(x.main, "starts no election.")
}

// idleLoop returns the last statement of the loop that should start elections, judging by its name.
// If there is none, it returns the last statement of the window, which must not be empty.
func idleLoop(w window) *event {
	for _, e := range slices.Backward(w.events) {
		if !e.startup && timerFunction.MatchString(e.function.name) &&
			!routine.MatchString(e.text) {
			return e
		}
	}
	return w.events[len(w.events)-1]
}

// isRequest reports whether m is a request to a server.
func isRequest(m message) bool {
	raw := dialect.Parse(m.text)
	return raw != nil && raw.InReplyTo() == "" && strings.HasPrefix(raw.Dest, "n")
}

func isFromServer(m message) bool { return fromServer.Match(m.text) }

// silentLeader explains a leader that sends no further append before the index end. It proposes the
// last append or the line that made the server leader, and what held up the next append.
func (x *explainer) silentLeader(end int) {
	targets := x.code.linesThat(sendingAppend.statement.MatchString)
	if request := x.request(); request != nil && x.marked.To != 0 {
		for e, score := request.sender, 0.9; e != nil && e.at == request.at; score *= guardFactor {
			x.add(e, score)
			targets = append(targets, position{e.File, e.Number})
			e = cmp.Or(e.caller, e.starter)
		}
	} else {
		x.follow(x.latest(x.end(), x.changes(status)), 0.95, aboutLeading)
	}
	for _, e := range x.lastOfThreads(end) {
		if int64(e.at) <= x.marked.At && sleeps.MatchString(e.text) && slices.ContainsFunc(targets,
			func(p position) bool { return x.code.enclosing(p.file, p.line) == e.function }) {
			x.main = x.remarked(e, "")
			return
		}
	}
	for _, o := range x.obstacles(targets, x.window(x.end(), end)) {
		if x.stepAt(o.at, "").From == 0 { // a message's handler need not send a heartbeat
			x.showObstacle(o)
			return
		}
	}
}

var sleeps = pattern(`sleep\(|<- *time\.after\(|<-[\w.]*\.c\b`)
