package facts

import "github.com/raftarium/raftarium/raft/trace"

// ProgressReports says which values of trace.NodeState.Progress a source has reported. The state
// always has values, because it assumes the paper's initial ones when a leader is elected.
type ProgressReports uint8

// The kinds of source.
const (
	ProgressUnreported ProgressReports = iota // the values are assumed, or inferred from messages
	ProgressPolled                            // values with a matchIndex of 0 may be assumed
	ProgressReported
)

// ProgressReportsOf returns what a source reports about its leaders' followers.
func ProgressReportsOf(h *trace.Header) ProgressReports {
	switch {
	case h.Engine == "" || h.Engine == "raftarium":
		return ProgressReported
	case h.Engine == "etcd" && h.Caps&trace.Looked != 0:
		return ProgressPolled
	}
	return ProgressUnreported
}

// Observed returns p without the values that are only assumed. Next is 0 unless the source has
// reported both it and State. ok is false if Match is not known either.
func (r ProgressReports) Observed(p trace.Progress) (observed trace.Progress, ok bool) {
	if r == ProgressReported || (r == ProgressPolled && p.Match > 0) {
		return p, true
	}
	return trace.Progress{Peer: p.Peer, Match: p.Match}, p.Match > 0
}
