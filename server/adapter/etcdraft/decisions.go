package etcdraft

import (
	"slices"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// roleState is a node's term, vote, role and leader.
type roleState struct {
	term   raft.Term
	vote   raft.NodeID
	role   raft.Role
	leader raft.NodeID
}

var roles = map[etcd.StateType]raft.Role{etcd.StateFollower: raft.Follower,
	etcd.StatePreCandidate: raft.PreCandidate, etcd.StateCandidate: raft.Candidate,
	etcd.StateLeader: raft.Leader}

// roleStateAfter returns the node's term, vote, role and leader after the changes in rd.
func (w *observer) roleStateAfter(rd *etcd.Ready) roleState {
	s := w.State()
	is := roleState{s.Term, s.Vote, s.Role, s.Leader}
	if rd.HardState != nil {
		is.term, is.vote = raft.Term(rd.HardState.GetTerm()), number(rd.HardState.GetVote())
	}
	if rd.SoftState != nil {
		is.role, is.leader = roles[rd.SoftState.RaftState], number(rd.SoftState.Lead)
		if conf := s.Configuration(); is.role == raft.Follower && !conf.Voter(w.ID) {
			is.role = raft.Learner
		}
	}
	return is
}

// recordDecisions records the role changes, appends and commits in a Ready. If the program was
// busy, one Ready can span several terms. The events of the earlier terms are then reconstructed
// from the entries and messages of those terms.
func (w *observer) recordDecisions(rd *etcd.Ready) {
	is, entries := w.roleStateAfter(rd), w.newEntries(rd.Entries)
	for _, term := range w.pastTerms(is, entries, rd.Messages) {
		for _, m := range rd.Messages {
			if raft.Term(m.GetTerm()) == term {
				w.inferRole(m)
			}
		}
		k := 0
		for k < len(entries) && raft.Term(entries[k].GetTerm()) <= term {
			k++
		}
		w.advanceTerm(term)
		w.extend(entries[:k])
		entries = entries[k:]
	}
	w.recordRole(is)
	w.extend(entries)
	if hs := rd.HardState; hs != nil {
		w.commit(raft.Index(hs.GetCommit()))
	}
}

// newEntries returns es without the leading entries that have already been recorded.
func (w *observer) newEntries(es []*raftpb.Entry) []*raftpb.Entry {
	log := &w.State().Log
	for len(es) > 0 {
		term, held := log.TermAt(raft.Index(es[0].GetIndex()))
		if !held || term != raft.Term(es[0].GetTerm()) {
			break
		}
		es = es[1:]
	}
	return es
}

// pastTerms returns the terms in a Ready's entries and messages that are older than the node's
// current term. It includes the current term if the node was its leader and has stepped down. The
// result is usually empty.
func (w *observer) pastTerms(is roleState, es []*raftpb.Entry,
	ms []*raftpb.Message) (terms []raft.Term) {
	recorded := w.State().Term
	over := func(t raft.Term) bool { return t < is.term && t >= recorded }
	for _, e := range es {
		if t := raft.Term(e.GetTerm()); t < is.term {
			terms = append(terms, t)
		}
	}
	for _, m := range ms {
		t := raft.Term(m.GetTerm())
		led := fromLeader(m) && t == is.term && is.role != raft.Leader
		if (m.GetTerm() != 0 && revealsRole(m) && over(t)) || led {
			terms = append(terms, t)
		}
	}
	slices.Sort(terms)
	return slices.Compact(terms)
}

// fromLeader reports whether m has a type that only a leader sends.
func fromLeader(m *raftpb.Message) bool {
	switch m.GetType() {
	case raftpb.MsgApp, raftpb.MsgHeartbeat, raftpb.MsgSnap, raftpb.MsgTimeoutNow:
		return true
	}
	return false
}

// revealsRole reports whether m shows that its sender was a leader or candidate, or granted a vote,
// in m's term.
func revealsRole(m *raftpb.Message) bool {
	return fromLeader(m) || m.GetType() == raftpb.MsgVote ||
		(m.GetType() == raftpb.MsgVoteResp && !m.GetReject())
}

// inferRole records the role change or vote that a message from an earlier term implies, unless it
// has already been recorded.
func (w *observer) inferRole(m *raftpb.Message) {
	s, term := w.State(), raft.Term(m.GetTerm())
	switch {
	case fromLeader(m) && (s.Role != raft.Leader || s.Term != term):
		w.Note(raft.Note{Kind: raft.NoteBecameLeader, Term: term})
	case m.GetType() == raftpb.MsgVote && s.Term < term:
		w.Note(raft.Note{Kind: raft.NoteBecameCandidate, Term: term, Why: w.why})
	case m.GetType() == raftpb.MsgVoteResp && !m.GetReject() &&
		(s.Term < term || s.Vote != number(m.GetTo())):
		w.advanceTerm(term)
		w.Note(raft.Note{Kind: raft.NoteVoteGranted, Term: term, Peer: number(m.GetTo())})
	}
}

// advanceTerm records a term change if term is higher than the recorded term.
func (w *observer) advanceTerm(term raft.Term) {
	if term > w.State().Term {
		w.Note(raft.Note{Kind: raft.NoteTermAdvanced, Why: raft.WhyHigherTerm, Term: term})
	}
}

// recordRole records how the node's term, vote, role and leader have changed, and infers the reason
// for each change. The argument holds the new values.
func (w *observer) recordRole(is roleState) {
	s := w.State()
	was := roleState{s.Term, s.Vote, s.Role, s.Leader}
	if is == was {
		return
	}
	higher, following := is.term > was.term, is.role == raft.Follower || is.role == raft.Learner
	if is.vote != w.ID {
		w.advanceTerm(is.term)
	}
	conf := s.Configuration()
	if was.role == raft.Leader && is.role != raft.Leader && !higher && conf.Voter(w.ID) {
		w.Note(raft.Note{Kind: raft.NoteQuorumLost, Term: is.term})
	}
	if higher || is.role != was.role || is.leader != was.leader {
		w.Note(w.roleNote(is, was, higher))
	}
	if !following {
		w.why = raft.WhyElectionTimeout // reset to the default for the next election
	}
	if is.vote != 0 && is.vote != w.ID && (higher || is.vote != was.vote) {
		w.Note(raft.Note{Kind: raft.NoteVoteGranted, Term: is.term, Peer: is.vote})
	}
}

func (w *observer) roleNote(is, was roleState, higher bool) raft.Note {
	n := raft.Note{Term: is.term, Why: w.why}
	switch is.role {
	case raft.Leader:
		n.Kind, n.Why, n.Count = raft.NoteBecameLeader, 0, 1
		for _, b := range w.State().Tally {
			if b.Granted && b.Peer != w.ID {
				n.Count++
			}
		}
	case raft.Candidate:
		n.Kind = raft.NoteBecameCandidate
		if was.role == raft.PreCandidate {
			n.Why = raft.WhyPreVoteWon
		}
	case raft.PreCandidate:
		n.Kind, n.Term = raft.NoteBecamePreCand, is.term+1
	default:
		n.Kind, n.Peer = raft.NoteBecameFollower, is.leader
		if is.role == raft.Learner {
			n.Kind = raft.NoteBecameLearner
		}
		switch {
		case is.leader != 0:
			n.Why = raft.WhyLeaderFound
		case higher:
			n.Why = raft.WhyHigherTerm
		default:
			n.Why = raft.WhyNoQuorum
		}
	}
	return n
}

// extend records newly appended entries, and the truncation of any entries that they overwrite.
func (w *observer) extend(es []*raftpb.Entry) {
	if len(es) == 0 {
		return
	}
	s := w.State()
	from, last := raft.Index(es[0].GetIndex()), s.Log.Last().Index
	if from <= last {
		old, _ := s.Log.TermAt(from)
		w.Note(raft.Note{Kind: raft.NoteTruncated, Why: raft.WhyLogConflict, Peer: s.Leader,
			LogTerm: old, From: from, To: last})
	}
	for len(es) > 0 {
		k, term := 1, es[0].GetTerm()
		for k < len(es) && es[k].GetTerm() == term {
			k++
		}
		w.append(es[:k], raft.Term(term))
		es = es[k:]
	}
}

// append records entries of a single term: as created if this node leads that term, and as received
// otherwise.
func (w *observer) append(es []*raftpb.Entry, term raft.Term) {
	s, last := w.State(), es[len(es)-1]
	n := raft.Note{Kind: raft.NoteAppended, Peer: s.Leader, LogTerm: term,
		From: raft.Index(es[0].GetIndex()), To: raft.Index(last.GetIndex()), Digest: digest(last)}
	if s.Role == raft.Leader && s.Term == term {
		n.Kind, n.Peer, n.LogTerm, n.Term, n.Why = raft.NoteCreated, 0, 0, term, raft.WhyProposed
		n.Entries = entries(es)
		if n.Entries[0].Kind == raft.EntryNoop {
			n.Why = raft.WhyNewTerm
		}
		for i, e := range es {
			if n.Entries[i].Kind == raft.EntryCommand {
				n.Entries[i].Data = w.Shown(e.GetData())
			}
		}
	}
	w.Note(n)
}

// digest returns a hash that identifies an entry. Unlike the digests of Raftarium's own Raft core,
// the hash covers only this entry and not the preceding entries, which may have been compacted.
func digest(e *raftpb.Entry) raft.Digest {
	return raft.Digest(0).Append(raft.Term(e.GetTerm()), raft.EntryKind(e.GetType()), e.GetData())
}

// commit records an increase of the commit index. On a leader, it also records how many voters have
// persisted the entry.
func (w *observer) commit(to raft.Index) {
	s := w.State()
	if to <= s.Commit {
		return
	}
	term, _ := s.Log.TermAt(to)
	n := raft.Note{Kind: raft.NoteCommitAdvanced, Why: raft.WhyLeaderCommitted, Peer: s.Leader,
		Index: to, LogTerm: term}
	if s.Role == raft.Leader && term == s.Term {
		n.Why, n.Peer, n.Count = raft.WhyQuorumSaved, 0, 1
		conf := s.Configuration()
		for _, p := range s.Progress {
			if p.Match >= to && conf.Voter(p.Peer) {
				n.Count++
			}
		}
	}
	w.Note(n)
}

// install records that a snapshot from the leader replaces the log.
func (w *observer) install(s *raftpb.Snapshot) {
	ref := snapshot(s)
	w.advanceTerm(ref.Term)
	w.Note(raft.Note{Kind: raft.NoteSnapshotInstalled, Why: raft.WhySnapshotResets,
		Peer: w.State().Leader, Index: ref.Index, LogTerm: ref.Term, Size: ref.Size})
	w.Note(raft.Note{Kind: raft.NoteCommitAdvanced, Why: raft.WhySnapshotHolds, Index: ref.Index,
		LogTerm: ref.Term})
	w.know(s.GetMetadata().GetConfState())
	w.Note(raft.Note{Kind: raft.NoteConfigured, Index: ref.Index, Config: ref.Config})
}

// ownVote records that a candidate counts its own vote. It is called after the vote has been
// persisted.
func (w *observer) ownVote(s *trace.NodeState) {
	counted := slices.ContainsFunc(s.Tally, func(b trace.Ballot) bool { return b.Peer == w.ID })
	if pre := s.Role == raft.PreCandidate; (pre || s.Role == raft.Candidate) && !counted {
		term := s.Term
		if pre {
			term++
		}
		w.Note(raft.Note{Kind: raft.NoteVoteCounted, Term: term, Peer: w.ID, Pre: pre, Count: 1})
	}
}
