package replica

// This file converts between RPCs and the bodies of the core's messages. An RPC has only the
// paper's fields, so the rest of a body is derived from the local log or from the request.

import "github.com/raftarium/raftarium/raft"

func (r *Replica) wireIndex(index raft.Index) int { return int(index) + r.variant.Shift }

func (r *Replica) coreIndex(index int) raft.Index {
	return raft.Index(max(index-r.variant.Shift, 0))
}

// wireTerm converts the term of an entry, which is 0 for the empty prefix of the log.
func (r *Replica) wireTerm(term raft.Term) int {
	if term == 0 && r.variant.Shift < 0 {
		return -1
	}
	return int(term)
}

func coreTerm(term int) raft.Term { return raft.Term(max(term, 0)) }

// requestOf returns the request for a message of the core, or nil if the message is a reply.
func (r *Replica) requestOf(m *raft.Message) *RPC {
	request := &RPC{Term: int(m.Term), From: r.me}
	switch b := m.Body.(type) {
	case *raft.RequestVote:
		request.Kind, request.Term, request.Pre = RequestVote, int(b.ForTerm), b.Pre
		if b.Pre && !r.variant.PreVoteFlag {
			request.Kind = PreVote
		}
		request.Index, request.LogTerm = r.wireIndex(b.LastIndex), r.wireTerm(b.LastTerm)
	case *raft.AppendEntries:
		request.Kind, request.Commit = AppendEntries, r.wireIndex(b.Commit)
		request.Index, request.LogTerm = r.wireIndex(b.PrevIndex), r.wireTerm(b.PrevTerm)
		for _, e := range b.Entries {
			request.Entries = append(request.Entries,
				Entry{Index: r.wireIndex(e.Index), Term: int(e.Term), Command: e.Data})
		}
	case *raft.InstallSnapshot:
		request.Kind, request.Data = InstallSnapshot, b.Data
		request.Index, request.LogTerm = r.wireIndex(b.Snapshot.Index), int(b.Snapshot.Term)
	case *raft.ReadIndex:
		request.Kind = ReadIndex
	default:
		return nil
	}
	return request
}

// requestBody returns what the core is given for a request.
func (r *Replica) requestBody(request *RPC, ref raft.Ref) raft.Body {
	mark := raft.Mark{Index: r.coreIndex(request.Index), Term: coreTerm(request.LogTerm)}
	switch request.Kind {
	case AppendEntries:
		return &raft.AppendEntries{PrevIndex: mark.Index, PrevTerm: mark.Term,
			Entries: r.coreEntries(mark.Index, request.Entries),
			Commit:  r.coreIndex(request.Commit)}
	case InstallSnapshot:
		if own, held := r.node.MarkAt(mark.Index); held && own.Term == mark.Term {
			mark = own
		}
		return &raft.InstallSnapshot{Data: request.Data, Done: true,
			Snapshot: raft.SnapshotRef{Mark: mark, Size: uint64(len(request.Data))}}
	case ReadIndex:
		return &raft.ReadIndex{ID: uint64(ref)}
	}
	r.candidateLog = mark
	return &raft.RequestVote{Pre: request.Pre || request.Kind == PreVote,
		ForTerm: raft.Term(request.Term)}
}

// coreEntries gives entries the byte positions that continue the local log. The core skips the
// entries that it has committed, so the positions are anchored at the last of those.
func (r *Replica) coreEntries(prev raft.Index, entries []Entry) []raft.Entry {
	if len(entries) == 0 {
		return nil
	}
	anchor := min(max(prev, r.node.Status().Commit), prev+raft.Index(len(entries)))
	mark, _ := r.node.MarkAt(anchor) // if the log lacks it, the core stores none of the entries
	pos := mark.Pos
	for _, e := range entries[:anchor-prev] {
		pos -= uint64(len(e.Command))
	}
	converted := make([]raft.Entry, len(entries))
	for i, e := range entries {
		converted[i] = newEntry(prev+1+raft.Index(i), raft.Term(e.Term), pos, e.Command)
		pos += uint64(len(e.Command))
	}
	return converted
}

// hint returns the entry from which a leader should continue after a rejection.
func (r *Replica) hint(rejection *raft.AppendEntriesReply) raft.Mark {
	hint := raft.Mark{Index: rejection.Hint, Term: rejection.HintTerm}
	if !r.variant.CoarseHints || rejection.Why != raft.WhyLogConflict {
		return hint
	}
	conflict, _ := r.node.MarkAt(rejection.Rejected)
	for hint.Index > 0 && hint.Term == conflict.Term {
		before, held := r.node.MarkAt(hint.Index - 1)
		if !held {
			break
		}
		hint = before
	}
	return hint
}

// replyBody returns what the core is given for a reply, or nil if the reply tells it nothing.
func (r *Replica) replyBody(call *Call, reply *RPC) raft.Body {
	if vote, ok := call.body.(*raft.RequestVote); ok {
		return &raft.RequestVoteReply{Pre: vote.Pre, ForTerm: vote.ForTerm, Granted: reply.OK}
	}
	if reply.Term != call.Request.Term && call.Request.Kind != ReadIndex {
		if raft.Term(reply.Term) <= r.node.Status().Term {
			return nil
		}
		return &raft.AppendEntriesReply{Why: raft.WhyStaleTerm}
	}
	switch b := call.body.(type) {
	case *raft.AppendEntries:
		if !reply.OK {
			return &raft.AppendEntriesReply{Rejected: b.PrevIndex, Round: b.Round,
				Hint: r.coreIndex(reply.Index), HintTerm: coreTerm(reply.LogTerm)}
		}
		match := b.PrevIndex + raft.Index(len(b.Entries))
		if r.variant.MatchIndex {
			match = r.coreIndex(reply.Match)
		}
		// The core ignores an acknowledgement beyond its log, where a student's Raft counts it.
		match = min(match, r.node.Status().Last.Index)
		return &raft.AppendEntriesReply{Success: true, Match: match, Round: b.Round}
	case *raft.InstallSnapshot:
		return &raft.InstallSnapshotReply{Snapshot: b.Snapshot, Next: b.Snapshot.Size,
			Installed: true}
	}
	return &raft.ReadIndexReply{ID: call.body.(*raft.ReadIndex).ID, Granted: reply.OK,
		Index: r.coreIndex(reply.Index)}
}
