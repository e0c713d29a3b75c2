package check

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file keeps the checks sound when events are missing. A gap makes the state of a server
// unknown until a key frame reports it again. A gap also removes the receipts that order the events
// of different servers, so one server's state may be ahead of another's for a while. During that
// time only the checks in loadSpecs report violations.

// nobodyKnows stands for facts.untold while something may be made of which nobody tells.
const nobodyKnows = ^raft.Index(0)

// reorderFor is how long after a gap the events of different servers may be out of causal order.
const reorderFor = sampledFor

// unordered reports whether the current event may be out of causal order because of a gap.
func (c *Checker) unordered() bool { return c.now < c.orderedFrom }

// missed forgets what is no longer sure: of one server when it says so itself, else of all.
func (c *Checker) missed(n *node) {
	c.openGap()
	c.facts.newest, c.facts.untold = quorumFact{}, nobodyKnows
	if n != nil {
		n.armed = false
		return
	}
	for i := range c.nodes {
		c.nodes[i].armed, c.nodes[i].skipping = false, false
	}
}

func (c *Checker) openGap() { c.facts.gap, c.gapUntil = true, c.now+reorderFor }

// gapReported handles a Missed event of a server, or of a hub if n is nil.
func (c *Checker) gapReported(n *node, m *trace.Missed) {
	c.missed(n)
	if n != nil {
		n.skipping, n.resumes = m.Count == 0, true
	}
	if m.Why == trace.WhySampled {
		c.orderedFrom = c.now + reorderFor
	}
}

// updateCoverage passes an event to the Coverage, and handles the gaps that it reveals. It returns
// false if the event must be ignored.
func (c *Checker) updateCoverage(ev *trace.Event) (isNew bool) {
	isNew = c.cover.observe(ev)
	for _, id := range c.cover.revealed {
		c.gapRevealed(id)
	}
	return isNew
}

// gapRevealed handles a gap that no event has announced. The other servers' events that depend on
// the missing ones may follow at any time.
func (c *Checker) gapRevealed(id raft.NodeID) {
	n := c.nodeOf(id)
	c.missed(n)
	c.orderedFrom = c.now + reorderFor
	if n != nil && n.starting && c.at.Node == id { // it may have reported that it is in doubt
		n.starting, n.lost, n.lostVote, n.floor = false, lostLog{}, lostLog{}, savedFloor{}
	}
}

// inferred handles a message that is known only from its receipt. What led to it, such as a vote or
// a save, was not reported either, and a key frame that ends before it is out of date.
func (c *Checker) inferred(n *node, id trace.EventID) {
	c.missed(n)
	if id.Boot == n.boot && c.cover.limits&Adapted == 0 { // adapters do not number their messages
		n.reached = max(n.reached, id.N)
	}
}

// lostLastEvents reports whether a real server starts with a term, vote or entry that it never
// reported. A process that is killed loses the events that it had not sent yet.
func (c *Checker) lostLastEvents(n *node, s *trace.Started) bool {
	if c.cover.limits&RealServers == 0 || n.boot == 0 {
		return false
	}
	log := nodeLog{base: s.Base, runs: s.Runs}
	v, _ := n.recordedVote(s.Term)
	return s.Term > n.term || s.Vote != 0 && s.Vote != v.candidate ||
		!n.log.agrees(log.last().Index, log.last().Term)
}

// keyFrame takes over the state of the servers whose events were missed. A hub's key frame has all
// servers, so its state of a server that is still skipping events is out of date and is not used.
func (c *Checker) keyFrame(s *trace.State) {
	if s == nil {
		return
	}
	for i := range s.Nodes {
		f := &s.Nodes[i]
		c.compareChecksums(f.ID, f.Facts)
		n := c.nodeOf(f.ID)
		if n == nil || n.armed || n.skipping || !f.Known ||
			f.Boot == n.boot && f.LastN < n.reached {
			continue
		}
		if c.cover.server(f.ID).stream.isAheadOf(f) {
			continue
		}
		// If a hub has missed events, it may have made this key frame during a gap of a server that
		// was announced before a recording began.
		if n.resumes || s.Missed > 0 {
			c.orderedFrom = c.now + reorderFor
		}
		c.openGap()
		c.trackDoubt(n, f.Term)
		c.resumeElections(n, f)
		if c.ownServers {
			c.floorAtKeyFrame(n, f)
		}
		c.resume(n, f)
	}
	c.toldAgain()
	c.settleElections()
}

// resume resets the tracked state of a server from a key frame, which is a full copy of that
// server's state. Facts that a key frame does not contain get values that pass the checks.
func (c *Checker) resume(n *node, f *trace.NodeState) {
	*n = node{id: n.id, boot: f.Boot, armed: true, restarted: true, heardFrom: f.LastN,
		votes: n.votes, campaigns: n.campaigns, gone: n.gone, deaf: n.deaf, followed: n.followed,
		role: f.Role, term: f.Term, commit: f.Commit, applied: f.Applied,
		snapshot: f.Snapshot.Index, log: nodeLog{base: f.Log.Base, runs: slices.Clone(f.Log.Runs)},
		savedTerm: f.SavedTerm, savedVote: f.SavedVote, savedBy: c.at,
		doubtful: f.Doubtful, needed: true, echoesLost: true, floor: n.floor,
		doubtedUntil: n.doubtedUntil}
	n.durable = min(f.SavedLast.Index, n.log.last().Index)
	n.durableUnsure = !n.log.agrees(f.SavedLast.Index, f.SavedLast.Term)
	config := f.Config
	if config == "" && len(f.Members) > 0 {
		initial := raft.Configuration{Voters: f.Members}
		config = initial.Pack()
	}
	if config != "" {
		c.takeConfig(n, config, f.ConfigIndex)
	}
	if c.ownServers && f.Alive {
		c.checkResumedLog(n)
	}
	c.facts.choose(n, min(f.Commit, n.log.last().Index), c.at)
}

// checkResumedLog compares the log in a key frame with the entries that are known to be committed.
// The result does not depend on the order of events.
func (c *Checker) checkResumedLog(n *node) {
	c.agreesWithChosen(n, 1, min(n.commit, n.log.last().Index), "committed")
	if n.role == raft.Leader {
		c.electedComplete(n)
	}
}

// toldAgain notes, when enough is known of every server, up to where a leader may have made a
// configuration meanwhile: all behind that is told.
func (c *Checker) toldAgain() {
	if c.facts.untold != nobodyKnows {
		return
	}
	last := raft.Index(0)
	for i := range c.nodes {
		if !c.nodes[i].armed {
			return
		}
		last = max(last, c.nodes[i].log.last().Index)
	}
	c.facts.untold = last
}

// closeGap turns the checks back on that need the history of the cluster, once every member is
// known again. They then treat the current terms and logs as the ones that the run began with.
func (c *Checker) closeGap() {
	c.gapUntil = c.now + reorderFor/10 // the next attempt
	unknown := func(id raft.NodeID) bool { m := c.peek(id); return m == nil || !m.armed }
	for i := range c.nodes {
		if n := &c.nodes[i]; !n.armed || slices.ContainsFunc(n.conf.Members(), unknown) {
			return
		}
	}
	f := &c.facts
	f.gap, f.confsLost, f.resumed = false, true, 0
	for i := range c.nodes {
		n := &c.nodes[i]
		f.since, f.sinceIndex = max(f.since, n.term), max(f.sinceIndex, n.log.last().Index)
		if l := f.leaderOf(n.term); n.role == raft.Leader && l != nil && l.id == n.id {
			l.first, l.last, f.resumed = 1, n.log.last().Index, max(f.resumed, n.term)
		}
	}
}
