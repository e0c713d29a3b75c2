package coursetests

// This file has the test in which several clients wait for their commands at the same time.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// client is an agreement that proceeds alongside others.
type client struct {
	agreement
	due raft.Time // when the next attempt begins
}

// concurrentClients submits rounds of commands on a lossy network. A round begins when a server has
// applied the first command of the previous round, and the clients of the others keep waiting.
func concurrentClients(c *cluster) {
	const rounds, perRound = 49, 5
	var waiting []*client
	c.lossy = true
	for range rounds {
		for range perRound {
			waiting = append(waiting, &client{command: c.newCommand(),
				servers: 1, retries: true, began: c.now, elections: c.elections})
		}
		for first := waiting[len(waiting)-perRound]; slices.Contains(waiting, first); {
			waiting = c.pollClients(waiting)
		}
	}
	for c.lossy = false; len(waiting) > 0; {
		waiting = c.pollClients(waiting)
	}
	c.agree(len(c.servers))
}

// pollClients begins the attempts that are due, waits for one poll, and returns the clients whose
// commands are not applied yet. It returns nil if the run has ended.
func (c *cluster) pollClients(waiting []*client) []*client {
	for _, w := range waiting {
		switch {
		case c.now < w.due:
		case c.now-w.began >= agreementLimit:
			for _, s := range c.servers {
				s.rejections = 0 // they were not counted for this agreement alone
			}
			c.stall("%s", c.describe(&w.agreement, false, agreementLimit))
		case c.submit(&w.agreement):
			w.due = c.now + attemptLimit
		default:
			w.due = c.now + startPoll
		}
	}
	c.sleep(appliedPoll)
	if c.ended() {
		return nil
	}
	return slices.DeleteFunc(waiting, func(w *client) bool {
		c.narrow = c.narrow || c.now-w.began > agreementLimit/2
		return c.applications(w.index, w.command) >= w.servers
	})
}
