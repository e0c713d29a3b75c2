package sequencetest

// This file checks what a diagram leaves out.

import (
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// checkCounts checks that the folds count exactly those messages that have no arrow.
func (c *checker) checkCounts() {
	var counted sequence.Fold
	for _, row := range c.d.Rows {
		counted.Heartbeats += row.Fold.Heartbeats
		counted.Repeated += row.Fold.Repeated
		counted.Chunks += row.Fold.Chunks
		counted.Other += row.Fold.Other
		counted.Background += row.Fold.Background
		counted.PreVotes += row.Fold.PreVotes
		counted.Replies += row.Fold.Replies
		counted.Lost += row.Fold.Lost
	}

	var folded, lost, heartbeats, preVotes, replies int
	for _, m := range c.messages {
		if c.drawn[m] != nil || c.endsOf(m) == (ends{none, none}) {
			continue
		}
		if _, hasBox := c.rowOf[m.head]; hasBox && c.looksLikeTimeout(m) {
			continue
		}

		folded++
		if m.dropped != 0 && c.inRange(m.head) {
			lost++
		}
		if m.request != nil && m.request.client == sequence.You &&
			!c.mayFold(m.request) {
			c.errorf("%v is the visitor's, and is not drawn", m)
		}

		if m.rpc != nil && (trace.ClassOf(m.rpc) == trace.ClassHeartbeat ||
			trace.ClassOf(m.rpc) == trace.ClassAppendReply) {
			heartbeats++
		}
		if m.rpc != nil && (trace.ClassOf(m.rpc) == trace.ClassPreVote ||
			trace.ClassOf(m.rpc) == trace.ClassPreVoteReply) {
			preVotes++
		}
		if m.kind == sequence.Reply {
			replies++
		}
	}

	if counted.Messages() != folded || counted.Lost != lost ||
		counted.Heartbeats > heartbeats || counted.PreVotes > preVotes ||
		counted.Replies > replies {
		c.errorf("the folds count %+v, but %d messages have no arrow; %d of them are lost, "+
			"and at most %d are heartbeats, %d pre-votes and %d replies",
			counted, folded, lost, heartbeats, preVotes, replies)
	}
}

// looksLikeTimeout reports whether a response was sent before the diagram, and says no more than a
// timeout would. Nothing in the diagram's range then shows that there was a message.
func (c *checker) looksLikeTimeout(m *message) bool {
	result, ok := c.Events[m.head].Body.(trace.Returned)
	return ok && m.tail < c.from && result.Outcome == raft.OutcomeUnknown &&
		result.Why == raft.WhyNone
}

// mayFold reports whether a visitor's attempt may be folded. A summary needs only the first and the
// last attempt of a request.
func (c *checker) mayFold(q *request) bool { return c.d.IsSummary && q.isRetry && q.retries }

// checkFoldedEffects checks that every important change has a phrase, and that no folded message
// caused one.
func (c *checker) checkFoldedEffects() {
	for k := c.from; k < c.to; k++ {
		if !c.isImportant(k) || (c.d.IsSummary && c.isImplied(k)) {
			continue
		}
		if _, drawn := c.rowOf[k]; !drawn {
			c.errorf("event %d changes %v, and has no phrase: %+v", k, c.effects[k].server,
				c.Events[k].Body)
		}
		m := c.endedBy[c.cause(k)]
		if m != nil && c.drawn[m] == nil && c.inRange(m.tail) && m.request == nil {
			c.errorf("%v is folded, but caused event %d: %+v", m, k, c.Events[k].Body)
		}
	}
}

// isImplied reports whether a summary may leave out an important event: a follower's commit, a new
// server's first role, or a term that the server's next decision names, or votes in.
func (c *checker) isImplied(k int) bool {
	n, s := noteOf(&c.Events[k]), &c.effects[k]
	if n == nil {
		return false
	}
	for next := k + 1; n.Kind == raft.NoteTermAdvanced && next < c.to; next++ {
		if _, drawn := c.rowOf[next]; drawn && c.effects[next].server == s.server {
			decision := noteOf(&c.Events[next])
			return decision != nil && decision.Term == n.Term && c.isSameStep(k, next)
		}
	}
	return (n.Kind == raft.NoteBecameLearner && n.Why == raft.WhyStarted) ||
		(n.Kind == raft.NoteCommitAdvanced && s.before.role != raft.Leader)
}

// isImportant reports whether an event is a fault, or changes one of Figure 2's variables other
// than for the entries of background clients.
func (r *Run) isImportant(k int) bool {
	s, note := &r.effects[k], noteOf(&r.Events[k])
	if note == nil {
		kind := r.Events[k].Body.Kind()
		return kind == trace.KindCrashed || kind == trace.KindPaused || kind == trace.KindResumed
	}
	switch note.Kind {
	case raft.NoteTruncated, raft.NoteSnapshotInstalled:
		return true
	case raft.NoteCreated, raft.NoteAppended, raft.NoteCommitAdvanced:
		return s.foreground
	}
	return s.before.role != s.after.role || s.before.term != s.after.term ||
		s.before.vote != s.after.vote
}
