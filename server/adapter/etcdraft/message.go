package etcdraft

import (
	"go.etcd.io/raft/v3/raftpb"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/adapter"
)

// campaignTransfer is the context that the library sets on vote requests in an election caused by a
// leader transfer.
const campaignTransfer = "CampaignTransfer"

// translate converts a library message to a raft.Message, and also returns the payload size of its
// entries. The message ID is a hash of fields that both the sender and the receiver see, so both
// compute the same ID.
func translate(m *raftpb.Message) (raft.Message, int) {
	out := raft.Message{From: number(m.GetFrom()), To: number(m.GetTo()),
		Term: raft.Term(m.GetTerm()), Body: body(m)}
	out.ID = adapter.Sum(out)
	// Add the snapshot's metadata only after computing the ID. A program may modify the metadata in
	// transit, and the receiver would then compute a different ID.
	if s, ok := out.Body.(*raft.InstallSnapshot); ok {
		s.Snapshot = snapshot(m.GetSnapshot())
	}
	size := 0
	for _, e := range m.GetEntries() {
		size += len(e.GetData())
	}
	return out, size
}

// body converts a library message to the equivalent raft.Body. Fields that the library does not
// send stay zero.
func body(m *raftpb.Message) raft.Body {
	index, term := raft.Index(m.GetIndex()), raft.Term(m.GetLogTerm())
	switch m.GetType() {
	case raftpb.MsgApp:
		return &raft.AppendEntries{PrevIndex: index, PrevTerm: term,
			Commit: raft.Index(m.GetCommit()), Entries: entries(m.GetEntries())}
	case raftpb.MsgHeartbeat:
		return &raft.AppendEntries{Commit: raft.Index(m.GetCommit())}
	case raftpb.MsgAppResp:
		switch {
		case m.GetReject():
			return &raft.AppendEntriesReply{Rejected: index, Hint: raft.Index(m.GetRejectHint()),
				HintTerm: term, Why: raft.WhyLogConflict}
		case m.GetIndex() == 0: // a reply that informs a stale leader of the current term
			return &raft.AppendEntriesReply{Why: raft.WhyStaleTerm}
		}
		return &raft.AppendEntriesReply{Success: true, Match: index}
	case raftpb.MsgHeartbeatResp:
		return &raft.AppendEntriesReply{Success: true}
	case raftpb.MsgVote, raftpb.MsgPreVote:
		return &raft.RequestVote{Pre: m.GetType() == raftpb.MsgPreVote,
			ForTerm: raft.Term(m.GetTerm()), LastIndex: index, LastTerm: term,
			Transfer: string(m.GetContext()) == campaignTransfer}
	case raftpb.MsgVoteResp, raftpb.MsgPreVoteResp:
		return &raft.RequestVoteReply{Pre: m.GetType() == raftpb.MsgPreVoteResp,
			ForTerm: raft.Term(m.GetTerm()), Granted: !m.GetReject()}
	case raftpb.MsgSnap:
		return &raft.InstallSnapshot{Snapshot: raft.SnapshotRef{
			Mark: snapshot(m.GetSnapshot()).Mark}, Done: true}
	case raftpb.MsgTimeoutNow:
		return &raft.TimeoutNow{}
	case raftpb.MsgReadIndex:
		return &raft.ReadIndex{}
	case raftpb.MsgReadIndexResp:
		return &raft.ReadIndexReply{Granted: true, Index: index}
	case raftpb.MsgProp:
		return &raft.Foreign{Name: "forwarded write", Class: "append",
			Text: "a client has sent it to a follower"}
	}
	return &raft.Foreign{Name: m.GetType().String(), Class: "other"}
}

// entries converts library entries to raft.Entry values without their payloads.
func entries(es []*raftpb.Entry) []raft.Entry {
	all := make([]raft.Entry, len(es))
	for i, e := range es {
		all[i] = raft.Entry{Index: raft.Index(e.GetIndex()), Term: raft.Term(e.GetTerm())}
		switch {
		case e.GetType() != raftpb.EntryNormal:
			all[i].Kind = raft.EntryConfig
		case len(e.GetData()) == 0:
			all[i].Kind = raft.EntryNoop
		}
	}
	return all
}

func snapshot(s *raftpb.Snapshot) raft.SnapshotRef {
	meta := s.GetMetadata()
	conf := configuration(meta.GetConfState())
	return raft.SnapshotRef{Index: raft.Index(meta.GetIndex()),
		Term: raft.Term(meta.GetTerm()), Size: uint64(len(s.GetData())), Config: conf.Pack()}
}
