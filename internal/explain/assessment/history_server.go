package assessment

// This file records the occurrences of single servers.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxServers limits the servers of a History. Further ones share a record that is never read.
const maxServers = 512

type serverHistory struct {
	id          raft.NodeID
	occurrences [Election]timeline
	received    delivery
	// These describe its state just before a crash or a start.
	vote   raft.NodeID
	term   raft.Term
	last   Entry
	commit raft.Index
}

// delivery describes the last message that was delivered to a server.
type delivery struct {
	from    raft.NodeID
	term    raft.Term // 0 if it is not known
	delayed bool      // it was held on its way
}

// maxFollowed is the size of the largest cluster whose messages are looked up when they arrive.
const maxFollowed = 9

// delivered records a message that arrives. s still has it in flight.
func (h *History) delivered(k uint64, ev *trace.Event, d *trace.Delivered, s *trace.State) {
	received := &h.server(ev.ID.Node).received
	*received = delivery{from: d.Msg.Node}
	for i := 0; i < min(len(s.Flights), maxScannedFlights) && len(s.Nodes) <= maxFollowed; i++ {
		if f := &s.Flights[i]; f.Msg == d.Msg && f.Copy == d.Copy {
			received.term, received.delayed = f.Message.Term, f.Begun > 0
			if m, ok := f.Message.Body.(*raft.AppendEntries); ok && m.Heartbeat() {
				h.add(k, ev.At, Occurrence{Kind: Heartbeat, Server: ev.ID.Node, Peer: received.from,
					Term: received.term})
			}
			return
		}
	}
}

func (h *History) server(id raft.NodeID) *serverHistory {
	if i := int(id) - 1; i >= 0 && i < len(h.servers) && h.servers[i].id == id {
		return &h.servers[i]
	}
	i, ok := slices.BinarySearchFunc(h.servers, id, func(s serverHistory, id raft.NodeID) int {
		return int(s.id) - int(id)
	})
	if !ok && len(h.servers) >= maxServers {
		return new(serverHistory)
	} else if !ok {
		h.servers = slices.Insert(h.servers, i, serverHistory{id: id})
	}
	return &h.servers[i]
}

func (s *serverHistory) remember(n *trace.NodeState) {
	last := n.Log.Last()
	s.vote, s.term, s.last = n.Vote, n.Term, Entry{Index: last.Index, Term: last.Term}
	s.commit = n.Commit
}

// recordCommitLoss records the commit index that a restarted server had before its crash. The
// commit index is volatile state, so the server must learn it from a leader again.
func (h *History) recordCommitLoss(k uint64, at raft.Time, n *trace.NodeState) {
	if n == nil || !n.Known {
		return
	}

	// The server may have crashed again before it had relearned anything.
	had := h.server(n.ID)
	known := max(had.commit, had.occurrences[CommitLoss].latest().Last)
	h.add(k, at, Occurrence{Kind: CommitLoss, Server: n.ID, Entry: Entry{Index: n.Log.Base.Index},
		Last: min(known, n.Log.Last().Index)})
}

// findLoss compares a server with what it had before it crashed or started. What is missing after
// a start had been on its disk.
func (h *History) findLoss(k uint64, at raft.Time, n *trace.NodeState, started bool) {
	if n == nil || !n.Known {
		return
	}

	had := h.server(n.ID)
	hasNoVoteInTerm := n.Term == had.term && n.Vote == 0
	if had.vote != 0 && (n.Term < had.term || hasNoVoteInTerm) {
		h.add(k, at, Occurrence{Kind: VoteLoss, Server: n.ID, Peer: had.vote, Term: had.term})
	}
	if had.last.Index > n.Log.Last().Index {
		h.add(k, at, Occurrence{Kind: EntryLoss, Server: n.ID, Entry: had.last,
			Saved: started || n.Down == downcause.Wiped || n.Down == downcause.DataLost})
	}
	had.vote, had.last = 0, Entry{}
}

// campaignStart returns when a server began its campaign for a term, including the pre-vote. It
// returns 0 if that was not observed.
func (s *serverHistory) campaignStart(term raft.Term) (start raft.Time) {
	for _, e := range slices.Backward(s.occurrences[Campaign]) {
		if e.Term != term {
			break
		}
		start = e.At
		if e.Pre {
			break
		}
	}
	return start
}

