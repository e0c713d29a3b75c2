package narration

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Seats is a Tally with names. It has one seat for each voter. Votes, or acknowledgements of one
// entry, fill the seats in the order in which the counting server received them. The zero Seats is
// not drawn.
type Seats struct {
	Tally
	// Names has the servers in the first Yes seats. It is all zeros if the cluster does not report
	// which followers its leader has counted.
	Names [MaxDetailed]raft.NodeID
	// Index is that of the entry whose copies are counted, or 0 for votes.
	Index raft.Index
	// Decided is set once the server has won or committed. JustDecided is set for decisionTime
	// after that.
	Decided, JustDecided bool
	// Caption has a title such as "x = 5", and a Detail such as "2 counted, needs 3".
	Caption Caption
}

// SeatsOf returns the seats of a candidate or a leader. There are none for pre-votes and reads, or
// in a joint configuration, where one row of seats could not show both majorities.
func (t *Narrator) SeatsOf(n *trace.NodeState) Seats {
	tally := t.TallyOf(n)
	if tally.Needs == 0 || tally.pre || tally.Of < 2 || tally.Of > MaxDetailed {
		return Seats{}
	}

	count := t.leaderCount(n)
	if n.Role == raft.Candidate {
		count = t.first(n, status.SavesVote, status.HasVotes)
	}
	if count.Entry.Index > 0 {
		count.EntryName = t.EntryName(n, count.Entry.Index)
	}

	seats := Seats{Tally: tally, Index: count.Entry.Index}
	switch w := t.word(count); count.Kind {
	case status.SavesVote, status.HasVotes:
		seats.Caption = Caption{Text: "Election", Detail: w.Short}
	case status.CountsCopies:
		seats.Caption = Caption{Text: count.EntryName, Detail: w.Detail,
			Brief: t.Entries(seats.Index, seats.Index)}
	case status.Elected:
		seats.Caption, seats.Decided = Caption{Text: w.Title, Detail: w.Short}, true
	case status.JustCommitted:
		seats.Caption = Caption{Text: w.Title, Brief: "Committed", Detail: w.Short}
		seats.Decided = true
		if t.awaitsAnother(n, seats.Index) {
			seats.Caption.Brief = "" // "Committed" alone would seem to be about the other write
		}
	default:
		return Seats{}
	}

	seats.JustDecided = seats.Decided && t.Now-count.At <= decisionTime
	if seats.Index == 0 {
		t.nameVotes(&seats, n)
	} else if !t.Assessment.Source.InfersProgress {
		t.nameCopies(&seats, n)
	}
	return seats
}

// awaitsAnother reports whether a write other than the committed one at index i is pending, either
// in the leader's log or as a request of the visitor.
func (t *Narrator) awaitsAnother(leader *trace.NodeState, i raft.Index) bool {
	isAnother := func(r receipts.Receipt) bool {
		return r.Status == receipts.Waiting && r.Index != i
	}
	return i < leader.Log.Last().Index || slices.ContainsFunc(t.Receipts, isAnother)
}

// nameVotes fills the seats with the votes that a server has counted. A leader no longer counts
// votes, so the late ones are taken from the replies that were delivered to it.
func (t *Narrator) nameVotes(seats *Seats, n *trace.NodeState) {
	server := t.server(n)
	seats.Yes, seats.No = 0, server.Refusals.New.Yes
	add := func(id raft.NodeID) {
		if server.Counts(id) && !slices.Contains(seats.Names[:], id) {
			seats.Names[seats.Yes] = id
			seats.Yes++
		}
	}
	for _, ballot := range n.Tally {
		if ballot.Granted {
			add(ballot.Peer)
		}
	}
	for _, reply := range t.Past.Server(n.ID).replies {
		if seats.Decided && reply.voteFor == n.Term {
			add(reply.from)
		}
	}
}

// nameCopies fills the seats with the voters whose matchIndex has reached the entry.
func (t *Narrator) nameCopies(seats *Seats, n *trace.NodeState) {
	leader, names := t.server(n), seats.Names[:0]
	for _, id := range leader.Config.Voters {
		if leader.Match(id) >= seats.Index {
			names = append(names, id)
		}
	}
	// Acknowledgements that are too old to be recorded come first, led by the leader's own copy.
	arrival := func(id raft.NodeID) int {
		i := slices.IndexFunc(t.Past.Server(n.ID).replies, func(r countedReply) bool {
			return r.from == id && r.match >= seats.Index
		})
		if i < 0 && id == n.ID {
			return -2
		}
		return i
	}
	slices.SortStableFunc(names, func(a, b raft.NodeID) int {
		return cmp.Compare(arrival(a), arrival(b))
	})
}
