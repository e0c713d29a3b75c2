package attach

import (
	"time"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/raft/trace"
)

// beginHistory announces a new history in the terminal and the UI, and discards the model of the
// old one. why is the evidence. The caller then adds the members.
func (c *Cluster) beginHistory(why string) {
	text, _ := eventtext.Sentence(&trace.Event{Body: trace.NewHistory{Why: why}}, nil,
		eventtext.Voice{})
	c.printf("%s", text)
	c.hub.Found(c.model.flushHistory(timestamp(time.Now()), nil)...)
	c.hub.BeginHistory(why)
	boot, managed := c.model.boot, c.model.managed
	for _, id := range c.model.lastEvent {
		boot = max(boot, id.Boot)
	}
	c.model, c.continuity = newModel(boot+1), c.continuity.next()
	c.model.managed = managed
}
