package eventtext

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Voice holds the options for describing an event, which depend on its reader and its cluster. The
// zero value uses the third person, and assumes a simulation without an injected bug.
type Voice struct {
	// Bug names the bug that the servers run with, or is empty. Reasons that rely on the rule
	// which the bug disables are omitted.
	Bug string

	// RealServer makes a sentence report how long a server waited, without blaming a disk or a
	// link. On a real server, the wait includes the time in which a process did not run. Package
	// assessment names the cause, from other measurements.
	RealServer bool

	// Forwards adds to a follower's refusal that the follower may forward the request, so that the
	// refusal need not reach the client.
	Forwards bool

	// Visitor puts a sentence about a client into the second person. Set it for the requests of
	// the person who uses the web UI. Events identify that person only as a numbered client.
	Visitor bool
}

// VoiceOf returns the Voice for the events of the source that has the given header.
func VoiceOf(h *trace.Header) Voice {
	isReal := h.Epoch != 0 // only real servers have an epoch
	return Voice{Bug: assessment.DisabledRule(h), RealServer: isReal, Forwards: isReal}
}

// reasoned returns "what: why" for the decision in a note, or only what if v.Bug may make the
// reason untrue.
func (v Voice) reasoned(n *raft.Note, what, why string) string {
	if v.Distrusts(n) {
		return what
	}
	return what + ": " + why
}

// IsForwardable reports whether a real follower may forward a request to the leader after its core
// has refused the request for the given reason.
func IsForwardable(why raft.Reason) bool {
	return why == raft.WhyNotLeader || why == raft.WhyDoubtful || why == raft.WhyDiskFull
}

// mayForward reports whether an event is a refusal after which a real server may forward the
// request to the leader that it knows.
func mayForward(ev *trace.Event) bool {
	var why raft.Reason
	var leader raft.NodeID
	switch b := ev.Body.(type) {
	case trace.Answered:
		why, leader = b.Why, b.Leader
	case trace.Decided:
		switch b.Note.Kind {
		case raft.NoteProposalRefused, raft.NoteReadRefused, raft.NoteChangeRefused:
			why, leader = b.Note.Why, b.Note.Peer
		}
	}
	return IsForwardable(why) && leader != 0 && leader != ev.ID.Node
}
