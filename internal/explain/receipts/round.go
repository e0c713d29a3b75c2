package receipts

// Before a leader answers a read, it uses a round of heartbeats to confirm that it is still the
// leader. This file follows that round for the visitor's reads.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxReplies is how many replies a Round records.
const maxReplies = 9

// maxRepliesInFlight limits Log.replies.
const maxRepliesInFlight = 256

// arrival is the delivery of a message.
type arrival struct {
	from, to raft.NodeID
	at       raft.Time
}

// reply is a follower's reply to a round of heartbeats.
type reply struct {
	msg   trace.EventID
	term  raft.Term
	round uint64
}

// Round is a leader's confirmation of its leadership for one attempt of a read.
type Round struct {
	Leader          raft.NodeID // 0 if no round has begun
	Term            raft.Term
	At, ConfirmedAt raft.Time  // ConfirmedAt is 0 while the read waits
	Index           raft.Index // the leader's commit index when the round began
	ByLease         bool       // the leader trusted its lease, and sent no heartbeats
	// Replied has the servers whose replies arrived while the read waited. Unused slots are 0.
	Replied [maxReplies]raft.NodeID

	number uint64
}

func (r *Round) waitsAt(leader raft.NodeID) bool { return r.Leader == leader && r.ConfirmedAt == 0 }

// readDecided records a leader's decision about its reads.
func (l *Log) readDecided(k uint64, ev *trace.Event, note *raft.Note, s *trace.State) {
	leader := facts.Node(s, ev.ID.Node)
	for _, h := range l.recent() {
		last := h.latest()
		if !last.Open() || !last.IsRead() || leader == nil {
			continue
		}

		round, asked := last.Last.Round, facts.Node(s, last.Last.Node)
		switch {
		case note.Kind == raft.NoteReadConfirmed && note.Why != raft.WhyLease:
			if round.waitsAt(leader.ID) && note.Round >= round.number {
				round.ConfirmedAt = ev.At
			}
		case round.Leader != 0 || ev.At < last.Last.Due || last.Last.Outcome != 0:
		case asked == leader || l.mayHaveForwarded(asked, leader, last, ev):
			// A follower asks its leader for the commit index. A live one may forward the request.
			round = Round{Leader: leader.ID, Term: leader.Term, At: ev.At, Index: note.Index,
				ByLease: note.Why == raft.WhyLease, number: note.Round}
			l.rounds = true
			if round.ByLease {
				round.ConfirmedAt = ev.At
			}
		}

		if round != last.Last.Round {
			l.update(k, last.Last.Request, func(r *Receipt) { r.Last.Round = round })
		}
	}
}

// mayHaveForwarded reports whether a follower seems to have forwarded a read to the leader, and so
// caused the leader's decision ev. The parameter asked is the server that received the read; it
// must be non-nil and follow this leader. In a simulation (last.Client != 0), the last message
// delivered must also be from that server to the leader, and have arrived at the time of ev.
func (l *Log) mayHaveForwarded(asked, leader *trace.NodeState, last *Receipt,
	ev *trace.Event) bool {
	if asked == nil || asked.Leader != leader.ID {
		return false
	}
	return last.Client == 0 || l.arrival == arrival{asked.ID, leader.ID, ev.At}
}

// delivered records a message if it replies to the heartbeats that were sent to confirm a pending
// read.
func (l *Log) delivered(k uint64, ev *trace.Event, msg trace.EventID) {
	l.rounds = false
	for _, h := range l.recent() {
		last := h.latest()
		round := &last.Last.Round
		if !last.Open() || round.Leader == 0 || round.ConfirmedAt > 0 {
			continue
		}
		l.rounds = true
		free := slices.Index(round.Replied[:], 0)
		if round.Leader == ev.ID.Node && free >= 0 &&
			!slices.Contains(round.Replied[:], msg.Node) && l.confirms(msg, round) {
			l.update(k, last.Last.Request, func(r *Receipt) {
				r.Last.Round.Replied[free] = msg.Node
			})
		}
	}
}

// sent remembers a reply that may count for the round of a waiting read. The state no longer has a
// message once it is delivered.
func (l *Log) sent(ev *trace.Event, m *raft.Message) {
	if body, ok := m.Body.(*raft.AppendEntriesReply); ok && body.Round > 0 {
		kept := l.replies[max(len(l.replies)-maxRepliesInFlight, 0):]
		l.replies = append(kept, reply{ev.ID, m.Term, body.Round})
	}
}

// confirms reports whether a message is a reply that counts for a round.
func (l *Log) confirms(msg trace.EventID, round *Round) bool {
	return slices.ContainsFunc(l.replies, func(r reply) bool {
		return r.msg == msg && r.term == round.Term && r.round >= round.number
	})
}
