package sequence

// This file links decisions and messages where the events name no cause, or only one of several:
// the replies that make up a quorum, and the decision that sends a message.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// acknowledgement is the highest index and read round that a follower has acknowledged in a term.
type acknowledgement struct {
	term  raft.Term
	match raft.Index
	round uint64
}

// trackReply remembers a reply that has arrived, if it may count towards a quorum.
func (r *Recorder) trackReply(m *message) {
	s, l := r.server(m.to), r.link(m.from, m.to)
	switch b := m.payload.Body.(type) {
	case *raft.RequestVoteReply:
		if b.Granted {
			s.replies = append(s.replies, m)
		}
	case *raft.AppendEntriesReply:
		if l.acknowledged.term < m.payload.Term {
			l.acknowledged = acknowledgement{term: m.payload.Term}
		}
		if old := l.acknowledged; b.Success && old.term == m.payload.Term &&
			(b.Match > old.match || b.Round > old.round) {
			l.acknowledged.match = max(old.match, b.Match)
			l.acknowledged.round = max(old.round, b.Round)
			s.replies = append(s.replies, m)
		}
	}
	// A quorum is among the newest replies, so this bound only limits the cost of the search.
	const maxRepliesPerServer = 16
	s.replies = s.replies[max(len(s.replies)-maxRepliesPerServer*len(r.state.Nodes), 0):]
}

// quorum returns the first reply of each voter that supports the decision.
func (d *decision) quorum() (replies []*message) {
	config := facts.ConfigFor(d.state, d.before)
	for _, m := range d.server(d.before.ID).replies {
		if d.cause != nil && m.head > d.cause.head {
			break // a live server has received it, but has not handled it yet
		}
		if d.isSupportedBy(m.payload) && config.Voter(m.from) &&
			!slices.ContainsFunc(replies, m.hasSameLink) {
			replies = append(replies, m)
		}
	}
	return replies
}

func (d *decision) isSupportedBy(reply *raft.Message) bool {
	switch b := reply.Body.(type) {
	case *raft.RequestVoteReply:
		supportsElection := d.Kind == raft.NoteBecameLeader && !b.Pre && reply.Term == d.Term
		supportsCampaign := d.Kind == raft.NoteBecameCandidate && b.Pre && b.ForTerm == d.Term
		return supportsElection || supportsCampaign
	case *raft.AppendEntriesReply:
		supportsCommit := d.Kind == raft.NoteCommitAdvanced && b.Match >= d.Index
		supportsRead := d.Kind == raft.NoteReadConfirmed && d.Round > 0 && b.Round >= d.Round
		return reply.Term == d.before.Term && (supportsCommit || supportsRead)
	}
	return false
}

// trackEffect remembers the message that has caused a save, or a decision that has no note.
func (r *Recorder) trackEffect(ev *trace.Event) {
	if cause := r.arrivals[ev.Cause]; cause != nil {
		r.causes[ev.ID] = cause
	}
}

// trackTrigger remembers a note that may send messages later.
func (r *Recorder) trackTrigger(d *details) {
	switch s := r.server(d.lifeline); d.decision {
	case raft.NoteSnapshotOffered:
		r.link(d.lifeline, d.peer).snapshotOffer = d
	case raft.NoteBecamePreCand, raft.NoteBecameCandidate:
		s.campaign, s.replies = d, nil
	case raft.NoteCommitAdvanced:
		s.commit = d
	case raft.NoteReadConfirmed:
		s.confirmedRead = d
	}
}

// findTrigger sets the note or the message that has made a server send m in the event ev.
func (r *Recorder) findTrigger(ev *trace.Event, m *message) {
	s := r.server(m.from)
	if cause := r.arrivals[ev.Cause]; cause != nil && cause.to == m.from {
		m.cause = cause
	}

	switch {
	case m.kind == Response:
		// The event names the client's call as its cause, however long the request has waited.
		m.cause = nil
		if m.answer.Outcome != raft.OutcomeOK {
			break
		}
		if m.request.isRead() && s.confirmedRead != nil && !r.isSimulated() {
			m.trigger = s.confirmedRead
		} else if !m.request.isRead() && s.commit != nil && s.commit.hasEntry(m.answer.Index) {
			m.trigger = s.commit
		}
	case m.payload == nil:
	case is[*raft.ReadIndexReply](m.payload):
		m.cause = nil // it is sent when the read is confirmed, and not when the request arrives
	case m.asksForVote():
		l, isPreVote := r.link(m.from, m.to), trace.ClassOf(m.payload) == trace.ClassPreVote
		// A timer sends the retries.
		if l.campaign != s.campaign &&
			isPreVote == (s.campaign.decision == raft.NoteBecamePreCand) {
			m.trigger, l.campaign = s.campaign, s.campaign
		}
	case is[*raft.InstallSnapshot](m.payload):
		l := r.link(m.from, m.to)
		m.trigger, l.snapshotOffer = l.snapshotOffer, nil
	case m.cause == nil && (!r.isOurCore() || r.causes[ev.Cause] != nil):
		// Our core names the request of a reply, unless that reply is unsolicited.
		m.cause = m.answers
	}
}

func (n *note) hasEntry(index raft.Index) bool {
	return n.from <= index && index <= n.upTo
}

// followsFrom reports whether a note explains a message that its server has sent at the same moment
// without naming a cause. A busy server does unrelated things in one step.
func (m *message) followsFrom(s *step) bool {
	if s.decision == 0 { // such as the note of an author
		return !s.isFsync
	} else if m.payload == nil {
		return m.answer != nil && s.explainsResponse(m)
	}

	switch b := m.payload.Body.(type) {
	case *raft.RequestVote, *raft.InstallSnapshot: // these have triggers
		return false
	case *raft.AppendEntries:
		switch s.decision {
		case raft.NoteCreated:
			last := b.PrevIndex + raft.Index(len(b.Entries))
			return len(s.entries) > 0 && last >= s.entries[0].Index
		case raft.NoteProgress, raft.NoteTransferBegun:
			return s.peer == m.to && !b.Heartbeat()
		case raft.NoteCommitAdvanced:
			return b.Heartbeat() && b.Commit >= s.upTo
		case raft.NoteBecameLeader, raft.NoteQuiesced:
			return true
		case raft.NoteReadBegun:
			return b.Round >= s.round
		}
		return false
	case *raft.ReadIndexReply:
		return s.decision == raft.NoteReadConfirmed
	case *raft.TimeoutNow:
		return s.peer == m.to || s.decision == raft.NoteBecameLearner
	}
	return false
}

// explainsResponse reports whether a decision can end a client's request in the way that m reports.
func (n *note) explainsResponse(m *message) bool {
	isOK, isTransfer := m.answer.Outcome == raft.OutcomeOK, m.request.op == "transfer"
	switch n.decision {
	case raft.NoteCommitAdvanced:
		return isOK && !isTransfer && (m.answer.Index == 0 || n.hasEntry(m.answer.Index))
	case raft.NoteReadConfirmed:
		return isOK && m.request.isRead()
	case raft.NoteTransferEnded:
		return isTransfer
	}
	if isOK && !isTransfer {
		return false
	}
	return n.impliesTerm || n.decision == raft.NoteTermAdvanced ||
		n.decision == raft.NoteBecameLearner || n.decision == raft.NoteBecamePreCand
}

// rejection returns the rejection that has made a leader send m, or nil.
func (m *message) rejection() *message {
	if m.cause == nil || !isRejection(m.cause) {
		return nil
	}
	return m.cause
}
