package eventtext

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// MessageSection names the section of the paper or the thesis that a message is from.
func MessageSection(m *raft.Message) string {
	switch trace.ClassOf(m) {
	case trace.ClassHeartbeat, trace.ClassVote, trace.ClassVoteReply:
		return "5.2"
	case trace.ClassAppend, trace.ClassAppendReply:
		return "5.3"
	case trace.ClassPreVote, trace.ClassPreVoteReply:
		return "thesis 9.6"
	case trace.ClassSnapshot, trace.ClassSnapshotReply:
		return "7"
	case trace.ClassTransfer:
		return "thesis 3.10"
	case trace.ClassRead, trace.ClassReadReply:
		return "thesis 6.4"
	}
	return ""
}

// MessageText tells what a message says, for the one who hovers over it; the names of sender and
// addressee stand beside it.
func MessageText(m *raft.Message) string {
	switch b := m.Body.(type) {
	case *raft.AppendEntries:
		if m.Quiescence%2 == 1 {
			return "heartbeat: I have nothing to send, so let us become quiescent"
		}
		return appendText(b)
	case *raft.AppendEntriesReply:
		if m.Quiescence%2 == 1 && b.Success {
			return "yes: I am quiescent and need no heartbeats"
		}
		return appendReplyText(b)
	case *raft.RequestVote:
		if b.Pre {
			return fmt.Sprintf("would you vote for me in term %d? My log %s", b.ForTerm,
				endsText(b.LastIndex, b.LastTerm))
		}
		return fmt.Sprintf("vote for me in term %d. My log %s", b.ForTerm,
			endsText(b.LastIndex, b.LastTerm))
	case *raft.RequestVoteReply:
		return voteReplyText(b)
	case *raft.InstallSnapshot:
		if b.Done && b.Snapshot.Size == 0 { // as of engines that send it whole
			return fmt.Sprintf("the snapshot up to entry %d", b.Snapshot.Index)
		}
		text := fmt.Sprintf("the snapshot up to entry %d, from byte %d of %d", b.Snapshot.Index,
			b.Offset, b.Snapshot.Size)
		if b.Done {
			text += ", the last piece"
		}
		return text
	case *raft.InstallSnapshotReply:
		if b.Installed {
			return fmt.Sprintf("has the whole snapshot up to entry %d", b.Snapshot.Index)
		}
		return fmt.Sprintf("has %d of %d bytes of the snapshot up to entry %d", b.Next,
			b.Snapshot.Size, b.Snapshot.Index)
	case *raft.TimeoutNow:
		if b.LastIndex == 0 {
			return "start an election now"
		}
		return fmt.Sprintf("start an election now: your log ends with entry %d, as mine does",
			b.LastIndex)
	case *raft.ReadIndex:
		return "which entry must be applied before a read is answered?"
	case *raft.ReadIndexReply:
		if b.Granted {
			return fmt.Sprintf("answer the read when entry %d is applied", b.Index)
		}
		return "the read cannot be answered now: " + b.Why.String()
	case *raft.Foreign:
		return b.Name + ": " + b.Text
	}
	return "a message of a kind that this version does not know"
}

// endsText says where a log ends.
func endsText(i raft.Index, t raft.Term) string {
	if i == 0 {
		return "is empty"
	}
	return fmt.Sprintf("ends with entry %d of term %d", i, t)
}

// appendText tells of an append. What is committed it says as its sender knows it.
func appendText(b *raft.AppendEntries) string {
	committed := "no committed entry known"
	if b.Commit > 0 {
		committed = fmt.Sprintf("committed up to entry %d", b.Commit)
	}
	if b.Heartbeat() {
		return "heartbeat, " + committed
	}
	var terms []string
	for i := range b.Entries {
		if i == 0 || b.Entries[i].Term != b.Entries[i-1].Term {
			terms = append(terms, digits(b.Entries[i].Term))
		}
	}
	where := "at the start of the log"
	if b.PrevIndex > 0 {
		where = fmt.Sprintf("after entry %d of term %d", b.PrevIndex, b.PrevTerm)
	}
	return fmt.Sprintf("%s %s, %s; %s",
		entries(b.Entries[0].Index, b.Entries[len(b.Entries)-1].Index), ofTerms(terms), where,
		committed)
}

func appendReplyText(b *raft.AppendEntriesReply) string {
	switch {
	case b.Success && b.Match == 0:
		return "yes"
	case b.Success:
		return fmt.Sprintf("yes: my saved log matches yours up to entry %d", b.Match)
	case b.Why == raft.WhyUnquiesced:
		return "I am no longer quiescent and need heartbeats"
	case b.Why == raft.WhyStaleTerm, b.Why == raft.WhyLogMismatch,
		b.Why == raft.WhyDiskFull && b.Hint == 0:
		return "no: " + b.Why.String()
	case b.Why == raft.WhyNone && b.Hint == 0: // other programs do not report why
		return fmt.Sprintf("no, not after entry %d", b.Rejected)
	case b.Why == raft.WhyNone:
		return fmt.Sprintf("no, not after entry %d; try after entry %d", b.Rejected, b.Hint)
	}
	return fmt.Sprintf("no, not after entry %d: %s; try after entry %d", b.Rejected, b.Why, b.Hint)
}