// sent records a reply that claims more than its sender has saved.
func (h *History) sent(k uint64, ev *trace.Event, m *raft.Message, n *trace.NodeState) {
	if n == nil || !n.Known || ev.How != trace.Exact {
		return
	}
	switch body := m.Body.(type) {
	case *raft.RequestVoteReply:
		grantsCurrentVote := body.Granted && !body.Pre && body.ForTerm == n.Term
		isVoteSaved := n.SavedTerm == n.Term && n.SavedVote == n.Vote
		if grantsCurrentVote && !isVoteSaved {
			h.add(k, ev.At, Occurrence{Kind: EarlyVote, Server: n.ID, Term: n.Term})
		}
	case *raft.AppendEntriesReply:
		if body.Success && body.Match > n.SavedLast.Index {
			term, _ := n.Log.TermAt(body.Match)
			h.add(k, ev.At, Occurrence{Kind: EarlyAck, Server: n.ID,
				Entry: Entry{Index: body.Match, Term: term}})
		}
	}
}

// decided records a decision of the server n. s is the state before the decision.
func (h *History) decided(k uint64, ev *trace.Event, note *raft.Note, n *trace.NodeState,
	s *trace.State) {
	e := Occurrence{Server: n.ID, Term: note.Term}
	switch note.Kind {
	case raft.NoteBecamePreCand, raft.NoteBecameCandidate:
		h.campaigned(k, ev.At, note, n, s)
		return
	case raft.NoteVoteGranted:
		if !note.Pre {
			h.voted(k, ev.At, n.ID, note.Peer, note.Term)
		}
		return
	case raft.NoteTermAdvanced:
		if n.Role != raft.Leader {
			return
		}
		e.Kind, e.Peer = StepDown, h.server(n.ID).received.from
		h.findDisruption(k, ev.At, n, note.Term, s)
		h.deposed(k, ev.At, e)
	case raft.NoteQuorumLost:
		e.Kind = Resignation
	case raft.NoteCommitAdvanced:
		if n.Role != raft.Leader {
			return
		}
		term, _ := n.Log.TermAt(note.Index)
		e.Kind, e.Term, e.Count = Commit, n.Term, int(note.Count)
		e.Entry = Entry{Index: note.Index, Term: term}
	case raft.NoteTruncated:
		e = h.truncation(note, n)
	case raft.NoteCompacted:
		e.Kind, e.Entry.Index = Compaction, note.Index
	case raft.NoteSnapshotInstalled:
		e.Kind, e.Peer, e.Entry.Index = Install, note.Peer, note.Index
	case raft.NoteSnapshotTaken:
		if missing := h.downAndBehind(s); missing != nil && n.Role == raft.Leader {
			h.incident(k, ev.At, SnapshotTaken, missing)
		}
		return
	default:
		return
	}
	h.add(k, ev.At, e)
}

func (h *History) campaigned(k uint64, at raft.Time, note *raft.Note, n *trace.NodeState,
	s *trace.State) {
	last := h.server(n.ID).occurrences[Campaign].latest()
	e := Occurrence{Kind: Campaign, Server: n.ID, Term: note.Term,
		Pre: note.Kind == raft.NoteBecamePreCand,
		TimedOut: note.Why == raft.WhyElectionTimeout ||
			(note.Why == raft.WhyPreVoteWon && last.TimedOut)}

	// With pre-vote, a timeout never leads directly to a new term.
	timedOutDespiteLeader := !e.Pre && note.Why == raft.WhyElectionTimeout && h.service == Available
	// A server that did not receive the leader's messages may time out once more after the network
	// is healed. Attribute that election to the same cause as the previous one.
	repeatsUnheard := last.Unheard && last.Term > h.leader.Term && last.Term+1 == e.Term
	e.Unheard = timedOutDespiteLeader &&
		(!facts.Delivers(s, h.leader.Server, n.ID) || repeatsUnheard)

	h.add(k, at, e)
	if !e.Pre {
		h.voted(k, at, n.ID, n.ID, note.Term)
	}
}

