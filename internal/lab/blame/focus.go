package blame

// This file finds the events and messages that belong to the story step x.focus.

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// start returns the index of the first event of x.focus.
func (x *explainer) start() int { return x.since(raft.Time(x.focus.At)) }

// end returns the index after the last event of x.focus. If the step is the arrival of a
// request, it lasts until the reply.
func (x *explainer) end() int {
	at := raft.Time(x.focus.At)
	if reply := x.reply(); reply != nil {
		at = reply.at
	}
	return x.since(at + 1)
}

// inFocus reports whether e is one of the events of x.focus.
func (x *explainer) inFocus(e *event) bool { return x.start() <= e.index && e.index < x.end() }

// during returns the last event of x.focus that satisfies a condition, or nil.
func (x *explainer) during(matches func(*event) bool) *event {
	if e := x.latest(x.end(), matches); e != nil && e.index >= x.start() {
		return e
	}
	return nil
}

// ran returns the events of x.focus that have source code, except for debug output.
func (x *explainer) ran() []*event {
	return slices.DeleteFunc(slices.Clone(x.events[x.start():x.end()]),
		func(e *event) bool { return e.statement == nil || e.onlyPrints() })
}

// reply returns the reply to the request that arrives in x.focus, or nil.
func (x *explainer) reply() *message {
	at := raft.Time(x.focus.At)
	requester := "n" + strconv.Itoa(int(x.focus.From)-1)
	id := ""
	if x.focus.From == 0 {
		return nil
	}

	if i := x.start(); i < len(x.events) && (i == 0 || x.events[i-1].boot != x.events[i].boot) {
		at = x.events[i].at // the request waited for the process to start
	}

	for _, m := range x.received {
		if m.at != at {
			continue
		}
		if raw := dialect.Parse(m.text); raw != nil && raw.Src == requester &&
			raw.InReplyTo() == "" {
			id = raw.ID()
		}
	}

	for i, m := range x.sent {
		if m.at < at || (m.at > at && id == "") {
			continue
		}

		raw := dialect.Parse(m.text)
		if raw == nil || raw.Dest != requester {
			continue
		}
		if id != "" && raw.InReplyTo() == id {
			return &x.sent[i]
		}
		// Without message IDs, the reply is the first message to the requester in the same step.
		if m.at == at && (id == "" || raw.InReplyTo() == "") {
			return &x.sent[i]
		}
	}

	return nil
}

// sender returns the statement that sent the message of x.focus, or nil. If the server sent
// several messages then, it prefers the types that contain one of the given words. Replies never
// match a word.
func (x *explainer) sender(words ...string) (found *event) {
	if reply := x.reply(); reply != nil {
		return reply.sender
	}
	if m := x.request(); m != nil && x.focus.To != 0 {
		return m.sender
	}

	preferred := false
	for _, m := range x.sent {
		if m.at != raft.Time(x.focus.At) || m.sender == nil {
			continue
		}

		raw := dialect.Parse(m.text)
		if raw == nil {
			continue
		}
		isStateReport := raw.Dest == step.Service && raw.Type() == step.CourseState
		if isStateReport || (len(words) > 0 && raw.InReplyTo() != "") {
			continue
		}

		matches := slices.ContainsFunc(words,
			func(word string) bool { return strings.Contains(strings.ToLower(raw.Type()), word) })
		if matches || !preferred {
			found, preferred = m.sender, matches
		}
	}
	return found
}

// request returns the request that x.focus sends to another server, or nil.
func (x *explainer) request() *message {
	for i, m := range x.sent {
		if m.at != raft.Time(x.focus.At) || m.sender == nil || m.sender.statement == nil {
			continue
		}
		raw := dialect.Parse(m.text)
		if raw != nil && raw.InReplyTo() == "" && x.goesToReceiver(raw) {
			return &x.sent[i]
		}
	}
	return nil
}

// goesToReceiver reports whether a message is addressed to the server x.focus.To. If x.focus.To is
// 0, a message to any server matches.
func (x *explainer) goesToReceiver(raw *dialect.Raw) bool {
	if x.focus.To == 0 && strings.HasPrefix(raw.Dest, "n") {
		return true
	}
	return raw.Dest == "n"+strconv.Itoa(int(x.focus.To)-1)
}

// followField adds the statement that sent a message to the lines to show, and returns it. If the
// record has the line that set one of the message's fields, it uses that line instead.
func (x *explainer) followField(m *message, field string) *event {
	x.follow(m.sender, 1, aboutCommitOrLog)
	x.scores[m.sender.statement] = candidate{event: m.sender, score: 1, isCause: true,
		line: m.fieldLines[field]}
	return m.sender
}

// followReply proposes the conditions that led to the reply of x.focus. The reply's own
// line is often a plain return, so it gets a low score.
func (x *explainer) followReply(score float64, about topic) {
	if e := x.sender(); e != nil && e.statement != nil {
		s := slicer{x, about}
		s.propose(e, score*plainFactor)
		s.context(e, score)
	}
}
