package sequencetest

// This file lists the statements that are true of a message.

import (
	"cmp"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

var operationNames = map[string]string{"put": "write", "get": "read", "change": "change members",
	"transfer": "transfer leadership"}

// shortReasons has the reasons for which a diagram has its own words.
var shortReasons = map[raft.Reason]string{raft.WhyAlreadyVoted: "already voted",
	raft.WhyLogBehindIndex: "lastLogIndex is too low", raft.WhyNotLeader: "not the leader",
	raft.WhyLogBehindTerm: "lastLogTerm is too low", raft.WhyLostLeadership: "lost leadership",
	raft.WhyLeaderAlive: "the leader was active recently", raft.WhyLeaderKnown: "knows a leader"}

func reasonOf(why raft.Reason) string { return cmp.Or(shortReasons[why], why.String()) }

func (t *truths) addReason(why raft.Reason) {
	*t = append(*t, reasonOf(why))
	t.addIf(why == raft.WhyStaleTerm, "stale term")
}

// addArguments adds the key and the value of a request. A long value may be cut short.
func (t *truths) addArguments(key, value string) {
	*t = append(*t, key)
	t.addChange(value)
	if key != "" {
		key += " = "
	}
	t.addShortened(key, value)
}

func (t *truths) addShortened(prefix, value string) {
	*t = append(*t, prefix+value)
	for n := 10; n < min(len(value), 60); n++ {
		*t = append(*t, prefix+value[:n]+"…")
	}
}

func (t *truths) addOutcome(outcome raft.Outcome, why raft.Reason, index raft.Index) {
	t.addIf(outcome == raft.OutcomeOK, "ok")
	t.addIf(outcome == raft.OutcomeOK, "confirmed")
	t.addIf(outcome == raft.OutcomeOK, "entry %d", index)
	t.addIf(outcome == raft.OutcomeRefused, "refused")
	t.addIf(outcome == raft.OutcomeUnknown, "unknown")
	t.addReason(why)
}

// isNamedBy reports whether a text has the operation of a request, and no false argument.
func (q *request) isNamedBy(text string) bool {
	var t truths
	t.addArguments(q.key, q.value)
	return strings.HasPrefix(text, cmp.Or(operationNames[q.op], q.op)) && t.unsupported(text) == ""
}

// labelTruths returns the name of a message, and what its label may say.
func (c *checker) labelTruths(m *message) (name string, t truths) {
	q := m.request
	switch {
	case m.rpc != nil && m.kind == sequence.Request:
		name, t = requestTruths(m.rpc)
		if b, ok := m.rpc.Body.(*raft.AppendEntries); ok && !b.Heartbeat() && m.tail != none {
			last := b.Entries[len(b.Entries)-1].Index
			c.addAuthors(&t, &c.effects[m.tail].after.log, b.Entries[0].Index, last)
		}
		return name, t
	case m.rpc != nil:
		return "", replyTruths(m.rpc)
	case q == nil:
		return "", nil
	case m.kind == sequence.Call:
		t.addArguments(q.key, q.value)
		t.addIf(q.isRetry, "retry")
		return cmp.Or(operationNames[q.op], q.op), t
	}

	if m.tail != none {
		b := c.Events[m.tail].Body.(trace.Answered)
		t.addOutcome(b.Outcome, b.Why, b.Index)
	}
	if c.inRange(m.head) {
		b := c.Events[m.head].Body.(trace.Returned)
		t.addOutcome(b.Outcome, b.Why, b.Index)
		t.addShortened("value ", b.Value)
	}
	return "", t
}

func requestTruths(m *raft.Message) (name string, t truths) {
	term := m.Term
	switch b := m.Body.(type) {
	case *raft.RequestVote:
		name, term = "RequestVote", b.ForTerm
		if b.Pre {
			name = "PreVote"
		}
		t.add("lastLogIndex %d", b.LastIndex)
		t.add("lastLogTerm %d", b.LastTerm)
	case *raft.AppendEntries:
		name = "Heartbeat"
		if len(b.Entries) > 0 {
			entries := indexRange(b.Entries[0].Index, b.Entries[len(b.Entries)-1].Index)
			name = "AppendEntries"
			t = truths{"^" + entries, "entry " + entries, "entries " + entries}
		}
		t.add("prevLogIndex %d", b.PrevIndex)
		t.add("prevLogTerm %d", b.PrevTerm)
		t.add("leaderCommit %d", b.Commit)
		t.add("round %d", b.Round)
	case *raft.InstallSnapshot:
		name = "InstallSnapshot"
		t.add("lastIncludedIndex %d", b.Snapshot.Index)
		t.add("up to %d", b.Snapshot.Index)
		t.addIf(b.Offset == 0, "first chunk")
		t.addIf(b.Done, "last chunk")
		t.add("offset %d", b.Offset)
	case *raft.TimeoutNow:
		name = "TimeoutNow"
	case *raft.ReadIndex:
		name = "ReadIndex"
	case *raft.Foreign:
		name, t = b.Name, truths{b.Text}
	}

	t.add("term %d", term)
	return name, t
}

func replyTruths(m *raft.Message) (t truths) {
	t.add("term %d", m.Term)
	switch b := m.Body.(type) {
	case *raft.RequestVoteReply:
		t.addIf(b.Granted, "granted")
		t.addIf(!b.Granted, "refused")
		t.addReason(b.Why)
	case *raft.AppendEntriesReply:
		t.addIf(b.Success, "success")
		t.addIf(b.Success, "up to %d", b.Match)
		t.addIf(!b.Success, "rejected")
		t.addIf(!b.Success, "prevLogIndex %d", b.Rejected)
		hasHint := !b.Success && b.Why != raft.WhyLogMismatch
		t.addIf(hasHint, "hint %d", b.Hint)
		t.addIf(hasHint, "try after entry %d", b.Hint)
		t.add("round %d", b.Round)
		t.addReason(b.Why)
	case *raft.InstallSnapshotReply:
		t.addIf(b.Installed, "has snapshot up to %d", b.Snapshot.Index)
		t.addIf(!b.Installed, "offset %d", b.Next)
	case *raft.ReadIndexReply:
		t.addIf(b.Granted, "readIndex %d", b.Index)
		t.addIf(!b.Granted, "refused")
		t.addReason(b.Why)
	}
	return t
}
