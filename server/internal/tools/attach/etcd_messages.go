package attach

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/tap"
)

// maxQueued limits how many undelivered messages are tracked for a paused member.
const maxQueued = 4096

// campaignTransfer is the context that etcd sets on vote requests in an election caused by a leader
// transfer.
const campaignTransfer = "CampaignTransfer"

// messageEvents returns the send and delivery events for a message that passed through a relay.
// Unlike polled state, these events are exact and not sampled.
func (p *model) messageEvents(m *tap.Message, fate tap.Fate) []trace.Event {
	from, to := p.nodes[etcd.ID(m.From)], p.nodes[etcd.ID(m.To)]
	waits := fate == tap.Passed && p.paused[to]
	switch {
	case from == 0, to == 0:
		return nil // the sender or the receiver was just added or removed
	case waits && len(p.queued[to]) >= maxQueued:
		delete(p.inFlight, m)
		return nil // too many messages are queued, so this one is not shown
	}

	var events []trace.Event
	sent, begun := p.inFlight[m]
	if !begun {
		ev := trace.Event{ID: p.nextID(from)}
		ev.Body = trace.Sent{Message: raft.Message{ID: ev.ID.N, From: from, FromBoot: ev.ID.Boot,
			To: to, Term: p.termOf(m), Body: bodyOf(m)}, Bytes: sizeOf(m)}
		events, sent = append(events, ev), ev.ID
	}

	if fate == tap.Started {
		p.inFlight[m] = sent
		return events
	}

	delete(p.inFlight, m)
	if waits {
		p.queued[to] = append(p.queued[to], sent)
		return events
	}
	if fate == tap.Passed {
		p.countVote(m, from, to)
	}
	return append(events, p.deliveryEvent(sent, to, fate))
}

// deliveryEvent returns the Delivered or Dropped event for a message.
func (p *model) deliveryEvent(sent trace.EventID, to raft.NodeID, fate tap.Fate) trace.Event {
	why := map[tap.Fate]trace.DropWhy{tap.Cut: trace.DropCut, tap.Down: trace.DropDown,
		tap.Broken: trace.DropClosed}[fate]
	if why != 0 {
		return trace.Event{ID: trace.EventID{Node: trace.Supervisor}, Body: trace.Dropped{Msg: sent,
			Why: why}}
	}
	return trace.Event{ID: p.nextID(to), Body: trace.Delivered{Msg: sent}}
}

// flushQueued returns delivery or drop events for the messages that were sent to a member while it
// was paused.
func (p *model) flushQueued(id raft.NodeID, fate tap.Fate) (events []trace.Event) {
	for _, sent := range p.queued[id] {
		events = append(events, p.deliveryEvent(sent, id, fate))
	}
	delete(p.queued, id)
	return events
}

// countVote adds a vote response to the candidate's tally, so that the UI can show which votes
// elected a leader.
func (p *model) countVote(m *tap.Message, voter, candidate raft.NodeID) {
	if m.Type != tap.VoteResp {
		return
	}
	t := p.tallies[candidate]
	if t.term > raft.Term(m.Term) {
		return
	}
	if t.term < raft.Term(m.Term) {
		t = tally{raft.Term(m.Term), []trace.Ballot{{Peer: candidate, Granted: true}}}
	}
	for _, b := range t.ballots {
		if b.Peer == voter {
			return
		}
	}
	t.ballots = append(t.ballots[:len(t.ballots):len(t.ballots)],
		trace.Ballot{Peer: voter, Granted: !m.Reject})
	p.tallies[candidate] = t
}

// tally holds the vote responses that a candidate received in one term.
type tally struct {
	term    raft.Term
	ballots []trace.Ballot
}

// termOf returns the current term of a message's sender. This is not always the message's Term
// field: pre-vote messages carry the proposed term, and requests forwarded to the leader carry no
// term.
func (p *model) termOf(m *tap.Message) raft.Term {
	switch m.Type {
	case tap.PreVote:
		return raft.Term(max(m.Term, 1) - 1)
	case tap.PreVoteResp, tap.Prop, tap.ReadIndex, tap.TransferLeader:
		if d := p.views[p.nodes[etcd.ID(m.From)]]; d != nil {
			return raft.Term(d.sample.Term)
		}
		return 0
	}
	return raft.Term(m.Term)
}

// sizeOf returns the total payload size of a message's entries in bytes.
func sizeOf(m *tap.Message) uint32 {
	size := uint64(0)
	for i := range m.Entries {
		size += m.Entries[i].Size
	}
	return uint32(min(size, 1<<32-1))
}

// bodyOf converts an etcd message to the equivalent raft.Body. Fields that etcd does not send stay
// zero.
func bodyOf(m *tap.Message) raft.Body {
	index := raft.Index(m.Index)
	term := raft.Term(m.LogTerm)
	commit := raft.Index(m.Commit)
	switch m.Type {
	case tap.App:
		return &raft.AppendEntries{PrevIndex: index, PrevTerm: term, Commit: commit,
			Entries: entriesOf(m)}
	case tap.Heartbeat:
		return &raft.AppendEntries{Commit: commit}
	case tap.AppResp:
		switch {
		case m.Reject:
			return &raft.AppendEntriesReply{Rejected: index, Hint: raft.Index(m.RejectHint),
				HintTerm: term, Why: raft.WhyLogConflict}
		case m.Index == 0: // only a reply to a stale leader has index 0; etcd's log is never empty
			return &raft.AppendEntriesReply{Why: raft.WhyStaleTerm}
		}
		return &raft.AppendEntriesReply{Success: true, Match: index}
	case tap.HeartbeatResp:
		return &raft.AppendEntriesReply{Success: true}
	case tap.Vote, tap.PreVote:
		return &raft.RequestVote{Pre: m.Type == tap.PreVote, ForTerm: raft.Term(m.Term),
			LastIndex: index, LastTerm: term, Transfer: string(m.Context) == campaignTransfer}
	case tap.VoteResp, tap.PreVoteResp:
		return &raft.RequestVoteReply{Pre: m.Type == tap.PreVoteResp, ForTerm: raft.Term(m.Term),
			Granted: !m.Reject}
	case tap.Snap:
		return &raft.InstallSnapshot{Done: true, Snapshot: raft.SnapshotRef{Mark: raft.Mark{
			Index: raft.Index(m.Snapshot.Index), Term: raft.Term(m.Snapshot.Term)}}}
	case tap.TimeoutNow:
		return &raft.TimeoutNow{}
	case tap.ReadIndex:
		return &raft.ReadIndex{}
	case tap.ReadIndexResp:
		return &raft.ReadIndexReply{Granted: true, Index: index}
	case tap.Prop:
		return &raft.Foreign{Name: "forwarded write", Class: "append",
			Text: "a client has sent it to a follower"}
	}
	return &raft.Foreign{Name: "message", Class: "other", Text: "of a type that is not shown"}
}

func entriesOf(m *tap.Message) []raft.Entry {
	all := make([]raft.Entry, len(m.Entries))
	for i, e := range m.Entries {
		all[i] = raft.Entry{Index: raft.Index(e.Index), Term: raft.Term(e.Term)}
		switch {
		case e.Type != 0:
			all[i].Kind = raft.EntryConfig
		case e.Size == 0:
			all[i].Kind = raft.EntryNoop
		}
	}
	return all
}
