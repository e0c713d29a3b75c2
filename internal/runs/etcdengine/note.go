package etcdengine

import (
	"slices"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"github.com/raftarium/raftarium/raft"
)

// Raftarium's core reports each decision as a raft.Note, which the safety checks rely on. etcd's
// library does not, so this file derives the notes from its state changes and messages.

// roleState is a node's term, vote, role and leader.
type roleState struct {
	term   raft.Term
	vote   raft.NodeID
	role   raft.Role
	leader raft.NodeID
}

func (c *core) note(n raft.Note) {
	n.Cause = c.cause
	c.out.Notes = append(c.out.Notes, n)
}

func (c *core) role(st *etcd.BasicStatus) raft.Role {
	switch st.RaftState {
	case etcd.StateLeader:
		return raft.Leader
	case etcd.StateCandidate:
		return raft.Candidate
	case etcd.StatePreCandidate:
		return raft.PreCandidate
	}
	if c.conf().Voter(c.cfg.ID) {
		return raft.Follower
	}
	return raft.Learner
}

// noteRole emits a raft.Note for each change of the term, vote, role and leader.
func (c *core) noteRole() {
	st, was := c.node.BasicStatus(), c.noted
	is := roleState{raft.Term(st.Term), raft.NodeID(st.Vote), c.role(&st), raft.NodeID(st.Lead)}
	c.noted = is
	if is == was {
		return
	}

	higher := is.term > was.term
	if higher && is.vote != c.cfg.ID {
		c.note(raft.Note{Kind: raft.NoteTermAdvanced, Why: raft.WhyHigherTerm, Term: is.term})
	}

	if was.role == raft.Leader && (is.role != raft.Leader || higher) {
		if !higher && c.conf().Voter(c.cfg.ID) {
			c.note(raft.Note{Kind: raft.NoteQuorumLost, Term: is.term})
		}
		c.ticked, c.deadline = c.now, c.now+c.randomTimeout()
		c.endTransfer(raft.OutcomeOK, raft.WhyNone)
		c.dropRequests(raft.WhyLostLeadership)
	}

	kind := [...]raft.NoteKind{raft.Follower: raft.NoteBecameFollower,
		raft.PreCandidate: raft.NoteBecamePreCand, raft.Candidate: raft.NoteBecameCandidate,
		raft.Leader: raft.NoteBecameLeader, raft.Learner: raft.NoteBecameLearner}[is.role]
	n := raft.Note{Kind: kind, Why: c.why, Term: is.term, Peer: is.leader}
	switch following := is.role == raft.Follower || is.role == raft.Learner; {
	case following && is.leader != 0:
		if higher {
			c.note(raft.Note{Kind: kind, Why: raft.WhyHigherTerm, Term: is.term})
		}
		n.Why = raft.WhyLeaderFound
	case following && higher:
		n.Why = raft.WhyHigherTerm
	case is.role == raft.Candidate && was.role == raft.PreCandidate:
		n.Why = raft.WhyPreVoteWon
	// the election was started by a TimeoutNow message
	case is.role == raft.Candidate && c.why == raft.WhyHigherTerm:
		n.Why = raft.WhyTransfer
	}

	switch {
	case !higher && is.role == was.role && is.leader == was.leader:
	case is.role == raft.PreCandidate:
		// A pre-candidate has not incremented its term yet. The note reports the term in which the
		// pre-candidate would campaign.
		n.Term++
		fallthrough
	default:
		if is.role == raft.Leader {
			n.Count = uint32(len(c.votes))
		}
		c.votes = c.votes[:0]
		c.note(n)
	}

	if is.leader != 0 && is.leader != was.leader {
		c.retryReads()
	}
	if is.vote != 0 && is.vote != c.cfg.ID && (higher || is.vote != was.vote) {
		c.note(raft.Note{Kind: raft.NoteVoteGranted, Term: is.term, Peer: is.vote})
		c.resetElectionTimer(raft.WhyGrantedVote, is.vote)
	}
}

