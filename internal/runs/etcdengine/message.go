package etcdengine

import (
	"encoding/binary"
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/raftarium/raftarium/raft"
)

// etcd's messages are converted to raft.Message for the simulated network, so that the safety
// checks can inspect them. Both MsgApp and MsgHeartbeat become AppendEntries. A heartbeat is
// distinguished by a nonzero Round, which also encodes its ReadIndex context.

// campaignTransfer is the context that etcd sets on vote requests in an election caused by a leader
// transfer.
const campaignTransfer = "CampaignTransfer"

// send converts an etcd message and adds it to the step's output.
func (c *core) send(m raftpb.Message) {
	out := raft.Message{Group: c.cfg.Group, From: c.cfg.ID, FromBoot: c.cfg.Boot,
		To: raft.NodeID(m.To), Term: raft.Term(m.Term), Cause: c.cause}
	if m.Term == 0 || m.Type == raftpb.MsgPreVote || m.Type == raftpb.MsgPreVoteResp {
		out.Term = c.noted.term
	}
	switch m.Type {
	case raftpb.MsgSnap:
		s := c.snapshot
		c.note(raft.Note{Kind: raft.NoteSnapshotOffered, Peer: out.To, Index: s.Index,
			LogTerm: s.Term, Size: s.Size})
		c.out.Fetch = append(c.out.Fetch, raft.ChunkRef{Snapshot: s, Size: s.Size, To: out.To})
		return
	case raftpb.MsgTimeoutNow:
		c.note(raft.Note{Kind: raft.NoteTransferSent, Peer: out.To, Index: c.log.last().Index})
	case raftpb.MsgReadIndexResp:
		c.noteReadConfirmed(readID(m.Entries))
	}
	out.Body = c.body(&m)
	c.out.Send = append(c.out.Send, out)
}

// sendSaved sends a message once all of the node's pending writes are durable.
func (c *core) sendSaved(m raftpb.Message) {
	if k := len(c.unsaved) - 1; k >= 0 {
		c.unsaved[k].msg.Responses = append(c.unsaved[k].msg.Responses, m)
		return
	}
	c.send(m)
}

// body converts an etcd message to the equivalent raft.Body.
func (c *core) body(m *raftpb.Message) raft.Body {
	index, term := raft.Index(m.Index), raft.Term(m.LogTerm)
	switch m.Type {
	case raftpb.MsgApp:
		a := &raft.AppendEntries{PrevIndex: index, PrevTerm: term, Commit: raft.Index(m.Commit),
			Last: c.log.last().Index}
		if k := len(m.Entries); k > 0 {
			a.Entries = c.log.from(index + 1)[:k]
		}
		return a
	case raftpb.MsgHeartbeat:
		return &raft.AppendEntries{Commit: raft.Index(m.Commit), Round: c.roundOf(m.Context)}
	case raftpb.MsgAppResp:
		if m.Reject {
			return &raft.AppendEntriesReply{Rejected: index, Hint: raft.Index(m.RejectHint),
				HintTerm: term, Why: raft.WhyLogConflict}
		}
		return &raft.AppendEntriesReply{Success: true, Match: index}
	case raftpb.MsgHeartbeatResp:
		return &raft.AppendEntriesReply{Success: true, Round: decodeID(m.Context)}
	case raftpb.MsgVote, raftpb.MsgPreVote:
		return &raft.RequestVote{Pre: m.Type == raftpb.MsgPreVote, ForTerm: raft.Term(m.Term),
			LastIndex: index, LastTerm: term, Transfer: string(m.Context) == campaignTransfer}
	case raftpb.MsgVoteResp, raftpb.MsgPreVoteResp:
		r := &raft.RequestVoteReply{Pre: m.Type == raftpb.MsgPreVoteResp,
			ForTerm: raft.Term(m.Term), Granted: !m.Reject}
		if m.Reject {
			r.Why = c.rejections[raft.NodeID(m.To)]
		}
		return r
	case raftpb.MsgTimeoutNow:
		return &raft.TimeoutNow{LastIndex: c.log.last().Index}
	case raftpb.MsgReadIndex:
		return &raft.ReadIndex{ID: readID(m.Entries)}
	case raftpb.MsgReadIndexResp:
		return &raft.ReadIndexReply{ID: readID(m.Entries), Granted: true, Index: index}
	}
	panic(raft.Broken{Node: c.cfg.ID, What: "etcd sends a message of type " + m.Type.String()})
}

