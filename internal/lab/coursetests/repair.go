package coursetests

// This file has the tests in which followers must catch up, or replace long conflicting logs.

import "github.com/raftarium/raftarium/raft"

// absentFollower requires prompt agreements while a follower is disconnected, and an agreement of
// all servers after it has returned.
func absentFollower(c *cluster) {
	c.agreeOnce(c.newCommand(), 3)
	c.connectOnly(c.others(c.others(c.awaitLeader())[0])...)
	for i := range 4 {
		if i == 2 {
			c.sleep(raft.Second)
		}
		c.agreeOnce(c.newCommand(), 2)
	}
	c.connectOnly(c.servers...)
	c.agree(3)
}

// conflictingLogs twice leaves two of five servers with entries that cannot commit, while the other
// three commit as many. Each pair then has to replace its entries.
func conflictingLogs(c *cluster) {
	const entries = 50
	diverge := func(leader, follower *server, majority ...*server) {
		c.connectOnly(leader, follower)
		for range entries {
			c.start(leader, c.newCommand())
		}
		c.sleep(raft.Second / 2)
		c.connectOnly(majority...)
		for range entries {
			c.agree(len(majority))
		}
	}
	c.agree(len(c.servers))
	first := c.awaitLeader()
	rest := c.others(first)
	diverge(first, rest[0], rest[1:]...)

	second := c.awaitLeader()
	var followers []*server
	for _, s := range c.connected() {
		if s != second {
			followers = append(followers, s)
		}
	}
	diverge(second, followers[1], first, rest[0], followers[0])
	c.connectOnly(c.servers...)
	c.agree(len(c.servers))
}

// leaderChurn keeps submitting commands to every leader, and disconnects leaders soon after their
// election. Disconnected leaders collect hundreds of entries that conflict with each other. At the
// end all servers must agree, although the network still loses messages and holds back replies.
func leaderChurn(c *cluster) {
	const rounds, orderedRounds, quorum = 1000, 200, 3
	const shortPause, longPause = 12 * raft.Millisecond, 500 * raft.Millisecond

	c.lossy = true
	c.agree(1)

	for round := 0; round < rounds && !c.ended(); round++ {
		c.reordering = round >= orderedRounds
		var leader *server
		for _, s := range c.servers {
			if _, ok := c.start(s, c.newCommand()); ok && s.connected {
				leader = s
			}
		}

		pause := shortPause
		if c.oneIn(10) {
			pause = longPause
		}
		c.sleep(c.between(0, pause))

		if leader != nil && c.oneIn(2) {
			leader.connected = false
		}
		if len(c.connected()) < quorum {
			c.servers[c.rand.Below(int64(len(c.servers)))].connected = true
		}
	}

	c.connectOnly(c.servers...)
	c.agree(len(c.servers))
}
