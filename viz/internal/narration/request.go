package narration

import (
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Request describes a client's request, such as "x = 7" or "get x".
func (w *Words) Request(q *trace.Request) string {
	key, value := w.key(q.Key), w.excerpt(q.Value)
	switch q.Op {
	case "put", "set", "write":
		return w.Pair(key, " = ", value)
	case "append":
		return w.Pair(key, " + ", value)
	case trace.OpPropose:
		if text := Truncate(q.Value, 18); text != q.Value {
			return w.Data(w.Pair(text, "", "…"))
		} else if text != "" {
			return w.Data(text)
		}
	case "cas":
		return w.Pair(key, " := ", value)
	case "transfer":
		if q.Key == raft.NodeID(0).String() {
			return "hand over"
		}
		return w.Pair("hand over to ", "", Truncate(q.Key, 10))
	case "change":
		if len(q.Value) > len("+S10") { // there is no room for many names
			return "change members"
		}
		return w.Pair("change ", "", q.Value)
	}

	if q.Key == "" {
		return Truncate(q.Op, 8)
	}
	return w.Pair(Truncate(q.Op, 8), " ", key)
}

var shortReasons = [...]string{
	raft.WhyStaleTerm: "stale term", raft.WhyAlreadyVoted: "already voted",
	raft.WhyLeaderAlive: "leader is alive", raft.WhyLogBehindTerm: "log is older",
	raft.WhyLogBehindIndex: "log is shorter", raft.WhyLeaderKnown: "has a leader",
	raft.WhyLogTooShort: "log too short", raft.WhyLogConflict: "logs differ",
	raft.WhyLogCompacted: "compacted", raft.WhyNotLeader: "not the leader",
	raft.WhyLostLeadership: "no longer leader", raft.WhyUnknownMember: "not a member",
	raft.WhyTooLarge: "too large", raft.WhyTooMany: "too many", raft.WhyStopping: "stopping",
	raft.WhyInstalling: "installing", raft.WhySaveFailed: "disk failed",
	raft.WhyWaitsForDisk: "waiting for disk", raft.WhyTransferring: "handing over",
	raft.WhyChanging: "change pending", raft.WhyNoVoters: "no voters", raft.WhyTooSlow: "too slow",
	raft.WhyRemoved: "removed", raft.WhyDoubtful: "in doubt", raft.WhyPromised: "lease promised",
	raft.WhyNoLeader: "no leader", raft.WhyTimeout: "timed out", raft.WhyNotVoter: "not a voter",
	raft.WhyUnreachable: "unreachable", raft.WhyUnreadable: "unreadable",
	raft.WhyWouldStall: "too few voters", raft.WhyDiskFull: "disk full",
}

// reason returns the reason for a refusal in a word or two.
func reason(r raft.Reason) string {
	if int(r) < len(shortReasons) && shortReasons[r] != "" {
		return shortReasons[r]
	}
	if r == raft.WhyNone {
		return ""
	}
	return "refused"
}

// Outcome returns what became of a request.
func (t *Narrator) Outcome(q *trace.Request, returned bool) string {
	if !returned {
		return "waiting" // without a duration, because q is only the last attempt
	}
	switch q.Outcome {
	case raft.OutcomeOK:
		if q.Index == 0 || q.Op == "get" {
			return "ok"
		}
		return t.Number(okAt, uint64(q.Index))
	case raft.OutcomeRefused:
		if t.mayBeForwarded(q) {
			return t.forwardText(q)
		}
		if why := reason(q.Why); why != "" {
			return why
		}
		return "refused"
	}
	return "unknown"
}

// forwardText returns the label of a request that a real follower may forward. That is routine, so
// the label must not read like a problem of the follower.
func (t *Narrator) forwardText(q *trace.Request) string {
	if n := t.State.Node(q.Node); n != nil && n.Leader == 0 {
		return reason(raft.WhyNoLeader)
	}
	return "for the leader"
}

// mayBeForwarded reports whether a refused request may still succeed on the leader. A real server
// reports the refusal by its core, but not whether it then forwards the request. The refusal is
// known to be final only if the client reports the request, in which case its ID is the client's.
func (t *Narrator) mayBeForwarded(q *trace.Request) bool {
	if !t.Assessment.Source.RealTime || q.ID.Node != q.Node || !eventtext.IsForwardable(q.Why) {
		return false
	}
	n := t.State.Node(q.Node)
	return q.Why == raft.WhyNotLeader || (n != nil && n.Role != raft.Leader)
}

// ResponseText returns the label of a server's response.
func (t *Narrator) ResponseText(r *receipts.Receipt) string {
	switch a := &r.Last; {
	case a.Outcome == raft.OutcomeOK && r.IsRead():
		return "answer"
	case a.Outcome == raft.OutcomeOK:
		return t.Join(t.RequestText(r), "confirmed")
	case a.Leader != 0:
		return t.Pair("Ask the leader,", " ", t.Name(a.Leader))
	case a.Outcome != raft.OutcomeRefused:
		return "unknown"
	case a.Why != raft.WhyNone:
		return reason(a.Why)
	}
	return "refused"
}
