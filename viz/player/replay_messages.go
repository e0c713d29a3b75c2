package player

// This file decides which messages belong to an episode. Only those are slowed down and listed.

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// linkPlan is the planner's state for one direction of a link.
type linkPlan struct {
	slowed     [trace.ClassOther + 1]uint8
	unanswered *raft.Message // a request of the episode, whose reply will use this link
	rejected   bool          // the last AppendEntries was rejected, so the next one is a probe
}

func (p *planner) link(from, to raft.NodeID) *linkPlan {
	key := [2]raft.NodeID{from, to}
	if p.links[key] == nil {
		p.links[key] = &linkPlan{}
	}
	return p.links[key]
}

func (p *planner) sent(ev *trace.Event, m *raft.Message) {
	l := p.link(m.From, m.To)
	class := trace.ClassOf(m)
	what := ""
	switch {
	case l.slowed[class] == maxSlowPerLink || !p.delivered[ev.ID]:
	case class.Reply():
		what = p.replyStep(m, l)
	default:
		what = p.requestStep(ev, m, l)
	}
	if f := p.depart(ev, leg{id: ev.ID}, what); what != "" {
		if class == trace.ClassSnapshot && l.slowed[class] == 0 {
			f.travel = snapshotFlight
		}
		l.slowed[class]++
		if !class.Reply() && what != "commit" && what != "announce" {
			f.request = m
		}
	}
}

// requestStep returns the step for a request, or "" if it does not belong to the episode.
func (p *planner) requestStep(ev *trace.Event, m *raft.Message, l *linkPlan) string {
	class, during := trace.ClassOf(m), ev.At <= p.End
	body, isAppend := m.Body.(*raft.AppendEntries)
	first := l.slowed[class] == 0
	switch {
	case !isAppend:
		if during {
			return class.String()
		}
	case p.Kind == EpisodeElection && !l.rejected:
		if m.From == p.Node && ev.At >= p.election.At &&
			l.slowed[trace.ClassAppend]+l.slowed[trace.ClassHeartbeat] == 0 {
			return "announce"
		}
	case class == trace.ClassAppend:
		if during || (first && p.Kind == EpisodeWrite) {
			l.rejected = false
			return "append"
		}
	case p.Kind == EpisodeRead && first && !p.request.None():
		return "confirm"
	case p.committed > 0 && first && body.Commit >= p.committed:
		return "commit"
	case ev.ID == p.trigger || (l.rejected && during && p.Kind != EpisodeSnapshot):
		l.rejected = false
		return "heartbeat"
	}
	return ""
}

// replyStep returns the step for a reply, or "" if it does not belong to the episode.
func (p *planner) replyStep(m *raft.Message, l *linkPlan) string {
	reply, isAppend := m.Body.(*raft.AppendEntriesReply)
	if facts.ReportsMismatch(reply) &&
		(l.unanswered != nil || l.slowed[trace.ClassAppendReply] == 0) {
		l.unanswered, p.link(m.To, m.From).rejected = nil, true
		return "mismatch"
	}
	if l.unanswered == nil {
		return ""
	}

	what := "reply"
	if vote, ok := m.Body.(*raft.RequestVoteReply); ok {
		what = "no"
		if vote.Granted {
			what = trace.ClassOf(m).String()
		}
	} else if isAppend {
		request, ok := l.unanswered.Body.(*raft.AppendEntries)
		switch {
		case !ok:
			return ""
		case !reply.Success:
			what = "no"
		case request.Heartbeat():
		case reply.Match <= request.PrevIndex:
			return "" // it answers a heartbeat while the entries are being saved
		default:
			what = "saved"
		}
	}

	if chunk, ok := m.Body.(*raft.InstallSnapshotReply); !ok || chunk.Installed {
		l.unanswered = nil
	}
	return what
}
