package sequencetest

// This file checks what a diagram implies by joining an arrow and a box: that the one has led to
// the other.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// cell lists the events of one lifeline in one row, grouped by kind of mark and sorted by ordinal.
type cell map[markRole][]int

func (c *checker) checkCauses() {
	for _, m := range c.marks {
		at := c.cells[m.place]
		if m.role == phraseMark && len(at[headMark]) > 0 && !c.followsFromArrival(m.ordinal, at) {
			c.errorf("%v stands at an arrow that did not cause it: %q", m, c.d.Describe(m.row))
		}
	}
	for _, m := range c.messages {
		a := c.drawn[m]
		if a != nil && a.Fate != "" && c.d.Rows[a.Head.Row].Note(a.To) != nil {
			c.errorf("%v has not arrived, but ends in a box", m)
		}
		if a == nil || !a.Tail.Seen {
			continue
		}
		box := c.cells[place{a.Tail.Row, a.From}][phraseMark]
		if len(box) > 0 && !slices.ContainsFunc(box, func(k int) bool { return c.ledTo(k, m) }) {
			c.errorf("%v, %q, leaves a box that did not lead to it: %q", m, a.Label,
				c.d.Describe(a.Tail.Row))
		}
	}
}

// followsFromArrival reports whether event k follows from a message that arrives in its cell.
func (c *checker) followsFromArrival(k int, at cell) bool {
	earlier := at[phraseMark][:slices.Index(at[phraseMark], k)]
	if saved, ok := c.Events[k].Body.(trace.Saved); ok {
		return slices.ContainsFunc(earlier, func(change int) bool {
			return c.writes(&saved, change)
		})
	}
	if answer, ok := c.Events[k].Body.(trace.Answered); ok { // a follower relays this response
		response := &message{kind: sequence.Response, tail: k,
			request: c.requestByID[answer.Request]}
		if slices.ContainsFunc(earlier, func(note int) bool { return c.ledTo(note, response) }) {
			return true
		}
	}
	cause := c.cause(k)
	hasSameCause := func(other int) bool { return cause != none && c.cause(other) == cause }
	if slices.Contains(earlier, cause) || slices.ContainsFunc(earlier, hasSameCause) {
		return true
	}
	return slices.ContainsFunc(at[headMark], func(head int) bool {
		return head == cause || c.counts(k, c.endedBy[head]) ||
			(cause == none && c.mayEndStep(k, c.endedBy[head], earlier))
	})
}

// mayEndStep reports whether event k, which names no cause, can be what a server decides at the end
// of the step in which it has handled a message. earlier has the events above k in its box.
func (r *Run) mayEndStep(k int, m *message, earlier []int) bool {
	n, previous := noteOf(&r.Events[k]), m.head
	if len(earlier) > 0 {
		previous = max(previous, earlier[len(earlier)-1])
	}
	if n == nil || !r.isSameStep(previous, k) {
		return false
	}
	if n.Kind == raft.NoteReadBegun {
		return m.asksForRead() || slices.ContainsFunc(earlier, r.completesMajority)
	}
	return n.Why != raft.WhyElectionTimeout && n.Kind != raft.NoteQuorumLost
}

// isSameStep reports whether two events belong to one step of a server. A busy server starts a step
// some time after its inputs have arrived, and a live server's clock advances during a step.
func (r *Run) isSameStep(first, second int) bool {
	const maxStepTime = 10 * raft.Millisecond
	return r.Events[second].At-r.Events[first].At <= maxStepTime &&
		(r.isLive() || !r.actsBetween(first, second))
}

// actsBetween reports whether the server of event first decides or sends anything from that event
// on, and at an earlier time than event second.
func (r *Run) actsBetween(first, second int) bool {
	for k := first; r.Events[k].At < r.Events[second].At; k++ {
		kind := r.Events[k].Body.Kind()
		if r.effects[k].server == r.effects[first].server &&
			(kind == trace.KindDecided || kind == trace.KindSent) {
			return true
		}
	}
	return false
}

// writes reports whether a save includes the change that event k has made.
func (r *Run) writes(saved *trace.Saved, k int) bool {
	n, after := noteOf(&r.Events[k]), &r.effects[k].after
	if n == nil || saved.Term < after.term {
		return false
	}
	switch n.Kind {
	case raft.NoteCreated, raft.NoteAppended:
		term, _ := after.log.TermAt(n.From)
		return r.includes(r.effects[k].server, saved.Last, entryID{n.From, term})
	case raft.NoteSnapshotInstalled:
		return saved.Last.Index >= n.Index
	case raft.NoteTruncated:
		return saved.Last.Index == after.last
	case raft.NoteVoteGranted:
		return !n.Pre && saved.Vote == n.Peer
	}
	return n.Kind == raft.NoteTermAdvanced || n.Kind == raft.NoteBecameCandidate
}

