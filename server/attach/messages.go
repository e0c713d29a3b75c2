package attach

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd/tap"
)

// mostWaiting bounds how many messages to a paused member are remembered until it goes on.
const mostWaiting = 4096

// transferred is what etcd writes into the requests of a candidate that its leader told to stand.
const transferred = "CampaignTransfer"

// pass takes a message that a relay has seen, and returns the events that tell of it. These are
// exact: the relay was there.
func (p *picture) pass(m *tap.Message, fate tap.Fate) []trace.Event {
	from, to := p.nodes[etcd.ID(m.From)], p.nodes[etcd.ID(m.To)]
	waits := fate == tap.Passed && p.paused[to]
	switch {
	case from == 0, to == 0:
		return nil // a member that was just added or removed
	case waits && len(p.waiting[to]) >= mostWaiting:
		delete(p.begun, m)
		return nil // so many are not shown
	}
	var events []trace.Event
	sent, begun := p.begun[m]
	if !begun {
		ev := trace.Event{ID: p.nextID(from)}
		ev.Body = trace.Sent{Message: raft.Message{ID: ev.ID.N, From: from, FromBoot: ev.ID.Boot,
			To: to, Term: p.termOf(m), Body: bodyOf(m)}, Bytes: sizeOf(m)}
		events, sent = append(events, ev), ev.ID
	}
	if fate == tap.Leaves {
		p.begun[m] = sent
		return events
	}
	delete(p.begun, m)
	if waits {
		p.waiting[to] = append(p.waiting[to], sent)
		return events
	}
	if fate == tap.Passed {
		p.count(m, from, to)
	}
	return append(events, p.end(sent, to, fate))
}

// end returns the event that says what became of a message.
func (p *picture) end(sent trace.EventID, to raft.NodeID, fate tap.Fate) trace.Event {
	why := map[tap.Fate]trace.DropWhy{tap.Cut: trace.DropCut, tap.Down: trace.DropDown,
		tap.Broken: trace.DropClosed}[fate]
	if why != 0 {
		return trace.Event{ID: trace.EventID{Node: trace.Supervisor}, Body: trace.Dropped{Msg: sent,
			Why: why}}
	}
	return trace.Event{ID: p.nextID(to), Body: trace.Delivered{Msg: sent}}
}

// release ends the messages that a paused member has not taken yet.
func (p *picture) release(id raft.NodeID, fate tap.Fate) (events []trace.Event) {
	for _, sent := range p.waiting[id] {
		events = append(events, p.end(sent, id, fate))
	}
	delete(p.waiting, id)
	return events
}

// count keeps what voters say to a candidate, so that viewers see by whose votes it leads.
func (p *picture) count(m *tap.Message, voter, candidate raft.NodeID) {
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

// tally is what was said to a candidate in a term.
type tally struct {
	term    raft.Term
	ballots []trace.Ballot
}

// termOf returns the term of the sender of a message. A message about a pre-vote has the term that
// is asked about, and those for a leader have none.
func (p *picture) termOf(m *tap.Message) raft.Term {
	switch m.Type {
	case tap.PreVote:
		return raft.Term(max(m.Term, 1) - 1)
	case tap.PreVoteResp, tap.Prop, tap.ReadIndex, tap.TransferLeader:
		if d := p.drawn[p.nodes[etcd.ID(m.From)]]; d != nil {
			return raft.Term(d.found.Term)
		}
		return 0
	}
	return raft.Term(m.Term)
}

// sizeOf returns how many bytes clients have written of those in a message.
func sizeOf(m *tap.Message) uint32 {
	size := uint64(0)
	for i := range m.Entries {
		size += m.Entries[i].Size
	}
	return uint32(min(size, 1<<32-1))
}

// bodyOf returns what a message says. What etcd does not say in it is left out.
func bodyOf(m *tap.Message) raft.Body {
	index, term, commit := raft.Index(m.Index), raft.Term(m.LogTerm), raft.Index(m.Commit)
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
		case m.Index == 0: // every log of etcd begins with its members
			return &raft.AppendEntriesReply{Why: raft.WhyStaleTerm}
		}
		return &raft.AppendEntriesReply{Success: true, Match: index}
	case tap.HeartbeatResp:
		return &raft.AppendEntriesReply{Success: true}
	case tap.Vote, tap.PreVote:
		return &raft.RequestVote{Pre: m.Type == tap.PreVote, ForTerm: raft.Term(m.Term),
			LastIndex: index, LastTerm: term, Transfer: string(m.Context) == transferred}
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
