package panel

import (
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/raft/trace"
)

// Told is the sentence about one event: the name of its subject, the rest of the sentence, and the
// section of the paper.
type Told struct{ Name, Text, Section string }

// Tell says what the k-th event was, in the words of its row in the list if it has one.
func Tell(b *Book, k uint64, ev *trace.Event) Told {
	if r, ok := b.Row(k); ok {
		return Told{r.Name, r.Text, r.Section}
	}
	voice := eventtext.VoiceOf(&b.header)
	voice.Visitor = b.yours != nil && isVisitors(ev, b.yours)
	text, section := eventtext.Sentence(ev, nil, voice)
	if sent, ok := ev.Body.(trace.Sent); ok {
		section = eventtext.MessageSection(&sent.Message)
	}
	return Told{name(&b.header, eventtext.Subject(ev)), text, section}
}
