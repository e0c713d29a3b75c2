package engine

// This file distinguishes vote requests from pre-vote requests for the programs of package jsraft.
// Their API has only sendRequestVote, and each program marks its pre-votes in its own way. So the
// distinction comes from the term and role that the server reports after each handler.

import (
	"bytes"
	"encoding/json"
	"reflect"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// candidacy tracks the elections of one process.
type candidacy struct {
	started  bool      // the process has reported its initial state
	term     raft.Term // currentTerm at the end of the current step
	active   bool      // its role at that time is candidate
	election raft.Term // the last term for which the server started an election, or 0
	// firstSentAt is when the server sent the first request of that election, or 0. ownFields are
	// the fields that the program added to that request.
	firstSentAt raft.Time
	ownFields   map[string]any
}

var stateReport = []byte(`"dest":"` + step.Service + `","body":{"type":"` + step.CourseState + `"`)

// trackCandidacy reads the state reports in the output of a step. It must run before the output is
// routed, because a handler's requests precede the report of the term that it has set.
func (e *server) trackCandidacy(output [][]byte) {
	c := &e.candidacy
	for _, line := range output {
		var m struct{ Body step.CourseBody }
		if !bytes.Contains(line, stateReport) || json.Unmarshal(line, &m) != nil ||
			m.Body.Type != step.CourseState {
			continue
		}
		term := e.Dialect.Term(m.Body.Term)
		adopted := e.hasArrival() && e.lastArrival.envelope.Term >= term && !e.handlesGrant()
		if c.started && m.Body.Candidate && term > c.term && !adopted {
			*c = candidacy{election: term}
		}
		c.started, c.term, c.active = true, term, m.Body.Candidate
	}
}

func (e *server) hasArrival() bool {
	return e.lastArrival != nil && e.lastArrival.delivery.At == e.now
}

// handlesGrant reports whether this step handles a reply that grants a vote or a pre-vote.
func (e *server) handlesGrant() bool {
	if !e.hasArrival() {
		return false
	}
	m := e.lastArrival.envelope
	return m.Answer == dialect.Yes && (m.Kind == dialect.Vote || m.Kind == dialect.PreVote)
}

// classifyVote changes the kind of the vote request m to a pre-vote, unless it belongs to the
// server's election.
//
// A program without pre-votes may also send a request outside an election, for example because it
// forgets to raise its term. Such a request has no field by which a voter could recognise a
// pre-vote, so it remains a vote request.
func (e *server) classifyVote(m *envelope) {
	c, fields := &e.candidacy, dialect.OwnVoteFields(m.sample.Raw)
	usesPreVotes := e.UsesPreVotes || e.PreVotes
	switch {
	case c.election == 0 || m.Term != c.election:
		if !usesPreVotes && len(fields) == 0 {
			return
		}
	case c.firstSentAt == 0 || c.firstSentAt == e.now:
		c.firstSentAt, c.ownFields = e.now, fields
		e.PreVotes = e.PreVotes || e.handlesGrant()
		return
	case !usesPreVotes || (c.active && reflect.DeepEqual(fields, c.ownFields)):
		return // the request is resent
	}
	// A pre-vote may carry the current term. It then looks like a vote request that is resent with
	// other fields, such as the number of the attempt.
	m.Kind, m.MayBeVote, e.PreVotes = dialect.PreVote, m.Term == c.term, true
}
