package attach

// This file begins a new history when an etcd cluster was restored, wiped or replaced. All of its
// code runs on the Cluster.loop goroutine.

import (
	"context"
	"time"

	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/tap"
)

// admit reports whether a sample may be published in the current history. If the sample shows that
// the history has ended, admit begins a new one.
func (c *Cluster) admit(w *poller, r *etcd.Raft) bool {
	o := observation{at: w.at, member: r.ID.String(), term: r.Term, commit: r.Commit,
		last: r.Progress[r.ID].Match, hasLeader: r.Lead != 0, lagging: r.Lagging}
	if o.hasLeader {
		o.leader = r.Lead.String()
	}

	hadOutage := c.continuity.urls[w.at] && w.err != nil
	// Without a member list, an unknown ID is expected at a new URL and behind a load balancer.
	expectsKnownID := c.listed || hadOutage || w.unknown
	unknown := c.member(r.ID) == nil && expectsKnownID
	w.unknown = unknown && c.member(r.Lead) == nil

	switch {
	case w.foreign:
		o.foreign = whyClusterID
	case w.unknown && (c.listed || o.hasLeader): // /debug/vars has no cluster ID
		o.foreign, o.indirect = whyMemberIDs, true
	}

	now := time.Now()
	if why := c.continuity.observe(now, o, len(c.members)); why != "" {
		c.reattach(w.at, why)
		return false
	}
	return o.foreign == "" && !c.continuity.undecided(now, o.member)
}

// admitMessage reports whether a relayed message may be published in the current history.
func (c *Cluster) admitMessage(m *tap.Message) bool {
	return (m.Type != tap.App && m.Type != tap.Heartbeat) ||
		!c.continuity.doubtsLeader(time.Now(), etcd.ID(m.From).String(), m.Term)
}

// reattach begins a new history with the cluster that responds at a URL. It blocks the loop for one
// request, during which there is no history that samples could be added to.
func (c *Cluster) reattach(at, why string) {
	ctx, cancel := context.WithTimeout(c.ctx, c.cfg.pollTimeout())
	defer cancel()
	cluster, members, err := c.etcd.Members(ctx, at)
	c.beginHistory(why)
	if err != nil {
		cluster, members = 0, nil
		c.printf("%v; continuing with less detail while that lasts", err)
	}
	for _, w := range c.pollers {
		w.stop() // it would mistake a new member ID at its URL for a load balancer
	}
	clear(c.pollers)
	clear(c.states)
	clear(c.addresses.responded)
	c.id, c.members, c.listed, c.printedTerm = cluster, nil, err == nil, 0
	c.setMembers(members)
}
