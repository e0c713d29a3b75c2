package coursetests

// This file has the two things for which the course's tests wait: a leader, and an agreement.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
)

const (
	// A test polls for a leader leaderPolls times, at intervals of about leaderPoll.
	leaderPolls = 10
	leaderPoll  = 500 * raft.Millisecond

	// After a leader has accepted a command, a test waits up to attemptLimit for it to be applied.
	// A test that retries starts new attempts until agreementLimit has elapsed.
	attemptLimit   = 2 * raft.Second
	agreementLimit = 10 * raft.Second
	appliedPoll    = 20 * raft.Millisecond
	startPoll      = 50 * raft.Millisecond
	// If a command is not applied within the test's timeout, the run has failed, but the lab keeps
	// simulating to measure how long the command really takes. It stops when overtimeLimit has
	// elapsed since the first attempt, or after overtimeWork further process steps (see maxWork).
	overtimeLimit = 30 * raft.Second
	overtimeWork  = 20_000

	// With step.Tester.Remote, a call of Start is one round trip to the server's process. An RPC
	// between servers passes through the tester, so it is two such round trips.
	minRemoteStart = 2 * minLatency
	maxRemoteStart = maxLatency - minLatency

	// minRepairRounds is the minimum number of rejected appends to attribute a delay to log repair.
	minRepairRounds = 8
)

// awaitLeader returns the connected leader with the highest term. If there is none in time, it
// fails the run and returns an arbitrary server.
func (c *cluster) awaitLeader() *server {
	for range leaderPolls {
		c.sleep(c.between(leaderPoll*9/10, leaderPoll*11/10))
		var leader *server
		for _, s := range c.connected() {
			if s.leader && (leader == nil || s.term > leader.term) {
				leader = s
			}
		}
		if leader != nil {
			return leader
		}
	}
	c.stall("%d connected servers had no leader in %d checks; the test allows about %s",
		len(c.connected()), leaderPolls, seconds(leaderPolls*leaderPoll))
	return c.servers[0]
}

func (c *cluster) newCommand() int64 {
	c.commands++
	return c.commands
}

// start calls Start on a server, and returns the command's index if the server is a leader.
func (c *cluster) start(s *server, command int64) (index int64, ok bool) {
	result := c.startMany(s, command, 1)[0]
	return result.Index, result.Leader
}

// startMany calls Start on a server with count consecutive commands, without a pause between the
// calls, and returns the results. They are zero if a call does not return.
func (c *cluster) startMany(s *server, first int64, count int) []step.CourseBody {
	s.started = nil
	for command := first; command < first+int64(count); command++ {
		c.judge.Starting(command)
	}
	if c.inLab == nil {
		c.tell(s, step.CourseBody{Type: step.CourseStart, Command: first, More: int64(count - 1)})
	} else {
		c.sleep(0) // passes on changed connections
		if !c.writeInLab(s, first, count) {
			return make([]step.CourseBody, count)
		}
	}
	if !c.runUntil(testLimit, func() bool { return len(s.started) == count }) {
		c.fail("a call of Start on %v did not return within %s", s, seconds(testLimit))
		return make([]step.CourseBody, count)
	}
	if c.Program.Info().Tester.Remote {
		c.sleep(c.between(minRemoteStart, maxRemoteStart))
	} else {
		c.sleep(c.between(1, minLatency)) // the time that the calls take
	}
	return s.started
}

// applications returns how many servers have applied a command at an index.
func (c *cluster) applications(index, command int64) (count int) {
	for _, s := range c.servers {
		if s.applied[index] == command {
			count++
		}
	}
	return count
}

// agreement is a command that a number of servers must apply.
type agreement struct {
	command int64
	servers int
	retries bool // the command is submitted again if an attempt fails

	began     raft.Time
	elections int   // cluster.elections at the beginning
	asked     int   // the server on which Start was last called
	index     int64 // the command's index in the latest attempt
}

