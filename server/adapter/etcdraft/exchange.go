package etcdraft

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// prepare converts an outgoing message of a Ready and appends it to d.sends. The message is
// recorded as sent when the program calls Advance.
func (w *observer) prepare(d *pendingReady, m *raftpb.Message) {
	s := outgoing{}
	switch m.GetType() {
	case raftpb.MsgVoteResp, raftpb.MsgPreVoteResp:
		if m.GetReject() {
			s.note = w.refusal(m)
		}
	case raftpb.MsgTimeoutNow:
		s.note = raft.Note{Kind: raft.NoteTransferSent, Peer: number(m.GetTo()),
			Index: w.State().Log.Last().Index}
	case raftpb.MsgSnap:
		ref := snapshot(m.GetSnapshot())
		s.note = raft.Note{Kind: raft.NoteSnapshotOffered, Peer: number(m.GetTo()),
			Index: ref.Index, LogTerm: ref.Term, Size: ref.Size}
	case raftpb.MsgApp:
		last := m.GetIndex() + uint64(len(m.GetEntries()))
		w.next[number(m.GetTo())] = raft.Index(last) + 1
	}
	if !w.Heard() && s.note.Kind == 0 {
		return
	}

	s.message, s.size = translate(m)
	if r, ok := s.message.Body.(*raft.RequestVoteReply); ok {
		r.Why = s.note.Why
	}
	switch m.GetType() { // the Term of these types is not the sender's current term
	case raftpb.MsgPreVote, raftpb.MsgPreVoteResp, raftpb.MsgProp, raftpb.MsgReadIndex:
		s.message.Term = w.State().Term
	}

	d.sends = append(d.sends, s)
}

// refusal returns the raft.Note that records why this node rejected a vote request. The library
// does not report the reason, so refusal infers it from the request where possible.
func (w *observer) refusal(m *raftpb.Message) raft.Note {
	s, to := w.State(), number(m.GetTo())
	r := w.voteRequests[to]
	pre := m.GetType() == raftpb.MsgPreVoteResp
	last := s.Log.Last()
	n := raft.Note{Kind: raft.NoteVoteRefused, Term: raft.Term(m.GetTerm()), Peer: to, Pre: pre}
	if r.pre != pre {
		return n
	}
	n.Term, n.Index, n.LogTerm = r.term, r.last.Index, r.last.Term
	switch {
	case r.term < s.Term:
		n.Why = raft.WhyStaleTerm
	case r.last.Term < last.Term:
		n.Why = raft.WhyLogBehindTerm
	case r.last.Term == last.Term && r.last.Index < last.Index:
		n.Why = raft.WhyLogBehindIndex
	case !pre && s.Vote != 0 && s.Vote != to:
		n.Why = raft.WhyAlreadyVoted
	}
	return n
}

// sent records that a queued message was sent.
func (w *observer) sent(s *outgoing) {
	if s.note.Kind != 0 {
		w.Note(s.note)
	}
	if w.Heard() {
		w.lastSent[s.message.To] = w.Send(s.message, s.size)
	}
}

// step records a message that the program passes to the node's Step method.
func (w *observer) step(m *raftpb.Message) {
	if w.Why != "" || m == nil || m.GetFrom() == 0 {
		return
	}

	w.Begin()
	defer w.End()

	from, term := number(m.GetFrom()), raft.Term(m.GetTerm())
	kind := m.GetType()
	index := raft.Index(m.GetIndex())
	reject := m.GetReject()
	switch kind {
	case raftpb.MsgVote, raftpb.MsgPreVote:
		w.voteRequests[from] = request{term, kind == raftpb.MsgPreVote,
			raft.Mark{Index: index, Term: raft.Term(m.GetLogTerm())}}
	case raftpb.MsgTimeoutNow:
		w.why = raft.WhyTransfer
	case raftpb.MsgAppResp, raftpb.MsgVoteResp, raftpb.MsgPreVoteResp:
	default:
		if !w.Heard() {
			return
		}
	}

	heard, message := w.Heard(), raft.Message{}
	if heard {
		message, _ = translate(m)
	}

	w.after(func() {
		if heard {
			w.Receive(message)
		}
		switch kind {
		case raftpb.MsgVoteResp, raftpb.MsgPreVoteResp:
			w.ballot(from, term, kind == raftpb.MsgPreVoteResp, reject)
		case raftpb.MsgAppResp:
			w.progress(from, term, index, reject)
		}
	})
}

// ballot records a vote or pre-vote response if this node is still campaigning for that term.
func (w *observer) ballot(voter raft.NodeID, term raft.Term, pre, reject bool) {
	s := w.State()
	switch {
	case !pre && s.Role == raft.Candidate && term == s.Term:
	case pre && s.Role == raft.PreCandidate && (reject || term == s.Term+1):
	default:
		return
	}
	if reject {
		w.Note(raft.Note{Kind: raft.NoteVoteDenied, Term: term, Peer: voter, Pre: pre})
		return
	}
	count := uint32(0)
	for _, b := range s.Tally {
		if b.Peer == voter {
			return
		}
		if b.Granted {
			count++
		}
	}
	w.Note(raft.Note{Kind: raft.NoteVoteCounted, Term: term, Peer: voter, Pre: pre,
		Count: count + 1})
}

// progress records a follower's new match index from its append response, if this node is the
// leader.
func (w *observer) progress(peer raft.NodeID, term raft.Term, match raft.Index, reject bool) {
	s := w.State()
	last := s.Log.Last().Index
	if s.Role != raft.Leader || term != s.Term || reject || match == 0 || match > last {
		return
	}
	k := slices.IndexFunc(s.Progress, func(p trace.Progress) bool { return p.Peer == peer })
	if k < 0 || (s.Progress[k].Match >= match && s.Progress[k].State == raft.Replicate) {
		return
	}
	match = max(match, s.Progress[k].Match)
	w.Note(raft.Note{Kind: raft.NoteProgress, Peer: peer, State: raft.Replicate, Match: match,
		Next: min(max(w.next[peer], match+1), last+1)})
}
