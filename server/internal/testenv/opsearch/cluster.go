package opsearch

// This file has the simulated clock and the connections between servers.

import (
	"fmt"
	"io"
	"slices"
	"sort"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
)

const (
	maxServers = 5
	groups     = 2 // the first group, and one that a move adds
	groupName  = "orders"

	networkDelay   = raft.Millisecond
	logWriteDelay  = 2 * raft.Millisecond
	fileWriteDelay = 5 * raft.Millisecond
	persistTime    = 2*fileWriteDelay + networkDelay // a write may have to wait for another
	announceDelay  = 200 * raft.Millisecond          // for the record of an additional group
	maxDialBackoff = 500 * raft.Millisecond
	pollInterval   = 20 * raft.Millisecond
	moveTime       = 2500 * raft.Millisecond // enough for an empty server to elect itself
)

// cluster is the state of one run.
type cluster struct {
	*Sequence
	result  Result
	log     io.Writer // receives a description of the run; may be nil
	servers []*server
	links   [maxServers + 1][maxServers + 1]*link // nil unless one of the two servers dials

	now   raft.Time
	tasks []task // sorted by time
	// writesLeft is the number of disk writes until the next move interrupts the current one. It is
	// negative if there is no interruption.
	writesLeft int

	founders  []raft.NodeID
	histories [groups]history
	added     *addedGroup    // nil until a move adds the second group
	pending   *pendingChange // the last membership change, until it has succeeded
	saved     map[savedEntry]bool

	upgraded bool // the servers have started on the directories of an earlier release
	lostHalf bool // half of the voters of an uncommitted configuration have lost data
}

type task struct {
	at  raft.Time
	run func()
}

// link is the connection between two servers.
type link struct{ up bool }

func newCluster(s *Sequence, log io.Writer) *cluster {
	c := &cluster{Sequence: s, log: log, now: raft.Second, writesLeft: -1,
		saved: map[savedEntry]bool{}}
	for id := raft.NodeID(1); id <= maxServers; id++ {
		c.servers = append(c.servers, &server{cluster: c, id: id})
		if int(id) <= s.Start.Founders {
			c.founders = append(c.founders, id)
		}
	}
	return c
}

func (c *cluster) server(id raft.NodeID) *server { return c.servers[id-1] }

func (c *cluster) logf(format string, args ...any) {
	if c.log != nil {
		fmt.Fprintf(c.log, "%7d ms  %s\n", c.now/raft.Millisecond, fmt.Sprintf(format, args...))
	}
}

// replicas iterates over the running replicas of all groups.
func (c *cluster) replicas(yield func(*replica) bool) {
	for _, s := range c.servers {
		for _, r := range s.replicas {
			if r != nil && !yield(r) {
				return
			}
		}
	}
}

// after schedules a function. Functions with the same time run in the order of scheduling.
func (c *cluster) after(delay raft.Time, run func()) {
	at := c.now + delay
	i := sort.Search(len(c.tasks), func(i int) bool { return c.tasks[i].at > at })
	c.tasks = slices.Insert(c.tasks, i, task{at, run})
}

func (c *cluster) interrupted() bool { return c.writesLeft == 0 || c.result.ended() }

// runUntil advances the time until done returns true, and reports whether that happened within the
// limit and without an interruption.
func (c *cluster) runUntil(limit raft.Time, done func() bool) bool {
	for end := c.now + limit; c.now < end && !c.interrupted(); {
		c.dial()
		c.reconcileGroups()
		c.advance(c.now + pollInterval)
		if done() {
			return true
		}
	}
	return false
}

// advance runs the tasks and the timers up to the given time.
func (c *cluster) advance(end raft.Time) {
	for !c.interrupted() {
		var due *replica
		at := end
		for r := range c.replicas {
			if wake := r.host.Wake(); wake < at {
				due, at = r, wake
			}
		}
		if len(c.tasks) > 0 && c.tasks[0].at <= at {
			t := c.tasks[0]
			c.now, c.tasks = max(c.now, t.at), slices.Delete(c.tasks, 0, 1)
			t.run()
			continue
		}
		c.now = max(c.now, at)
		if due == nil {
			return
		}
		due.step()
	}
}

// dial connects each server to the members of its configurations, and to its holders. A server that
// has been running for a while is in its backoff, so it reaches a restarted peer only after a
// delay.
func (c *cluster) dial() {
	for r := range c.replicas {
		for _, id := range append(slices.Clip(r.members), r.gate.view.Holders...) {
			from, to := r.server, c.server(id)
			if from == to || c.links[from.id][id] != nil || !to.running() ||
				from.isolated != to.isolated {
				continue
			}
			l, delay := &link{}, networkDelay
			if first := to.replicas[0]; !slices.Contains(first.members, from.id) &&
				to.startedAt > from.startedAt {
				random := rng.New(c.Seed).Split("dial", uint64(from.id)<<32|uint64(to.boot))
				delay += raft.Time(random.Uint64() % uint64(maxDialBackoff))
			}
			c.links[from.id][id], c.links[id][from.id] = l, l
			c.after(delay, func() {
				l.up = true
				if c.links[from.id][id] == l {
					from.sendHello(to, networkDelay)
					to.sendHello(from, networkDelay)
				}
			})
		}
	}
}

func (c *cluster) connected(a, b raft.NodeID) bool {
	return c.links[a][b] != nil && c.links[a][b].up
}

func (c *cluster) disconnect(id raft.NodeID) {
	for peer := range c.links {
		c.links[id][peer], c.links[peer][id] = nil, nil
	}
}

// transmit calls arrive after a delay, unless the connection is down by then.
func (c *cluster) transmit(from, to raft.NodeID, delay raft.Time, arrive func()) {
	if l := c.links[from][to]; c.connected(from, to) {
		c.after(delay, func() {
			if c.links[from][to] == l {
				arrive()
			}
		})
	}
}

// leader returns the leader with the highest term in a group of the original cluster, or nil.
func (c *cluster) leader(group int) (leader *replica) {
	for r := range c.replicas {
		leadsGroup := r.group == group && r.status.Role == raft.Leader && !r.server.stray
		if leadsGroup && (leader == nil || r.status.Term > leader.status.Term) {
			leader = r
		}
	}
	return leader
}

// idle reports whether nothing will happen before the next move: each running server has caught up
// with its leader, or is not a member and has nothing left to try.
func (c *cluster) idle() bool {
	for r := range c.replicas {
		leader, first := c.leader(r.group), c.leader(0)
		switch id := r.server.id; {
		case leader == nil || first == nil || leader.status.Config != first.status.Config,
			leader.status.Changing || !leader.reachesQuorum() || r.server.lacksGroup():
			return false
		case !leader.config.Member(id) && r.hasGivenUp():
		case !r.follows(leader):
			return false
		}
	}
	return len(c.tasks) == 0
}
