package blame

import (
	"bytes"
	"slices"
	"sort"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// event is one execution of a statement, linked to the events that led to it.
type event struct {
	*step.Line
	*statement     // nil if the line has no source
	index      int // in timeline.events
	at         raft.Time
	boot       int
	saves      bool   // it changed the saved state
	disk       []byte // what its step saved
	startup    bool   // it ran while its process started
	sends      bool   // it sent a message
	truncated  bool   // its step ran more statements than were recorded
	// mayHaveThrown is true if an exception can explain why next followed this statement.
	mayHaveThrown bool
	// previous is the preceding statement in the same call of the function. The chain of these
	// links leaves out earlier iterations of loops, so its line numbers decrease.
	previous *event
	next     *event   // the statement of the same call that ran next
	caller   *event   // the statement that called the function
	starter  *event   // the go statement that started the function, if it has no caller
	results  []*event // the last statement of each function that this statement called
}

// message is a message that the server sent or received.
type message struct {
	at         raft.Time
	text       []byte
	sender     *event         // nil if it is unknown
	fieldLines map[string]int // see step.Trace.FieldLines
}

// timeline holds the events of one server in the order of their execution.
type timeline struct {
	events         []*event
	restart        *event // the first event of the last process; nil if there are no events
	sent, received []message
	code           *sourceCode
}

// newTimeline builds the timeline of a server from its recorded steps. Lines that ran in the lab's
// own calls, such as its polls of GetState, become events with a nil statement, so that they never
// appear in a story.
func newTimeline(steps []*engine.Execution, code *sourceCode) *timeline {
	return linkSteps(steps, code, false)
}

// linkSteps is like newTimeline, but retains the lab's own calls if withProbes is set.
func linkSteps(steps []*engine.Execution, code *sourceCode, withProbes bool) *timeline {
	type thread struct{ boot, id int }
	t := &timeline{code: code}
	latest := map[thread]*event{}
	var start *event // the first statement of the current process

	for _, s := range steps {
		trace, first := s.Result.Trace, len(t.events)
		for i := range trace.Lines {
			line := &trace.Lines[i]
			e := &event{Line: line, index: len(t.events), at: s.At, boot: s.Boot,
				saves: line.Saved, disk: s.Result.Disk, truncated: trace.Omitted > 0}
			if !line.Probe || withProbes {
				e.statement = t.code.statement(line.File, line.Number)
			}
			t.events = append(t.events, e)

			if e.statement != nil {
				key := thread{s.Boot, line.Thread}
				e.link(latest[key])
				if latest[key] == nil {
					e.starter = t.starterOf(e)
				}
				latest[key] = e

				if start == nil || start.boot != e.boot {
					start = e
				}
				// Thread 0 stands for an unknown thread.
				isInFirstThread := e.Thread == start.Thread && e.Thread != 0
				e.startup = e.at == start.at &&
					(isInFirstThread || !slices.ContainsFunc(s.Inbox, fromServer.Match))
			}
		}
		t.addMessages(s, t.events[first:])
	}

	for _, e := range t.events {
		e.mayHaveThrown = e.next != nil && e.isCondition && e.Condition == "" &&
			t.code.unwinds(e.File, e.Number, e.next.Number)
	}

	t.restart = t.earliest(0, len(t.events),
		func(e *event) bool { return e.boot == t.events[len(t.events)-1].boot })
	return t
}

// addMessages adds the messages of a step, whose lines are the given events. If the step saved the
// state in an unknown line, it also adds an event for that.
func (t *timeline) addMessages(s *engine.Execution, events []*event) {
	for _, text := range s.Inbox {
		t.received = append(t.received, message{at: s.At, text: text})
	}

	sentBy := s.Result.Trace.SentBy
	unattributed := s.Result.Disk != nil &&
		!slices.ContainsFunc(events, func(e *event) bool { return e.saves })
	for i, text := range s.Result.Messages {
		m := message{at: s.At, text: text}
		if i < len(sentBy) && sentBy[i] >= 0 && sentBy[i] < len(events) {
			m.sender = t.outsideHelpers(events[sentBy[i]])
			m.sender.sends = true
		}
		if lines := s.Result.Trace.FieldLines; i < len(lines) {
			m.fieldLines = lines[i]
		}
		t.sent = append(t.sent, m)

		if !isSave(text) {
			continue
		}
		unattributed = m.sender == nil
		if !unattributed {
			m.sender.saves = true
		}
	}

	if unattributed {
		t.events = append(t.events, &event{Line: &step.Line{}, index: len(t.events), at: s.At,
			boot: s.Boot, saves: true})
	}
}

// outsideHelpers returns the statement that had e send a message. It skips the functions that are
// so short that they can only forward what their caller has built.
func (t *timeline) outsideHelpers(e *event) *event {
	const maxHelperLines = 5
	for e.index > 0 && e.statement != nil && oneLineFunction.MatchString(e.text) {
		e = t.events[e.index-1]
	}
	for e.statement != nil && e.caller != nil && t.code.length(e.function) <= maxHelperLines &&
		guard(e) == nil && !e.isCondition && e.nextLine-e.Number <= 2 {
		e = e.caller
	}
	return e
}

// onlyPrints reports whether e is debug output, or runs on behalf of it.
func (e *event) onlyPrints() bool {
	for c := e; c != nil && !e.sends && !e.saves && len(e.Changes) == 0; c = c.caller {
		if c.isPrint && !c.sends {
			return true
		}
	}
	return false
}

var fromServer = pattern(`"src": *"n\d`)

// isSave reports whether a message is the one with which a Maelstrom program saves its state.
func isSave(text []byte) bool {
	if !bytes.Contains(text, []byte(`"disk"`)) {
		return false
	}
	raw := dialect.Parse(text)
	return raw != nil && raw.Dest == "disk"
}

func (s *statement) startsGoroutine() bool { return strings.HasPrefix(s.text, "go ") }

// starterOf returns the go statement that probably started the goroutine whose first event is e.
func (t *timeline) starterOf(e *event) *event {
	const maxDistance = 500
	for _, s := range slices.Backward(t.events[max(e.index-maxDistance, 0):e.index]) {
		if s.statement == nil || s.at != e.at || !s.startsGoroutine() {
			continue
		}
		callsByName := e.function.name != "" && s.calls(e.function)
		definesFunction := e.function.start == position{s.File, s.Number}
		if callsByName || definesFunction {
			return s
		}
	}
	return nil
}

// maxCalls bounds the depth of the call stack that link searches.
const maxCalls = 32

// link connects an event with the last event of its thread. A trace does not record calls and
// returns, so they are inferred from the functions that contain the two statements.
func (e *event) link(last *event) {
	var callee, caller *event
	for open, depth := last, 0; open != nil && depth < maxCalls; depth++ {
		if open.function == e.function {
			if callee != nil {
				open.results = append(open.results, callee)
			}
			e.follow(open)
			return
		}
		if caller == nil && open.calls(e.function) && (e.function.name != "" || open.at == e.at) {
			caller = open
			if callee != nil {
				open.results = append(open.results, callee)
			}
		}
		callee, open = open, open.caller
	}
	e.caller = caller
}

// follow makes e the successor of an event in the same call.
func (e *event) follow(before *event) {
	before.next, e.caller, e.starter, e.previous = e, before.caller, before.starter, before
	if before.statement == e.statement {
		e.results = before.results // a statement appears again if it changes something after a call
	}
	for e.previous != nil && e.previous.Number >= e.Number {
		e.previous = e.previous.previous
	}
}

// latest returns the last event before the index end that satisfies a condition, or nil.
func (t *timeline) latest(end int, matches func(*event) bool) *event {
	for _, e := range slices.Backward(t.events[:end]) {
		if matches(e) {
			return e
		}
	}
	return nil
}

// earliest returns the first event in a range of indexes that satisfies a condition, or nil.
func (t *timeline) earliest(start, end int, matches func(*event) bool) *event {
	if i := slices.IndexFunc(t.events[start:max(start, end)], matches); i >= 0 {
		return t.events[start+i]
	}
	return nil
}

// since returns the index of the first event at or after a time.
func (t *timeline) since(at raft.Time) int {
	return sort.Search(len(t.events), func(i int) bool { return t.events[i].at >= at })
}