// agree submits a new command until the given number of servers have applied it, and fails the run
// if that takes too long.
func (c *cluster) agree(servers int) {
	c.await(&agreement{command: c.newCommand(), servers: servers, retries: true})
}

// agreeOnce is like agree, but stops submitting the command when a leader has accepted it. It
// returns the command's index.
func (c *cluster) agreeOnce(command int64, servers int) int64 {
	a := &agreement{command: command, servers: servers, retries: c.isEarlyEdition()}
	c.await(a)
	return a.index
}

func (c *cluster) await(a *agreement) {
	a.began, a.elections = c.now, c.elections
	for _, s := range c.servers {
		s.rejections = 0
	}
	if c.attemptUntil(a, agreementLimit) || c.ended() {
		c.narrow = c.narrow || c.now-a.began > agreementLimit/2
		return
	}
	limit, reached := agreementLimit, false
	if !a.retries && a.index != 0 {
		limit = attemptLimit
	}
	if c.overtime && a.retries {
		c.budget = c.work + overtimeWork
		reached = c.attemptUntil(a, overtimeLimit)
	}
	if c.problem == "" { // the run has failed even if that measurement was cut short
		c.outcome = outcome{problem: c.describe(a, reached, limit), stalled: !reached}
	}
}

// attemptUntil begins attempts until the agreement is reached or is older than limit, and reports
// whether it was reached.
func (c *cluster) attemptUntil(a *agreement, limit raft.Time) bool {
	for c.now-a.began < limit && !c.ended() {
		if !c.submit(a) {
			c.sleep(startPoll)
			continue
		}
		for end := c.now + attemptLimit; c.now < end && !c.ended(); c.sleep(appliedPoll) {
			if c.applications(a.index, a.command) >= a.servers {
				return true
			}
		}
		if !a.retries {
			break
		}
	}
	return false
}

// submit offers the command to the connected servers in turn, and reports whether one accepted it.
func (c *cluster) submit(a *agreement) bool {
	for range c.servers {
		a.asked = (a.asked + 1) % len(c.servers)
		if s := c.servers[a.asked]; s.connected {
			if index, ok := c.start(s, a.command); ok {
				a.index = index
				return true
			}
		}
	}
	return false
}

// describe returns the measurements of an agreement that has missed its limit. It names a log
// repair only if a server was still rejecting appends in the last attempt before the limit.
func (c *cluster) describe(a *agreement, reached bool, limit raft.Time) string {
	slowest := slices.MaxFunc(c.servers, func(x, y *server) int {
		return x.rejections - y.rejections
	})
	repairs := slowest.rejections >= minRepairRounds &&
		slowest.rejectedAt-a.began > limit-attemptLimit
	elapsed := seconds(c.now - a.began)

	var text string
	switch {
	case repairs && reached:
		text = fmt.Sprintf("%v needed %d round trips and %s to repair its log, and the agreement "+
			"took %s", slowest, slowest.rejections, seconds(slowest.rejectedAt-a.began), elapsed)
	case repairs && c.now-slowest.rejectedAt < attemptLimit:
		text = fmt.Sprintf("%v had not repaired its log after %d round trips and %s", slowest,
			slowest.rejections, elapsed)
	case reached:
		text = fmt.Sprintf("%d servers needed %s to apply a new command", a.servers, elapsed)
	case a.index == 0:
		text = fmt.Sprintf("no server accepted a command for %s", elapsed)
	case a.servers == 1:
		text = fmt.Sprintf("no server had applied a new command after %s", elapsed)
	default:
		text = fmt.Sprintf("%d of %d servers had applied a new command after %s",
			c.applications(a.index, a.command), a.servers, elapsed)
	}

	if n := c.elections - a.elections; n > 1 {
		text += ", with " + humanize.Count(n, "change") + " of leader"
	}
	return text + "; the test allows " + seconds(limit)
}

// seconds formats a duration, with one decimal unless it is a whole number of seconds.
func seconds(t raft.Time) string {
	const tenth = raft.Second / 10
	return fmt.Sprintf("%g s", float64((t+tenth/2)/tenth)/10)
}
