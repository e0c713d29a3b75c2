package hashicorpraft

import (
	"github.com/hashicorp/raft"

	core "github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/adapter"
)

// request converts a library RPC request to a Raftarium message, and also returns its payload size.
// The message ID is a hash of fields that both the sender and the receiver see, so both compute the
// same ID.
func (w *observer) request(from, to raft.ServerID, command any) (m core.Message, size int) {
	m = core.Message{From: number(from), To: number(to)}
	switch c := command.(type) {
	case *raft.AppendEntriesRequest:
		m.Term = core.Term(c.Term)
		m.Body = &core.AppendEntries{PrevIndex: core.Index(c.PrevLogEntry),
			PrevTerm: core.Term(c.PrevLogTerm), Commit: core.Index(c.LeaderCommitIndex),
			Entries: entries(c.Entries)}
		for _, l := range c.Entries {
			size += len(l.Data)
		}
	case *raft.RequestVoteRequest:
		m.Term = core.Term(c.Term)
		m.Body = &core.RequestVote{ForTerm: m.Term, LastIndex: core.Index(c.LastLogIndex),
			LastTerm: core.Term(c.LastLogTerm), Transfer: c.LeadershipTransfer}
	case *raft.RequestPreVoteRequest:
		m.Term = core.Term(max(c.Term, 1) - 1)
		m.Body = &core.RequestVote{Pre: true, ForTerm: core.Term(c.Term),
			LastIndex: core.Index(c.LastLogIndex), LastTerm: core.Term(c.LastLogTerm)}
	case *raft.InstallSnapshotRequest:
		m.Term, size = core.Term(c.Term), int(c.Size)
		m.Body = &core.InstallSnapshot{Done: true, Snapshot: core.SnapshotRef{
			Size: uint64(c.Size), Mark: core.Mark{Index: core.Index(c.LastLogIndex),
				Term: core.Term(c.LastLogTerm)}}}
	case *raft.TimeoutNowRequest:
		m.Body = &core.TimeoutNow{}
	}

	m.ID = adapter.Sum(m)
	return m, size
}

// reply converts a library RPC response to a Raftarium message. The Body is nil if the response has
// no equivalent, as for TimeoutNow.
func (w *observer) reply(from, to raft.ServerID, command, response any) (m core.Message) {
	m = core.Message{From: number(from), To: number(to)}
	switch a := response.(type) {
	case *raft.AppendEntriesResponse:
		c, ok := command.(*raft.AppendEntriesRequest)
		if !ok {
			return m
		}
		m.Term = core.Term(a.Term)
		r := &core.AppendEntriesReply{Success: a.Success}
		switch {
		case a.Success:
			r.Match = core.Index(c.PrevLogEntry) + core.Index(len(c.Entries))
		case a.Term > c.Term:
			r.Why = core.WhyStaleTerm
		default:
			r.Rejected, r.Hint = core.Index(c.PrevLogEntry), core.Index(a.LastLog)
			r.Why = core.WhyLogConflict
			if a.LastLog < c.PrevLogEntry {
				r.Why = core.WhyLogTooShort
			}
		}
		m.Body = r
	case *raft.RequestVoteResponse:
		if c, ok := command.(*raft.RequestVoteRequest); ok {
			m.Term = core.Term(a.Term)
			m.Body = &core.RequestVoteReply{ForTerm: core.Term(c.Term), Granted: a.Granted}
		}
	case *raft.RequestPreVoteResponse:
		if c, ok := command.(*raft.RequestPreVoteRequest); ok {
			m.Term = core.Term(a.Term)
			m.Body = &core.RequestVoteReply{Pre: true, ForTerm: core.Term(c.Term),
				Granted: a.Granted}
		}
	case *raft.InstallSnapshotResponse:
		if c, ok := command.(*raft.InstallSnapshotRequest); ok {
			m.Term = core.Term(a.Term)
			m.Body = &core.InstallSnapshotReply{Installed: a.Success, Snapshot: core.SnapshotRef{
				Mark: core.Mark{Index: core.Index(c.LastLogIndex),
					Term: core.Term(c.LastLogTerm)}}}
		}
	}
	if m.Body != nil {
		m.ID = adapter.Sum(m)
	}
	return m
}

// entries converts library log entries to Raftarium entries without their payloads.
func entries(logs []*raft.Log) []core.Entry {
	all := make([]core.Entry, len(logs))
	for i, l := range logs {
		all[i] = core.Entry{Index: core.Index(l.Index), Term: core.Term(l.Term)}
		switch l.Type {
		case raft.LogNoop, raft.LogBarrier:
			all[i].Kind = core.EntryNoop
		case raft.LogConfiguration, raft.LogAddPeerDeprecated, raft.LogRemovePeerDeprecated:
			all[i].Kind = core.EntryConfig
		}
	}
	return all
}
