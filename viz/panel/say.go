package panel

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/ruleoff"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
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
		section = world.MessageSection(&sent.Message)
	}
	return Told{name(&b.header, world.Subject(ev)), text, section}
}

// sentence is world.Sentence without the reasons that the run's bug makes untrue.
func (b *Book) sentence(ev *trace.Event, before *trace.State) (text, section string) {
	text, section = world.Sentence(ev, before)
	return ruleoff.Trim(assessment.DisabledRule(&b.header), ev, text), section
}
