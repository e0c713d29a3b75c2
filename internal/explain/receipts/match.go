package receipts

// This file recognizes the visitor's requests among those that servers report. A live server does
// not know the ID of the client's event, so only the content connects the two.

import "github.com/raftarium/raftarium/raft/trace"

// maxReportedValue is how many bytes of a value a live server reports; see loop.MaxTracedValue.
const maxReportedValue = 128

// Matches reports whether a server's report fits the request that a client has sent. A server
// truncates a long value, and reports none if it withholds values. Requests that differ only in the
// part that is not reported cannot be distinguished.
func Matches(sent trace.Invoked, report trace.Requested) bool {
	if sent.Op == "put" && report.Op == "append" { // a ledger has no keys
		sent = trace.Invoked{Op: "append", Value: sent.Key + "=" + sent.Value}
	}
	if report.Op != sent.Op || report.Key != sent.Key {
		return false
	}
	truncated := sent.Value[:min(len(sent.Value), maxReportedValue)]
	return report.Value == sent.Value || report.Value == truncated || report.Value == ""
}

// IsAttempt reports whether q is any attempt of the receipt's request.
func (r *Receipt) IsAttempt(q *trace.Request) bool {
	isDuringRequest := q.At >= r.At && (!r.ended || q.At <= r.endedAt)
	return q.Client == r.Client && isDuringRequest &&
		Matches(r.invocation(), trace.Requested{Op: q.Op, Key: q.Key, Value: q.Value})
}

// IsLast reports whether q is the receipt's last attempt. A live request has only one, which a
// follower and its leader may both report.
func (r *Receipt) IsLast(q *trace.Request) bool {
	return q.ID == r.Last.Request || (r.Client == 0 && r.IsAttempt(q))
}

func (r *Receipt) invocation() trace.Invoked {
	return trace.Invoked{Op: r.Op, Key: r.Key, Value: r.Value}
}
