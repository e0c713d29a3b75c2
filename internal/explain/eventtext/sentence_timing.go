package eventtext

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
)

// timingText describes a note of server id about latency, timeouts or quiescence.
func timingText(id raft.NodeID, n *raft.Note, v Voice) string {
	isCauseUnknown := v.RealServer && (n.Why == raft.WhySlowDisk || n.Why == raft.WhySlowLink)
	switch {
	case n.Kind == raft.NoteTimeoutChanged:
		text := "changes its election timeout to at least " + status.Span(n.Left)
		if isCauseUnknown {
			return text
		}
		return text + ": " + n.Why.String()
	case n.Kind == raft.NoteQuiesced && n.Peer == id:
		return "stops sending heartbeats: all servers have agreed to become quiescent"
	case n.Kind == raft.NoteQuiesced:
		return fmt.Sprintf("becomes quiescent and stops its election timer: %v has nothing to send",
			n.Peer)
	case n.Kind == raft.NoteUnquiesced:
		return "is no longer quiescent: " + n.Why.String()
	case isCauseUnknown:
		return waitText(n)
	case n.Why == raft.WhySlowLink && n.Left == 0:
		return fmt.Sprintf("reports that the link to %v is no longer slow", n.Peer)
	case n.Why == raft.WhySlowLink:
		return fmt.Sprintf("reports a slow link: a round trip to %v takes %s", n.Peer,
			status.Span(n.Left))
	case n.Left == 0:
		return "reports that its disk is no longer slow"
	}
	return fmt.Sprintf("reports a slow disk: fsync on %v takes %s", id, status.Span(n.Left))
}

// waitText describes a raft.NoteSlow without blaming a disk or a link.
func waitText(n *raft.Note) string {
	switch {
	case n.Why == raft.WhySlowLink && n.Left == 0:
		return fmt.Sprintf("gets prompt replies from %v again", n.Peer)
	case n.Why == raft.WhySlowLink:
		return fmt.Sprintf("waits %s for a reply from %v", status.Span(n.Left), n.Peer)
	case n.Left == 0:
		return "saves entries promptly again"
	}
	return fmt.Sprintf("takes %s to save an entry", status.Span(n.Left))
}