func (h *History) voted(k uint64, at raft.Time, id, candidate raft.NodeID, term raft.Term) {
	e := Occurrence{Kind: Vote, Server: id, Peer: candidate, Term: term}
	last := *h.server(id).occurrences[Vote].latest()
	h.add(k, at, e)
	if last.Term == term && last.Peer != candidate {
		e.Kind, e.Other = SecondVote, last.Peer
		h.add(k, at, e)
	}
}

// findDisruption records that a leader steps down for a term that a removed server began, or that a
// working leader steps down for a term that a server reached while it was cut off. Without that
// explanation, healing the network would seem to break the cluster.
func (h *History) findDisruption(k uint64, at raft.Time, leader *trace.NodeState, term raft.Term,
	s *trace.State) {
	if leader.ID != h.leader.Server {
		return
	}

	working := h.service == Available || h.service == Superseded
	config := facts.ConfigFor(s, leader)
	found := Occurrence{Kind: Disruption, Server: leader.ID, Term: term}
	for i := range h.servers {
		for _, e := range slices.Backward(h.servers[i].occurrences[Campaign]) {
			if e.Term < term {
				break
			}
			switch {
			case e.Term > term || e.Pre:
			case !config.Member(e.Server):
				found.Peer, found.Removed = e.Server, true
			case !e.Unheard || !working:
				return // a member has also begun that term, for another reason
			case !found.Removed:
				found.Peer = e.Server
			}
		}
	}

	if found.Peer != 0 {
		h.add(k, at, found)
	}
}

// deposed records why a leader has stepped down, as a Resignation. The caller must first call
// findDisruption for the same event.
func (h *History) deposed(k uint64, at raft.Time, e Occurrence) {
	if d := h.cluster[Disruption].latest(); d.ordinal == k && d.Peer != 0 && !d.Removed {
		e.Peer, e.Unheard = d.Peer, true
	}
	if e.Peer != 0 { // a polled cluster does not report the message with the higher term
		e.Kind = Resignation
		h.add(k, at, e)
	}
}

// truncation describes the entries of one term with which a truncation starts.
func (h *History) truncation(note *raft.Note, n *trace.NodeState) Occurrence {
	e := Occurrence{Kind: Truncation, Server: n.ID, Last: note.From,
		Entry: Entry{Index: note.From, Term: note.LogTerm}}
	for _, run := range n.Log.Runs {
		if run.From <= note.From && note.From <= run.To {
			e.Entry.Term, e.Last = run.Term, run.To
		}
	}
	cause := h.server(n.ID).received
	e.Delayed = cause.delayed
	if cause.term < e.Entry.Term {
		e.OldTerm = cause.term
	}
	return e
}

// downAndBehind returns a server that can be restarted and lacks a committed entry, or nil.
func (h *History) downAndBehind(s *trace.State) *trace.NodeState {
	leader := facts.Node(s, h.leader.Server)
	config := facts.ConfigFor(s, leader)
	for i := 0; i < len(s.Nodes) && h.service == Available; i++ {
		n := &s.Nodes[i]
		mayRestart := !n.Alive && n.Down != "" &&
			n.Down != downcause.Wiped && n.Down != downcause.DataLost
		if mayRestart && n.Log.Last().Index < leader.Commit && config.Voter(n.ID) {
			return n
		}
	}
	return nil
}

// recordInterference records the events of injected faults and of their repairs. s is the state
// before the event.
func (h *History) recordInterference(k uint64, ev *trace.Event, s *trace.State) {
	var servers [2]raft.NodeID
	switch body := ev.Body.(type) {
	case trace.Started:
		if n := facts.Node(s, ev.ID.Node); n != nil && n.Down == downcause.Killed {
			servers[0] = n.ID
		}
	case trace.Crashed:
		if body.Why != downcause.Died && body.Why != downcause.DataLost {
			servers[0] = body.Node
		}
	case trace.Paused:
		servers[0] = body.Node
	case trace.Resumed:
		servers[0] = body.Node
	case trace.LinkSet:
		servers = [2]raft.NodeID{body.From, body.To}
	}
	for _, id := range servers {
		if id != 0 {
			h.add(k, ev.At, Occurrence{Kind: Interference, Server: id})
		}
	}
}
