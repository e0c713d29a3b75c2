package coursetests

// This file models the network of the course's tests. Unlike the lab's usual network it has almost
// no latency, never duplicates a message, and delays replies but not requests for a long time.

import (
	"bytes"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

const (
	// The course's servers share a machine, so a message takes only the time to encode and decode.
	minLatency = 30 * raft.Microsecond
	maxLatency = 150 * raft.Microsecond
	// maxUnreachable is the longest time for which a call to or from a disconnected server blocks.
	maxUnreachable = 7 * raft.Second

	// A lossy network delays each request by up to maxLossyDelay. It loses one in lossOneIn
	// requests and as many replies, and the call then fails at once.
	maxLossyDelay = 26 * raft.Millisecond
	lossOneIn     = 10
	// A reordering network holds two of three replies for minHold plus up to maxExtraHold. Short
	// holds are more likely than long ones.
	minHold      = 200 * raft.Millisecond
	maxExtraHold = 2 * raft.Second
)

// network holds the settings and the counters of the network.
type network struct {
	lossy, reordering bool
	calls             map[callKey]string // the method of each request that is being handled

	// linked lists the connected servers, and linkedAt is when that list last changed. faults
	// counts the changes that disconnected a server.
	linked   []raft.NodeID
	linkedAt raft.Time
	faults   int

	messages int // the number of requests and replies that were sent
	requests int // the number of requests that have reached a server
	bytes    int // the total length of all messages, as JSON
	// tracked holds commands in decimal, and copies counts how often messages have carried them.
	tracked [][]byte
	copies  int
}

// callKey identifies a call by its caller and its message ID.
type callKey struct {
	caller *server
	id     string
}

// route handles a message that one server has sent to another.
func (c *cluster) route(from *server, raw *dialect.Raw, line []byte) {
	i := slices.IndexFunc(c.servers, func(s *server) bool { return s.address == raw.Dest })
	if i < 0 {
		return
	}
	c.messages++
	c.bytes += len(line)
	for _, command := range c.tracked {
		c.copies += bytes.Count(line, command)
	}
	if id := raw.InReplyTo(); id != "" {
		c.sendReply(callKey{c.servers[i], id}, from, raw, line)
	} else {
		c.sendRequest(callKey{from, raw.ID()}, c.servers[i], raw.Type(), line)
	}
}

func (c *cluster) sendRequest(call callKey, to *server, method string, line []byte) {
	delay := c.between(minLatency, maxLatency)
	if !call.caller.connected || !to.connected {
		c.failCall(call, delay+c.between(0, maxUnreachable))
		return
	}
	if c.lossy {
		delay += c.between(0, maxLossyDelay)
		if c.oneIn(lossOneIn) {
			c.failCall(call, delay)
			return
		}
	}
	c.after(delay, func() { // the request arrives even if a server is disconnected meanwhile
		c.requests++
		c.calls[call], to.received = method, receipt{c.now, call.caller, method}
		c.step(to, line)
	})
}

func (c *cluster) sendReply(call callKey, from *server, raw *dialect.Raw, line []byte) {
	if m := c.reader.Reply(raw, c.calls[call]); m.Kind == dialect.Append && m.Answer == dialect.No {
		from.rejections, from.rejectedAt = from.rejections+1, c.now
	}
	delete(c.calls, call)
	delay := c.between(minLatency, maxLatency)
	if !call.caller.connected || !from.connected || (c.lossy && c.oneIn(lossOneIn)) {
		c.failCall(call, delay)
		return
	}
	if c.reordering {
		delay += c.replyHold()
	}
	name := raw.Type()
	c.after(delay, func() {
		call.caller.received = receipt{c.now, from, name}
		c.step(call.caller, line)
	})
}

// replyHold returns how long a reordering network holds back a reply.
func (c *cluster) replyHold() raft.Time {
	if c.oneIn(3) {
		return 0
	}
	return minHold + c.between(0, c.between(0, maxExtraHold))
}

// failCall makes a Call return false after a delay.
func (c *cluster) failCall(call callKey, delay raft.Time) {
	id, _ := strconv.ParseInt(call.id, 10, 64) // the harness creates the IDs
	failure := step.CourseBody{Type: step.CourseFail, MsgID: id}
	c.after(delay, func() { c.tell(call.caller, failure) })
}

// connectOnly connects the given servers to each other, and disconnects all others.
func (c *cluster) connectOnly(servers ...*server) {
	for _, s := range c.servers {
		s.connected = slices.Contains(servers, s)
	}
}

// noteConnections updates linked, and reports whether the test has changed the connections.
func (c *cluster) noteConnections() bool {
	var ids []raft.NodeID
	for _, s := range c.connected() {
		ids = append(ids, s.node())
	}
	if slices.Equal(ids, c.linked) || c.ended() {
		return false
	}
	if slices.ContainsFunc(c.linked, func(id raft.NodeID) bool {
		return !slices.Contains(ids,
			id)
	}) {
		c.faults++
	}
	c.linked, c.linkedAt = ids, c.now
	return true
}

// connected returns the servers that are connected.
func (c *cluster) connected() []*server {
	return slices.DeleteFunc(slices.Clone(c.servers), func(s *server) bool { return !s.connected })
}

// others returns all servers except one, beginning with the server after it.
func (c *cluster) others(s *server) []*server {
	return slices.Concat(c.servers[s.id+1:], c.servers[:s.id])
}
