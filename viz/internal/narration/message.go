package narration

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Rank orders messages by importance. If there is not enough room, the lower ones have no words.
type Rank uint8

const (
	RankRoutine Rank = iota
	rankRequest
	rankAnswer
	RankRefusal
	RankPinned // by the spotlight
)

// MessageText returns the words and the rank of a message. The text is "" if it has no words.
// routine is true for a heartbeat or an acknowledgement with no new information.
func (t *Narrator) MessageText(m *raft.Message, routine bool) (string, Rank) {
	switch body := m.Body.(type) {
	case *raft.RequestVote:
		switch {
		case body.Pre:
			return "Would you vote for me?", rankRequest
		case body.ForTerm == 0 || t.hides(HideTerms):
			return "Vote for me?", rankRequest
		}
		return t.Around("Vote for me in term ", uint64(body.ForTerm), "?"), rankRequest
	case *raft.RequestVoteReply:
		switch {
		case !body.Granted:
			return t.Refusal(body.Why), RankRefusal
		case body.Pre:
			return "Yes, I would", rankAnswer
		}
		return "You have my vote", rankAnswer
	case *raft.AppendEntries:
		return t.appendText(m.From, body, routine)
	case *raft.AppendEntriesReply:
		return t.appendReplyText(m.To, body, routine)
	case *raft.InstallSnapshot:
		return "Take my snapshot", rankRequest
	case *raft.InstallSnapshotReply:
		if body.Installed {
			return "Snapshot installed", rankAnswer
		}
		return "Next piece, please", RankRoutine
	case *raft.TimeoutNow:
		return "Take over now", rankRequest
	case *raft.ReadIndex:
		return "May I answer a read?", rankRequest
	case *raft.ReadIndexReply:
		if !body.Granted {
			return t.Refusal(body.Why), RankRefusal
		}
		return t.Around("Yes, after entry ", uint64(body.Index), ""), rankAnswer
	}

	switch ClassOf(m) { // for a message from another Raft implementation, only the class is known
	case trace.ClassHeartbeat:
		return "Still here", RankRoutine
	case trace.ClassVote:
		return "Vote for me?", rankRequest
	case trace.ClassPreVote:
		return "Would you vote for me?", rankRequest
	}
	return "", RankRoutine
}

// PurposeText labels an AppendEntries or its reply by its purpose, if that is to confirm a read or
// to find the last matching entry. It also marks a delayed message. Otherwise the text is "".
func (t *Narrator) PurposeText(f *trace.Flight) (string, Rank) {
	past := t.Past.Find(f.Msg)
	request, isRequest := f.Message.Body.(*raft.AppendEntries)
	switch {
	case past == nil:
	case past.delayed:
		text, _ := t.MessageText(&f.Message, past.Routine)
		if isRequest && request.Heartbeat() && request.Last > 0 && !t.hides(HideLogs) {
			text = t.Around("My log ends at entry ", uint64(request.Last), "")
		}
		return t.Join("Delayed", text), rankRequest
	case past.Checks != 0 && t.lastIsRead() && t.AmongVoters(&f.Message):
		if isRequest {
			return "Am I still the leader?", rankRequest
		}
		return "You still lead", rankAnswer
	case !past.probe || t.hides(HideLogs|HideTerms):
	case isRequest:
		question := t.Around("Is your entry ", uint64(request.PrevIndex), " from term ")
		return t.Around(question, uint64(request.PrevTerm), "?"), rankRequest
	default:
		return "Yes, it matches", rankAnswer
	}
	return "", RankRoutine
}

// AmongVoters reports whether neither end of a message is a learner, whose reply confirms no read.
func (t *Narrator) AmongVoters(m *raft.Message) bool {
	from, to := facts.Node(t.State, m.From), facts.Node(t.State, m.To)
	return (from == nil || from.Role != raft.Learner) && (to == nil || to.Role != raft.Learner)
}

func (t *Narrator) appendText(leader raft.NodeID, m *raft.AppendEntries, routine bool) (string,
	Rank) {
	first, last := m.PrevIndex+1, m.PrevIndex+raft.Index(len(m.Entries))
	switch {
	case m.Heartbeat() && (routine || t.hides(HideCommit|HideLogs)):
		return "Still here", RankRoutine
	case m.Heartbeat():
		return t.Pair(t.nameAt(leader, m.Commit), " ", "is committed"), rankRequest
	case t.hides(HideLogs):
		return "Save this", rankRequest
	case first == last:
		return t.Pair("Save", " ", t.nameAt(leader, last)), rankRequest
	}
	return t.Pair("Save", " ", t.Entries(first, last)), rankRequest
}

func (t *Narrator) appendReplyText(leader raft.NodeID, m *raft.AppendEntriesReply,
	routine bool) (string, Rank) {
	switch {
	case m.Success && routine:
		return "OK", RankRoutine
	case m.Success && t.hides(HideLogs):
		return "Saved", rankAnswer
	case m.Success:
		return t.Pair("Saved", " ", t.nameAt(leader, m.Match)), rankAnswer
	case m.Why == raft.WhyLogTooShort:
		return t.Around("No: I don’t have entry ", uint64(m.Rejected), ""), RankRefusal
	case m.Why == raft.WhyLogConflict && t.Assessment.Source.Library:
		return "No", RankRefusal // etcd does not say whether the entry is missing or differs
	case m.Why == raft.WhyLogConflict:
		return t.Around("No: my entry ", uint64(m.Rejected), " differs"), RankRefusal
	case m.Why == raft.WhyUnquiesced:
		return "", RankRoutine // not a rejection: it only wakes a quiescent leader
	}
	return t.Refusal(m.Why), RankRefusal
}

