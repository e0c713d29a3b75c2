package sequence

// This file selects the steps of a summary from those of the detailed diagram.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// summary is the set of messages and notes that a summary draws: the important changes of state,
// and their causes.
type summary struct {
	messages map[*message]bool
	notes    map[*details]bool
	// offered has the last entry that a leader has sent on each link, in a message or a snapshot.
	offered map[offer]raft.Index
	// created has the first entry that the recording has seen the leader of each term create.
	created map[raft.Term]raft.Index
	// cutVotes has the links that have lost their newest RequestVote to a cut that still exists.
	cutVotes map[[2]raft.NodeID]bool
	// These are ordinals: of each follower's oldest unsaved append, of each server's newest
	// response to a client, and of the newest fault, banner or leader's decision.
	appended, responded map[raft.NodeID]uint64
	interrupted         uint64
}

type offer struct {
	from, to raft.NodeID
	term     raft.Term
	class    trace.Class
}

// summarize returns the summary of the steps.
func (a *arranger) summarize(steps []step) *summary {
	u := &summary{messages: map[*message]bool{}, notes: map[*details]bool{},
		offered: map[offer]raft.Index{}, created: map[raft.Term]raft.Index{},
		cutVotes: map[[2]raft.NodeID]bool{}, appended: map[raft.NodeID]uint64{},
		responded: map[raft.NodeID]uint64{}}
	for i := range steps {
		s := &steps[i]
		u.trackCreation(s)
		switch {
		case s.evidenceFrom < a.Until:
			u.addStep(s)
		case s.kind == stepLink:
			delete(u.cutVotes, [2]raft.NodeID{s.link.From, s.link.To})
		case s.kind == stepNote:
			if a.isEssentialNote(s) || u.isLateSave(s) {
				u.addStep(s)
			}
		case s.details == nil && a.matters(s.message) && a.isEssentialMessage(u, s.message):
			u.addMessage(s.message)
		}
		u.trackSave(s)
	}
	return u
}

// trackSave records what happens between a follower's append and its fsync.
func (u *summary) trackSave(s *step) {
	switch {
	case s.kind == stepSend && s.message.kind == Response && u.messages[s.message]:
		u.responded[s.message.from] = s.ordinal
	case s.details == nil || s.kind == stepStatus || s.kind == stepSampled:
	case s.kind != stepNote || s.origin == fault:
		u.interrupted = s.ordinal
	case s.isLeadersDecision() && u.notes[s.details]:
		u.interrupted = s.ordinal
	case s.isFsync:
		delete(u.appended, s.lifeline)
	case s.decision == raft.NoteAppended && u.notes[s.details]:
		u.appended[s.lifeline] = cmp.Or(u.appended[s.lifeline], s.ordinal)
	}
}

// isLateSave reports whether a step is an fsync that needs its own box. The box with the entries
// cannot say "saves" if a fault, a banner, a won election, a leader's commit or the server's
// response to a client came between the append and the fsync.
func (u *summary) isLateSave(s *step) bool {
	appended, isUnsaved := u.appended[s.lifeline]
	return s.isFsync && !s.routine && isUnsaved &&
		max(u.interrupted, u.responded[s.lifeline]) > appended
}

func (u *summary) trackCreation(s *step) {
	if s.kind == stepNote && s.decision == raft.NoteCreated && len(s.entries) > 0 {
		first := s.entries[0]
		u.created[first.Term] = cmp.Or(u.created[first.Term], first.Index)
	}
}

func (u *summary) addStep(s *step) {
	u.addMessage(s.message)
	if s.details != nil {
		u.notes[s.details] = true
		for _, reply := range s.quorum {
			u.addMessage(reply)
		}
	}
}

// addMessage adds a message, which may be nil, and what a reader needs to understand it.
func (u *summary) addMessage(m *message) {
	if m == nil || u.messages[m] {
		return
	}
	u.messages[m] = true
	u.addMessage(m.answers)
	u.addMessage(m.original)
	u.addMessage(m.rejection())
	if m.request != nil {
		u.addMessage(m.request.call)
		u.addMessage(m.request.response)
	}
	if m.trigger != nil && m.trigger.decision == raft.NoteSnapshotOffered {
		u.notes[m.trigger] = true
	}
	if m.asksForVote() && m.broadcast != nil {
		u.notes[m.trigger] = true
		for _, other := range m.broadcast.messages {
			u.addMessage(other)
		}
	}
}

func (a *arranger) isEssentialNote(s *step) bool {
	if s.drawnFrom >= a.Until || (s.ends != nil && a.isFutileRetry(s.ends)) {
		return false
	}
	// A slow disk explains why nothing else has happened.
	return !s.minor || (s.isFsync && s.took >= a.longWait())
}

