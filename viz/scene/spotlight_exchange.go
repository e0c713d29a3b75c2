package scene

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// exchange is a "say:" token of a spotlight.
type exchange struct {
	from, to raft.NodeID
	classes  Hidden // the message classes that match
	reply    bool   // the reply is shown too
}

// replyClasses maps the class of a request to the class of its reply.
var replyClasses = map[trace.Class]trace.Class{
	trace.ClassHeartbeat: trace.ClassAppendReply, trace.ClassAppend: trace.ClassAppendReply,
	trace.ClassPreVote: trace.ClassPreVoteReply, trace.ClassVote: trace.ClassVoteReply,
	trace.ClassSnapshot: trace.ClassSnapshotReply, trace.ClassRead: trace.ClassReadReply,
}

// parseExchange parses S3>S2 or S3<>S2, optionally followed by a colon and a class of message.
func parseExchange(text string) (e exchange, ok bool) {
	link, class, hasClass := strings.Cut(text, ":")
	from, to, _ := strings.Cut(link, ">")
	from, e.reply = strings.CutSuffix(from, "<")
	e.from, e.to = raft.NodeID(numberAfter("S", from)), raft.NodeID(numberAfter("S", to))
	for c := trace.ClassHeartbeat; c <= trace.ClassOther; c++ {
		if (!hasClass || c.String() == class) && !(e.reply && c.Reply()) {
			e.classes |= Hide(c)
		}
	}
	return e, e.from > 0 && e.to > 0 && e.from != e.to && e.classes != 0
}

// says reports whether a server sends or receives a message that a "say:" token pins.
func (s *Spotlight) says(id raft.NodeID) bool {
	return slices.ContainsFunc(s.said, func(e exchange) bool { return e.from == id || e.to == id })
}

// replyTo returns the first recorded reply that was sent after a request arrived, or nil.
func (p *Past) replyTo(request *pastMessage, class trace.Class) *pastMessage {
	for i := range p.messages {
		m := &p.messages[i]
		if m.class == class && m.Message.From == request.Message.To &&
			m.Message.To == request.Message.From && m.SentAt >= request.FateAt {
			return m
		}
	}
	return nil
}
