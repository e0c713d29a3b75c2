// Package latencytext rewords the sentences in which a real server blames a disk or a link.
//
// The core measures how long it waits for a write or a reply, and its notes name the usual cause.
// In a simulation, that is the only cause. On a real server, the wait also includes the time in
// which a process did not run, so the web UI reports only the wait. Package assessment names the
// cause, from other measurements.
package latencytext

import (
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// WithoutCause returns text, the sentence about an event of a real server, without the claim that
// a disk or a link is slow.
func WithoutCause(ev *trace.Event, text string) string {
	decided, ok := ev.Body.(trace.Decided)
	note := &decided.Note
	if !ok || (note.Why != raft.WhySlowDisk && note.Why != raft.WhySlowLink) {
		return text
	}
	switch note.Kind {
	case raft.NoteSlow:
		return waitText(note)
	case raft.NoteTimeoutChanged:
		text, _, _ = strings.Cut(text, ": ")
	case raft.NoteTransferBegun:
		text, _, _ = strings.Cut(text, "; ")
		text += "; it saves entries much more slowly than a majority"
	}
	return text
}

// waitText describes a raft.NoteSlow.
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
