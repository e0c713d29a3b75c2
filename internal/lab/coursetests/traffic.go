package coursetests

// This file has the tests that count log entries, messages and bytes on a network without faults.

import (
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// firstIndexes requires that the first commands have the indexes 1, 2 and 3. That rules out a no-op
// entry after an election, which Raft allows.
func firstIndexes(c *cluster) {
	for want := int64(1); want <= 3; want++ {
		if got := c.agreeOnce(c.newCommand(), len(c.servers)); got != want {
			c.fail("Start returned index %d for command number %d; the test requires index %[2]d, "+
				"so it allows no other entries, such as a no-op after an election", got, want)
		}
	}
}

// byteCount checks how many bytes are sent to replicate ten large commands. The lab's commands are
// integers, so it counts how often each is sent and adds the size of the course's commands.
func byteCount(c *cluster) {
	const commands, commandBytes, maxBytes = 10, 5000, 200_000
	c.agreeOnce(c.newCommand(), len(c.servers))
	c.bytes, c.commands = 0, 739_164_000 // no other number in a message resembles these commands
	for range commands {
		command := c.newCommand()
		c.tracked = append(c.tracked, strconv.AppendInt(nil, command, 10))
		c.agreeOnce(command, len(c.servers))
	}
	total := c.bytes + c.copies*commandBytes
	c.limit(total, maxBytes, "the servers sent about %d kB for %d commands of %d kB, and each "+
		"command %.1f times on average; the test allows %d kB", total/1000, commands,
		commandBytes/1000, float64(c.copies)/commands, maxBytes/1000)
}

// messageCount checks the number of RPCs in the first election, in a burst of commands, and in an
// idle second.
func messageCount(c *cluster) {
	const maxElection, maxIdle, tries, backoff = 30, 60, 5, 3 * raft.Second
	c.awaitLeader()
	c.limit(c.requests, maxElection, "the servers sent %d RPCs in the first %s, until the test "+
		"found a leader; it allows %d", c.requests, seconds(c.now), maxElection)
	for try := 1; !c.ended() && !burst(c); try++ {
		if try == tries {
			c.fail("the term changed during each of %d bursts of commands; the test needs one "+
				"burst without a change", tries)
		}
		c.sleep(backoff)
	}
	before := c.requests
	c.sleep(raft.Second)
	c.limit(c.requests-before, maxIdle, "the servers sent %d RPCs in an idle second; the test "+
		"allows %d", c.requests-before, maxIdle)
}

// burst submits commands back to back, and fails the run if the servers need too many RPCs to apply
// them. If the term changes meanwhile, it returns false without checking the count.
func burst(c *cluster) bool {
	// The test does not wait for the last command. It polls with exponential backoff.
	const commands, maxRequests = 12, 42
	const firstPoll, maxPoll, maxWait = 10 * raft.Millisecond, raft.Second, 30 * raft.Second

	leader := c.awaitLeader()
	term, before, began := leader.term, c.requests, c.now
	changed := func() bool {
		return slices.ContainsFunc(c.servers, func(s *server) bool { return s.term != term })
	}

	results := c.startBurst(leader, commands)
	if slices.ContainsFunc(results, func(r step.CourseBody) bool { return !r.Leader }) {
		return false
	}

	awaited := results[commands-2]
	for poll := firstPoll; c.applications(awaited.Index, awaited.Command) < len(c.servers); {
		if c.now-began > maxWait {
			c.stall("a burst of %d commands was not applied within %s", commands, seconds(maxWait))
		}
		c.sleep(poll)
		if changed() || c.ended() {
			return false
		}
		poll = min(2*poll, maxPoll)
	}
	if changed() {
		return false
	}

	count := c.requests - before
	c.limit(count, maxRequests, "the servers sent %d RPCs for %d commands; the test allows %d",
		count, commands, maxRequests)
	if count > maxRequests && count <= 2*maxRequests {
		// In one process, how many commands share a request depends on how goroutines are
		// scheduled. With a remote tester, a slower machine only adds heartbeats.
		c.uncertain = !c.Program.Info().Tester.Remote
	}
	return true
}

// startBurst calls Start count times, and returns the results. If the course's tester calls Start
// by RPC, the leader's goroutines run between the calls. Otherwise, or if c.inLab is set, the calls
// follow without a pause, so one AppendEntries request may carry all commands.
func (c *cluster) startBurst(leader *server, count int) (results []step.CourseBody) {
	first := c.commands + 1
	c.commands += int64(count)
	if c.inLab != nil || !c.Program.Info().Tester.Remote {
		return c.startMany(leader, first, count)
	}
	for command := first; command <= c.commands; command++ {
		results = append(results, c.startMany(leader, command, 1)...)
	}
	return results
}
