package panel

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/latencytext"
	"github.com/raftarium/raftarium/internal/explain/ruleoff"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
)

// Told is the sentence about one event: the name of its subject, the rest of the sentence, and the
// section of the paper.
type Told struct{ Name, Text, Section string }

// Tell says what the k-th event was, in the words of its row in the list if it has one.
func Tell(b *Book, k uint64, ev *trace.Event) Told {
	if r, ok := b.Row(k); ok {
		return Told{r.Name, r.Text, r.Section}
	}
	text, section := b.sentence(ev, nil)
	if b.yours != nil {
		text = forVisitor(text, ev, b.yours)
	}
	if sent, ok := ev.Body.(trace.Sent); ok {
		section = eventtext.MessageSection(&sent.Message)
	}
	return Told{name(&b.header, eventtext.Subject(ev)), text, section}
}

// sentence is world.Sentence without the reasons that the run's bug makes untrue, or that a real
// server cannot know. It adds that a real follower's refusal need not reach the client.
func (b *Book) sentence(ev *trace.Event, before *trace.State) (text, section string) {
	text, section = eventtext.Sentence(ev, before)
	text = ruleoff.Trim(assessment.DisabledRule(&b.header), ev, text)
	if b.header.Epoch == 0 { // only real servers have an epoch
		return text, section
	}
	if mayForward(ev) {
		text += "; it may forward the request to the leader"
	}
	return latencytext.WithoutCause(ev, text), section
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
	return narration.IsForwardable(why) && leader != 0 && leader != ev.ID.Node
}