// isEssentialMessage reports whether a summary draws a message even if it causes no change.
func (a *arranger) isEssentialMessage(u *summary, m *message) bool {
	isLost := m.lost != 0 && m.head < a.Until
	switch {
	case m.request != nil:
		return !a.isFutileRetry(m.request)
	case isLost && m.lost == trace.DropPerson, u.messages[m.rejection()]:
		return true
	case m.payload == nil || m.original != nil:
		return false
	}

	// The loss of a reply explains why an election or a commit has not followed.
	isAwaited := u.messages[m.answers]
	switch b := m.payload.Body.(type) {
	case *raft.RequestVote:
		// An isolated candidate loses its RequestVotes in every term. Draw only the first ones.
		key := [2]raft.NodeID{m.from, m.to}
		wasCut := u.cutVotes[key]
		u.cutVotes[key] = !b.Pre && isLost && m.lost == trace.DropCut
		return !b.Pre && m.category != categoryRepeated && !(wasCut && u.cutVotes[key])
	case *raft.RequestVoteReply:
		if !isAwaited {
			return false
		}
		if b.Granted {
			return isLost
		}
		return !m.answers.hasRefusalNote
	case *raft.AppendEntries:
		if b.Heartbeat() {
			return m.confirmsRead
		}

		// The method offers has a side effect: it records the highest index sent on the link. It
		// must therefore be called before the early return for m.confirmsRead.
		first, created := b.Entries[0].Index, u.created[m.payload.Term]
		isNew := u.offers(m, first, b.Entries[len(b.Entries)-1].Index)
		isNew = isNew && m.category != categoryBackground
		if m.confirmsRead {
			return true
		}

		// Older entries may have been sent before the recording started.
		wasCreatedInRecording := created != 0 && first >= created
		return isNew && (!isLost || wasCreatedInRecording)
	case *raft.AppendEntriesReply:
		return (isAwaited && isLost) || m.isNewMismatch
	case *raft.InstallSnapshot:
		return u.offers(m, b.Snapshot.Index, b.Snapshot.Index)
	case *raft.InstallSnapshotReply:
		return false
	}
	return m.category == categoryOther
}

// offers records that m carries the entries first..last, and reports whether all of them are new on
// its link.
func (u *summary) offers(m *message, first, last raft.Index) bool {
	key := offer{m.from, m.to, m.payload.Term, trace.ClassOf(m.payload)}
	isNew := first > u.offered[key]
	u.offered[key] = max(last, u.offered[key])
	return isNew
}

// isFutileRetry reports whether an attempt has failed in the same way as an earlier attempt of its
// request, and the client tries again.
func (a *arranger) isFutileRetry(q *request) bool {
	if q.result == nil || q.returnedAt >= a.Until || !q.result.Retry {
		return false
	}
	for earlier := q.previous; earlier != nil; earlier = earlier.previous {
		if earlier.result.Outcome == q.result.Outcome && earlier.result.Why == q.result.Why {
			return true
		}
	}
	return false
}

// showsNote reports whether a summary draws a note.
func (a *arranger) showsNote(s *step) bool {
	switch m := s.message; {
	case a.summary.notes[s.details]:
		return true
	case m == nil:
		return !s.minor && a.isUnfolded(s.ordinal)
	case s.minor: // a message from an opened fold is drawn with its whole effect
		return a.hasArrow(m) && !a.summary.messages[m]
	}
	return a.hasArrow(s.message)
}

// summaryCategory returns the category under which a summary counts a folded message.
func summaryCategory(m *message) category {
	switch {
	case m.request != nil && !m.request.folded:
		return categoryRepeated
	case m.payload == nil:
	case trace.ClassOf(m.payload) == trace.ClassPreVote,
		trace.ClassOf(m.payload) == trace.ClassPreVoteReply:
		return categoryPreVote
	case m.category == categoryOther && m.kind == Reply:
		return categoryReply
	case m.category == categoryOther: // it offers no new entries
		return categoryRepeated
	}
	return m.category
}

// isRefusedRetry reports whether a summary counts both messages of a request as one refusal.
func (a *arranger) isRefusedRetry(q *request) bool {
	return a.Summary && q != nil && !q.folded && a.isFutileRetry(q) &&
		q.result.Outcome == raft.OutcomeRefused && q.call != nil && q.response != nil &&
		!q.calledBefore(a.d.Events.From) && !a.hasArrow(q.call) && !a.hasArrow(q.response)
}

// addRefusal counts a call and the response that has refused it.
func (f *Fold) addRefusal(reason string) {
	f.Repeated += 2
	i := slices.IndexFunc(f.Refusals, func(r Refusal) bool { return r.Reason == reason })
	if i < 0 {
		i, f.Refusals = len(f.Refusals), append(f.Refusals, Refusal{Reason: reason})
	}
	f.Refusals[i].Count++
}