// noteVote emits a raft.Note for a vote response that this candidate is about to count.
func (c *core) noteVote(m *raftpb.Message) {
	term := raft.Term(m.Term)
	voter := raft.NodeID(m.From)
	pre := m.Type == raftpb.MsgPreVoteResp
	switch {
	case m.Type == raftpb.MsgVoteResp && c.noted.role == raft.Candidate && term == c.noted.term:
	case pre && c.noted.role == raft.PreCandidate && (m.Reject || term == c.noted.term+1):
	default:
		return
	}
	if m.Reject {
		r, _ := c.received.Body.(*raft.RequestVoteReply)
		c.note(raft.Note{Kind: raft.NoteVoteDenied, Why: r.Why, Term: term, Peer: voter, Pre: pre})
	} else if !slices.Contains(c.votes, voter) {
		c.votes = append(c.votes, voter)
		c.note(raft.Note{Kind: raft.NoteVoteCounted, Term: term, Peer: voter, Pre: pre,
			Count: uint32(len(c.votes))})
	}
}

// countSaved returns how many voters have persisted the log up to index i.
func (c *core) countSaved(i raft.Index) (count uint32) {
	voters := c.conf().Voters
	c.node.WithProgress(func(id uint64, _ etcd.ProgressType, p tracker.Progress) {
		if p.Match >= uint64(i) && slices.Contains(voters, raft.NodeID(id)) {
			count++
		}
	})
	return count
}

// resetElectionTimer restarts the election timeout. It reports the new deadline in a raft.Note only
// if CheckQuorum is enabled, because that report activates the safety checks of timeouts. Without
// CheckQuorum, etcd lets a partitioned node disrupt a healthy leader, which would fail those
// checks.
func (c *core) resetElectionTimer(why raft.Reason, peer raft.NodeID) {
	c.deadline = c.now + c.randomTimeout()
	if c.cfg.CheckQuorum {
		c.note(raft.Note{Kind: raft.NoteDeadlineSet, Why: why, Peer: peer,
			Left: c.deadline - c.now})
	}
}

func (c *core) noteCommit() {
	st := c.node.BasicStatus()
	to := raft.Index(st.Commit)
	if to <= c.commit {
		return
	}
	why, m, count := raft.WhyLeaderCommitted, raft.Mark{}, uint32(0)
	if c.noted.role == raft.Leader {
		why, count = raft.WhyQuorumSaved, c.countSaved(to)
	}
	c.commit = to
	m, _ = c.log.mark(to)
	c.note(raft.Note{Kind: raft.NoteCommitAdvanced, Why: why, Peer: c.noted.leader, Index: to,
		LogTerm: m.Term, Count: count})
}

// noteRejection emits a raft.Note with the reason why the node rejects a vote or append request.
// etcd does not report the reason, so it is inferred from the request being processed.
func (c *core) noteRejection(m *raftpb.Message) {
	last := c.log.last()
	switch b := c.received.Body.(type) {
	case *raft.RequestVote:
		why := raft.WhyAlreadyVoted
		switch {
		case !m.Reject || raft.NodeID(m.To) != c.received.From:
			return
		case b.ForTerm < c.noted.term:
			why = raft.WhyStaleTerm
		case !b.Pre && c.noted.vote != 0:
		case b.LastTerm < last.Term:
			why = raft.WhyLogBehindTerm
		case b.LastTerm == last.Term && b.LastIndex < last.Index:
			why = raft.WhyLogBehindIndex
		}
		c.rejections[c.received.From] = why
		c.note(raft.Note{Kind: raft.NoteVoteRefused, Why: why, Term: b.ForTerm,
			Peer: c.received.From, Pre: b.Pre, Index: b.LastIndex, LogTerm: b.LastTerm})
	case *raft.AppendEntries:
		why := raft.WhyLogConflict
		switch {
		case !m.Reject:
			return
		case b.PrevIndex > last.Index:
			why = raft.WhyLogTooShort
		}
		c.note(raft.Note{Kind: raft.NoteAppendRefused, Why: why, Term: c.noted.term,
			Peer: c.received.From, Index: b.PrevIndex, LogTerm: b.PrevTerm, To: last.Index})
	}
}

// noteEntry emits a raft.Note for the entry that was just appended to the log.
func (c *core) noteEntry() {
	m, i := c.log.last(), c.log.last().Index
	n := raft.Note{From: i, To: i, Digest: m.Digest, Pos: m.Pos}
	if c.noted.role != raft.Leader {
		n.Kind, n.Peer, n.LogTerm = raft.NoteAppended, c.noted.leader, m.Term
		c.note(n)
		return
	}
	n.Kind, n.Term, n.Entries, n.Why = raft.NoteCreated, m.Term, c.log.from(i), raft.WhyNewTerm
	switch n.Entries[0].Kind {
	case raft.EntryCommand:
		n.Why = raft.WhyProposed
	case raft.EntryConfig:
		n.Why = raft.WhyAsked
	}
	c.note(n)
}
