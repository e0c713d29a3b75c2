package decision

// This file finds the statements of a jsraft program that removed too many or too few entries from
// its log. The failure that follows from them is often in another, correct method.

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

var (
	// cutsLog matches a statement that is meant to remove entries.
	cutsLog = call{regexp.MustCompile(`log\w*\.(?:length *-?=[^=]|splice\(|pop\()|` +
		`log\w* *=[^=].*\.(?:slice|filter)\(`)}
	loopHead = regexp.MustCompile(`^(?:for|while)\b`)
	compacts = regexp.MustCompile(`snap|compact`)
)

// leaderRemoval returns the first statement of the server's last process that shortened its log in
// a step throughout which it was the leader, or nil. A step that takes a snapshot does not count.
func (x *explainer) leaderRemoval() *event {
	restart := x.lastRestart()
	if restart == nil {
		return nil
	}
	shortens := x.changesIf(Log, func(c step.Change) bool { return c.Length && falls(c) })
	excuses := func(e *event) bool {
		return x.changes(status)(e) || x.changes(Term)(e) || x.changes(snapshot)(e) ||
			e.statement != nil && compacts.MatchString(e.function.name)
	}
	leads := false
	for _, e := range x.events[restart.index:] {
		if x.changes(status)(e) {
			leads = x.changeOf(e, status).New == `"leader"`
		}
		if leads && shortens(e) && x.earliest(x.since(e.at), x.since(e.at+1), excuses) == nil {
			return e
		}
	}
	return nil
}

// blameLeaderRemoval makes a leader's removal of its own entries the decision, and the only cause.
// It returns the statement, or nil if there is none.
func (x *explainer) blameLeaderRemoval() *event {
	e := x.leaderRemoval()
	if e != nil {
		x.blameOnly(e, "")
		x.decide(e, "removes entries from its log while it is the leader. "+
			"A leader only appends to its log.")
	}
	return e
}

// blameShortCut makes a truncation that left a conflicting entry in the log the decision, and the
// only cause. It returns the statement, or nil if there is none.
func (x *explainer) blameShortCut() *event {
	log := x.Variables[Log]
	first := x.earliest(0, len(x.events), x.changes(Log))
	if first == nil || x.changeOf(first, Log).New != "0" || x.tracks(snapshot) ||
		x.earliest(first.index+1, x.since(first.at+1), x.changes(Log)) != nil {
		return nil // the log's first element may not be entry 1
	}
	var v values
	next := 0
	for _, m := range x.received {
		start, end := x.since(m.at), x.since(m.at+1)
		if start < next || m.at > raft.Time(x.shown.At) {
			continue
		}
		for ; next < start; next++ {
			v.apply(x.events[next])
		}
		request := decodePayload(m.text)
		index := firstConflict(&v, log, request)
		if index == 0 {
			continue
		}
		term := v.byName[termName(log, index)].New
		for ; next < end; next++ {
			v.apply(x.events[next])
		}
		cut := x.earliest(start, end, cutsLog.ran)
		if cut == nil || v.byName[termName(log, index)].New != term {
			continue
		}
		// In a loop over the entries, a correct truncation may have run only for a later entry.
		if n := x.iterationOf(cut); n == 0 || n == index-request.PrevLogIndex {
			x.blameOnly(cut, fmt.Sprintf("does not remove entry %d", index))
			x.decide(cut, "keeps its entry %d, which conflicts with the leader's.", index)
			return cut
		}
	}
	return nil
}

// iterationOf returns in which iteration of the innermost loop around it e ran, from 1. It returns
// 0 if e is not in a loop.
func (x *explainer) iterationOf(e *event) (n int64) {
	first, indent := e, e.indent // first becomes the first statement of the loop's body
	for ; first.previous != nil; first = first.previous {
		head := first.previous
		if head.indent < indent && loopHead.MatchString(head.text) {
			for _, o := range x.events[x.since(e.at) : e.index+1] {
				// A statement appears again if it changes something after a call.
				if o.statement == first.statement &&
					(o.next == nil || o.next.statement != o.statement) {
					n++
				}
			}
			return n
		}
		indent = min(indent, head.indent)
	}
	return 0
}

// termName returns the name of the variable that holds the term of an entry.
func termName(log string, index int64) string { return fmt.Sprintf("%s[%d].term", log, index-1) }

// firstConflict returns the first index at which a request has an entry of another term than the
// log. It returns 0 if there is none, or if the log does not match the request's previous entry.
func firstConflict(v *values, log string, r *payload) int64 {
	if r.Term < 1 || number(v.byName[termName(log, r.PrevLogIndex)].New) != r.PrevLogTerm {
		return 0
	}
	for i, text := range r.Entries {
		var entry struct{ Term int64 }
		index := r.PrevLogIndex + int64(i) + 1
		own, exists := v.byName[termName(log, index)]
		if json.Unmarshal(text, &entry) == nil && exists && number(own.New) != entry.Term {
			return index
		}
	}
	return 0
}

// blameOnly replaces all proposals by an event with a remark.
func (x *explainer) blameOnly(e *event, remark string) {
	clear(x.scores)
	clear(x.followed)
	x.remarked(e, remark)
}

// readsEntry matches an expression that reads an entry of the log, or its term.
var readsEntry = regexp.MustCompile(`(?:term_?(?:at|of|for)\w*|(?:last|log|entry|get)\w*term)\(|` +
	`(?:log|entr)\w*(?:\[|\.at\()`)

// checksEntryTerm reports whether a condition is about the term of an entry, rather than that of a
// message.
func checksEntryTerm(c *event) bool {
	return c.isCondition && aboutTerms.MatchString(c.text) &&
		slices.ContainsFunc(append(definitions(c), c),
			func(e *event) bool { return readsEntry.MatchString(e.text) })
}