func voteReplyText(b *raft.RequestVoteReply) string {
	switch {
	case b.Granted && b.Pre:
		return fmt.Sprintf("would vote for you in term %d", b.ForTerm)
	case b.Granted:
		return fmt.Sprintf("votes for you in term %d", b.ForTerm)
	case b.Pre && b.Why == raft.WhyNone:
		return fmt.Sprintf("would not vote for you in term %d", b.ForTerm)
	case b.Why == raft.WhyNone:
		return fmt.Sprintf("does not vote for you in term %d", b.ForTerm)
	case b.Pre:
		return fmt.Sprintf("would not vote for you in term %d: %s", b.ForTerm, b.Why)
	}
	return fmt.Sprintf("does not vote for you in term %d: %s", b.ForTerm, b.Why)
}

// MessageName names a message by its class: heartbeat, request for a vote, ...
func MessageName(m *raft.Message) string { return thing(m) }

// thing names a message by its class: a heartbeat, a vote, ...
func thing(m *raft.Message) string {
	switch trace.ClassOf(m) {
	case trace.ClassHeartbeat:
		return "heartbeat"
	case trace.ClassAppend:
		return "append"
	case trace.ClassAppendReply:
		return "append reply"
	case trace.ClassPreVote:
		return "pre-vote request"
	case trace.ClassPreVoteReply:
		return "pre-vote reply"
	case trace.ClassVote:
		return "vote request"
	case trace.ClassVoteReply:
		return "vote reply"
	case trace.ClassSnapshot:
		return "snapshot piece"
	case trace.ClassSnapshotReply:
		return "snapshot reply"
	case trace.ClassTransfer:
		return "hand-over request"
	case trace.ClassRead:
		return "read index request"
	case trace.ClassReadReply:
		return "read reply"
	}
	return "message"
}

// carriedText tells of a message on its way.
func carriedText(ev *trace.Event, s *trace.State) string {
	switch b := ev.Body.(type) {
	case trace.Sent:
		text := fmt.Sprintf("sends %v: %s", b.Message.To, MessageText(&b.Message))
		if ev.How == trace.Inferred {
			text += " (seen only when it was received)"
		}
		return text
	case trace.Delivered:
		if m := messageOf(s, b.Msg); m != nil {
			return fmt.Sprintf("receives from %v: %s", m.From, MessageText(m))
		}
		return fmt.Sprintf("receives message %d from %v", b.Msg.N, b.Msg.Node)
	case trace.Dropped:
		return message(s, b.Msg) + " " + droppedText(b.Why)
	case trace.Duplicated:
		if byHand(ev, s) {
			return message(s, b.Msg) + " is on its way twice: it was copied by hand"
		}
		return message(s, b.Msg) + " is on its way twice"
	case trace.Rescheduled:
		return message(s, b.Msg) + " " + rescheduledText(ev.At, &b, s)
	case trace.Flow:
		return fmt.Sprintf(
			"%v sends %v %d messages of the class %v, %s in all, not shown one by one",
			b.From, b.To, b.Count, b.Class, status.Bytes(b.Bytes))
	}
	return ""
}

// byHand reports whether somebody has done this to a message, and not the network. s is the state
// before it, or nil.
func byHand(ev *trace.Event, s *trace.State) bool {
	switch b := ev.Body.(type) {
	case trace.Dropped:
		return b.Why == trace.DropPerson
	case trace.Duplicated:
		return b.Copy > 1
	case trace.Rescheduled:
		f := flightOf(s, b.Msg, b.Copy)
		return b.Due == 0 || f != nil && (f.Held || f.Due > ev.At) // what was clogged is overdue
	}
	return false
}

// rescheduledText tells how a message's plan changes.
func rescheduledText(at raft.Time, b *trace.Rescheduled, s *trace.State) string {
	f, soon := flightOf(s, b.Msg, b.Copy), status.Span(b.Due-at)
	switch {
	case b.Due == 0:
		return "is held: it stays where it is until it is released"
	case f == nil || !f.Held && f.Due <= at:
		return "will arrive in " + soon
	case f.Held && b.Due > at+1:
		return "is released and will arrive in " + soon
	case f.Held || b.Due <= f.Due:
		return "is delivered at once, by hand"
	}
	return "is delayed by hand and will arrive in " + soon
}

// flightOf finds a copy of a message that is on its way; nil if there is none, or no state.
func flightOf(s *trace.State, msg trace.EventID, number uint32) *trace.Flight {
	if s == nil {
		return nil
	}
	if i := world.FindFlight(s, msg, number); i >= 0 {
		return &s.Flights[i]
	}
	return nil
}

func droppedText(w trace.DropWhy) string {
	switch w {
	case trace.DropLoss:
		return "is lost on its way"
	case trace.DropCut:
		return "is lost: the link is cut"
	case trace.DropDown:
		return "is lost: the server is down"
	case trace.DropPerson:
		return "is dropped by hand"
	case trace.DropFull:
		return "is lost: a queue is full"
	case trace.DropClosed:
		return "is lost: the connection was closed"
	}
	return "is lost"
}

// messageOf finds a message on its way; nil if the state has none.
func messageOf(s *trace.State, id trace.EventID) *raft.Message {
	if s == nil {
		return nil
	}
	for i := range s.Flights {
		if s.Flights[i].Msg == id {
			return &s.Flights[i].Message
		}
	}
	return nil
}

// message names a message: the heartbeat from S1 to S3.
func message(s *trace.State, id trace.EventID) string {
	if m := messageOf(s, id); m != nil {
		return fmt.Sprintf("The %s from %v to %v", thing(m), m.From, m.To)
	}
	return fmt.Sprintf("Message %d from %v", id.N, id.Node)
}