// Refusal returns the text for a rejection, including the reason if it has a short description.
func (t *Narrator) Refusal(why raft.Reason) string {
	switch why {
	case raft.WhyLogBehindTerm:
		if t.hides(HideTerms) {
			return "No: your log is behind"
		}
		return "No: your last term is older"
	case raft.WhyLogBehindIndex:
		return "No: your log is shorter"
	case raft.WhyAlreadyVoted:
		return "No: I already voted"
	case raft.WhyStaleTerm:
		return "No: your term is over"
	case raft.WhyLeaderAlive, raft.WhyLeaderKnown:
		return "No: I have a leader"
	}
	if int(why) < len(shortReasons) && shortReasons[why] != "" {
		return t.Pair("No", ": ", shortReasons[why])
	}
	return "No"
}

// RefusalHolds reports whether the text of a voter's refusal is still true of that voter. A reason
// that has words but cannot be checked does not hold.
func (t *Narrator) RefusalHolds(voter, candidate *trace.NodeState, why raft.Reason) bool {
	if voter == nil || candidate == nil {
		return false
	}

	switch why {
	case raft.WhyLogBehindTerm, raft.WhyLogBehindIndex:
		return why == facts.LogBehind(candidate.Log.Last(), voter.Log.Last())
	case raft.WhyAlreadyVoted:
		return voter.Vote != 0 && voter.Vote != candidate.ID
	case raft.WhyStaleTerm:
		return voter.Term >= candidate.Term // the reply has raised the candidate's term
	case raft.WhyLeaderAlive, raft.WhyLeaderKnown, raft.WhyPromised:
		if facts.Leads(voter) {
			return true
		}
		hasOtherLeader := voter.Leader != 0 && voter.Leader != candidate.ID
		return facts.Running(voter) && !facts.Campaigns(voter) && hasOtherLeader
	case raft.WhyWaitsForDisk:
		return voter.Alive && (voter.SavedLast != voter.Log.Last() ||
			voter.SavedTerm != voter.Term || voter.SavedVote != voter.Vote)
	case raft.WhyUnknownMember:
		return !t.server(voter).Config.Voter(candidate.ID)
	case raft.WhyNotVoter:
		return voter.Role == raft.Learner
	}
	return int(why) >= len(shortReasons) || shortReasons[why] == ""
}

// Routine reports whether a message in flight is a heartbeat or an acknowledgement that carries no
// new information.
func (t *Narrator) Routine(f *trace.Flight) bool {
	if m := t.Past.Find(f.Msg); m != nil {
		return m.Routine
	}
	reply, ok := f.Message.Body.(*raft.AppendEntriesReply)
	if !ok {
		return ClassOf(&f.Message) == trace.ClassHeartbeat
	}
	if leader := facts.Node(t.State, f.Message.To); leader != nil {
		known := leader.Progress
		for i := range known {
			if known[i].Peer == f.Message.From {
				return reply.Success && reply.Match <= known[i].Match
			}
		}
	}
	return reply.Success && reply.Match == 0
}

// RaisesCommit reports whether a heartbeat has raised its receiver's commit index, or is about to.
// Even a repeated heartbeat does so if the follower missed the previous one or has restarted.
func (t *Narrator) RaisesCommit(f *trace.Flight) bool {
	m, ok := f.Message.Body.(*raft.AppendEntries)
	if !ok || !m.Heartbeat() {
		return false
	}
	if f.Fate != trace.Flying {
		return t.Past.Server(f.Message.To).commitSource == f.Msg
	}
	n := facts.Node(t.State, f.Message.To)
	return n != nil && facts.Running(n) && facts.Delivers(t.State, f.Message.From, n.ID) &&
		n.Term <= f.Message.Term && n.Commit < min(m.Commit, m.PrevIndex) &&
		Holds(n, m.PrevIndex, m.PrevTerm)
}

// nameAt returns the name of entry i in a leader's log. A server that no longer leads may have
// replaced the entry, so then it is named by its index.
func (t *Narrator) nameAt(leader raft.NodeID, i raft.Index) string {
	if n := t.State.Node(leader); n != nil && n.Role == raft.Leader {
		return t.EntryName(n, i)
	}
	return t.Entries(i, i)
}

// ClassOf returns the class of a message, including one of another Raft implementation.
func ClassOf(m *raft.Message) trace.Class {
	f, ok := m.Body.(*raft.Foreign)
	if !ok {
		return trace.ClassOf(m)
	}
	switch f.Class {
	case "heartbeat":
		return trace.ClassHeartbeat
	case "append":
		return trace.ClassAppend
	case "vote":
		return trace.ClassVote
	case "preVote":
		return trace.ClassPreVote
	case "snapshot":
		return trace.ClassSnapshot
	case "reply":
		return trace.ClassAppendReply
	}
	return trace.ClassOther
}