// toEtcdMessage converts a received message back to etcd's type.
func (c *core) toEtcdMessage(in *raft.Message) raftpb.Message {
	m := raftpb.Message{From: uint64(in.From), To: uint64(in.To), Term: uint64(in.Term)}
	switch b := in.Body.(type) {
	case *raft.AppendEntries:
		m.Type, m.Commit = raftpb.MsgApp, uint64(b.Commit)
		m.Index = uint64(b.PrevIndex)
		m.LogTerm = uint64(b.PrevTerm)
		m.Entries = toEtcdEntries(b.Entries)
		if b.Round != 0 {
			m.Type, m.Context = raftpb.MsgHeartbeat, encodeID(b.Round)
		}
	case *raft.AppendEntriesReply:
		m.Type = raftpb.MsgAppResp
		m.Index = uint64(b.Match)
		m.Reject = !b.Success
		if m.Reject {
			m.Index = uint64(b.Rejected)
			m.RejectHint = uint64(b.Hint)
			m.LogTerm = uint64(b.HintTerm)
		}
		if b.Round != 0 {
			m.Type, m.Context = raftpb.MsgHeartbeatResp, c.contextOf(b.Round)
		}
	case *raft.RequestVote:
		m.Type, m.Term = raftpb.MsgVote, uint64(b.ForTerm)
		m.Index, m.LogTerm = uint64(b.LastIndex), uint64(b.LastTerm)
		if b.Pre {
			m.Type = raftpb.MsgPreVote
		}
		if b.Transfer {
			m.Context = []byte(campaignTransfer)
		}
	case *raft.RequestVoteReply:
		m.Type = raftpb.MsgVoteResp
		m.Term = uint64(b.ForTerm)
		m.Reject = !b.Granted
		if b.Pre {
			m.Type = raftpb.MsgPreVoteResp
		}
	case *raft.InstallSnapshot:
		m.Type, m.Snapshot = raftpb.MsgSnap, c.toEtcdSnapshot(&b.Snapshot)
	case *raft.TimeoutNow:
		m.Type = raftpb.MsgTimeoutNow
	case *raft.ReadIndex:
		m.Type = raftpb.MsgReadIndex
		m.Term = 0
		m.Entries = []raftpb.Entry{{Data: encodeID(b.ID)}}
	case *raft.ReadIndexReply:
		m.Type, m.Index = raftpb.MsgReadIndexResp, uint64(b.Index)
		m.Entries = []raftpb.Entry{{Data: encodeID(b.ID)}}
	}
	return m
}

// toEtcdSnapshot converts a snapshot's metadata to etcd's type. etcd rejects a snapshot whose
// configuration does not include the receiver. A new member can receive a snapshot that predates
// the log entry that adds the member, so the member inserts itself into the snapshot's
// configuration as a learner.
func (c *core) toEtcdSnapshot(s *raft.SnapshotRef) *raftpb.Snapshot {
	conf, err := snapshotConf(&c.cfg, s.Config)
	c.must(err)
	if !conf.Member(c.cfg.ID) {
		conf.Learners = append(conf.Learners, c.cfg.ID)
	}
	return &raftpb.Snapshot{Metadata: raftpb.SnapshotMetadata{ConfState: confState(&conf),
		Index: uint64(s.Index), Term: uint64(s.Term)}}
}

// receive passes a received message to the etcd node.
func (c *core) receive(in *raft.Message) {
	c.why = raft.WhyHigherTerm
	if s, ok := in.Body.(*raft.InstallSnapshot); ok {
		if c.loading {
			return
		}
		c.arriving = s
	}
	if c.loading && c.out.Save.Finish != nil {
		// This step's raft.Write already installs a snapshot, and cannot also hold later entries.
		// Drop the message.
		return
	}

	c.received = *in
	defer func() { c.received = raft.Message{} }()
	m := c.toEtcdMessage(in)
	// Drop a read request that etcd could answer with a stale index; see readsUnsafe. Also drop a
	// duplicate of a request whose heartbeat round has already started. Both copies have the same
	// ID, so etcd could count late heartbeat responses for the first copy as confirmation of the
	// duplicate, and of all reads that are queued before the duplicate.
	if m.Type == raftpb.MsgReadIndex &&
		(c.readsUnsafe() || slices.Contains(c.rounds, readID(m.Entries))) {
		return
	}

	c.answerStale(&m)
	c.noteVote(&m)
	c.must(c.node.Step(m))
	c.processReady()

	st := c.node.BasicStatus()
	switch m.Type {
	case raftpb.MsgApp, raftpb.MsgHeartbeat, raftpb.MsgSnap:
		if m.Term == st.Term && m.From == st.Lead {
			c.resetElectionTimer(raft.WhyHeardLeader, in.From)
		}
	case raftpb.MsgAppResp:
		c.snapshotAcked(in.From, raft.Index(m.Index))
	}
}

// answerStale replies to a message from an earlier term, as Figure 2 of the Raft paper requires
// (rule 1 of both RPCs). etcd ignores stale vote requests, and replies to stale appends only if
// CheckQuorum or PreVote is enabled. Without a reply, a stale leader or candidate might never learn
// of the new term.
func (c *core) answerStale(m *raftpb.Message) {
	quiet := !c.cfg.CheckQuorum && !c.cfg.PreVote
	isAppend := m.Type == raftpb.MsgApp || m.Type == raftpb.MsgHeartbeat
	needsReplyIfStale := m.Type == raftpb.MsgVote || (quiet && isAppend)
	if raft.Term(m.Term) < c.noted.term && needsReplyIfStale {
		c.sendSaved(raftpb.Message{Type: raftpb.MsgAppResp, To: m.From, Term: uint64(c.noted.term)})
	}
}

// encodeID encodes a read ID as a ReadIndex context for etcd. decodeID is its inverse.
func encodeID(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }

func decodeID(b []byte) uint64 {
	if len(b) != 8 {
		return 0
	}
	return binary.BigEndian.Uint64(b)
}

func readID(entries []raftpb.Entry) uint64 { return decodeID(entries[0].Data) }
