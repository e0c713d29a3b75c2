package loop

import (
	"sync"

	"github.com/raftarium/raftarium/internal/explain/history"
)

// loadHistory returns the node's event history, including the events saved by previous runs.
func loadHistory(c *Config) *history.Ring {
	if c.History == nil {
		return &history.Ring{Mutex: &sync.Mutex{}}
	}
	if err := c.History.Load(); err != nil {
		c.Log.Warn("could not read the important events from before this start; the page will not "+
			"show them", "node", c.Raft.ID.String(), "err", err.Error())
	}
	return c.History.Ring
}

// saveHistory persists any new events in the history. It blocks on disk I/O.
func (n *Node) saveHistory() {
	if n.History == nil {
		return
	}
	if err := n.History.Save(); err != nil {
		n.Log.Debug("could not save the important events; it is tried again", "node", n.id.String(),
			"err", err.Error())
	}
}