// counts reports whether event k is a majority's decision that a reply supports.
func (r *Run) counts(k int, reply *message) bool {
	n, s := noteOf(&r.Events[k]), &r.effects[k]
	if n == nil || reply.rpc == nil || reply.to != s.server {
		return false
	}

	switch b := reply.rpc.Body.(type) {
	case *raft.RequestVoteReply:
		if b.Pre {
			return b.Granted && n.Why == raft.WhyPreVoteWon && b.ForTerm == n.Term
		}
		return b.Granted && n.Kind == raft.NoteBecameLeader && reply.rpc.Term == n.Term
	case *raft.AppendEntriesReply:
		supportsCommit := n.Kind == raft.NoteCommitAdvanced && b.Success && b.Match >= n.Index
		// A rejection also confirms that the receiver leads.
		supportsRead := n.Kind == raft.NoteReadConfirmed && b.Round >= n.Round
		return reply.rpc.Term == s.before.term && (supportsCommit || supportsRead)
	}
	return false
}

// ledTo reports whether event k has made a server send a message, or has allowed it to.
func (r *Run) ledTo(k int, m *message) bool {
	cause, n := r.cause(m.tail), noteOf(&r.Events[k])
	switch {
	case cause != none && (cause == k || cause == r.cause(k)):
		return true
	case r.Events[k].Body.Kind() == trace.KindSaved: // the message has waited for the disk
		return (cause < k || r.Events[cause].Body.Kind() == trace.KindSaved) &&
			r.isSameStep(k, m.tail)
	case n == nil: // a server that resumes sends what is overdue
		return r.Events[k].Body.Kind() == trace.KindResumed && r.isSameStep(k, m.tail)
	case m.kind == sequence.Response:
		return r.ledToResponse(k, m)
	case m.rpc == nil:
		return false
	}

	switch b := m.rpc.Body.(type) {
	case *raft.RequestVote:
		if b.Pre {
			return n.Kind == raft.NoteBecamePreCand
		}
		return n.Kind == raft.NoteBecameCandidate && n.Term == b.ForTerm
	case *raft.InstallSnapshot:
		return n.Kind == raft.NoteSnapshotOffered && n.Peer == m.to
	case *raft.ReadIndexReply:
		return (b.Granted && n.Kind == raft.NoteReadConfirmed) || r.stepsDown(k)
	case *raft.AppendEntries:
		return r.isSameStep(k, m.tail) && ledToAppend(n, b, m.to)
	case *raft.TimeoutNow:
		return n.Peer == m.to || n.Kind == raft.NoteCommitAdvanced || r.stepsDown(k)
	}

	// Another engine may name a disk write, or nothing, as the cause of a reply.
	if cause != none && r.cause(cause) != none && r.cause(cause) == r.cause(k) {
		return true
	}
	request := r.endedBy[r.cause(k)]
	return r.endedBy[cause] == nil && request != nil && request.rpc != nil &&
		request.from == m.to && answers(m.rpc, request.rpc)
}

// answers reports whether the fields of a reply fit a request.
func answers(reply, request *raft.Message) bool {
	switch b := request.Body.(type) {
	case *raft.RequestVote:
		vote, ok := reply.Body.(*raft.RequestVoteReply)
		return ok && vote.Pre == b.Pre
	case *raft.AppendEntries:
		result, ok := reply.Body.(*raft.AppendEntriesReply)
		if !ok {
			return false
		}
		if result.Success {
			return result.Match == b.PrevIndex+raft.Index(len(b.Entries))
		}
		return result.Rejected == b.PrevIndex
	}
	return trace.ClassOf(request) == trace.ClassSnapshot
}

func (r *Run) stepsDown(k int) bool {
	return r.effects[k].before.role == raft.Leader && r.effects[k].after.role != raft.Leader
}

func ledToAppend(n *raft.Note, b *raft.AppendEntries, to raft.NodeID) bool {
	switch n.Kind {
	case raft.NoteCreated:
		return b.PrevIndex+raft.Index(len(b.Entries)) >= n.From
	case raft.NoteConfigured:
		return b.PrevIndex+raft.Index(len(b.Entries)) >= n.Index
	case raft.NoteCommitAdvanced:
		return b.Commit >= n.Index
	case raft.NoteReadBegun:
		return b.Round >= n.Round
	case raft.NoteProgress, raft.NoteTransferBegun:
		return n.Peer == to
	}
	return n.Kind == raft.NoteBecameLeader || n.Kind == raft.NoteQuiesced
}

func (r *Run) ledToResponse(k int, m *message) bool {
	n, s, answer := noteOf(&r.Events[k]), &r.effects[k], r.Events[m.tail].Body.(trace.Answered)
	switch {
	case m.request.op == "transfer" && n.Kind == raft.NoteTransferEnded:
		return true
	case answer.Outcome != raft.OutcomeOK || m.request.op == "transfer":
		changesRoleOrTerm := s.before.role != s.after.role || s.before.term != s.after.term
		// In a summary, a vote implies its term.
		grantsVote := n.Kind == raft.NoteVoteGranted && !n.Pre
		return r.isSameStep(k, m.tail) &&
			(changesRoleOrTerm || n.Kind == raft.NoteTruncated || grantsVote)
	case n.Kind == raft.NoteCommitAdvanced:
		return answer.Index == 0 || (s.before.commit < answer.Index && answer.Index <= n.Index)
	}
	return n.Kind == raft.NoteReadConfirmed && m.request.isRead()
}
