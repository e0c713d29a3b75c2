package attach

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
)

// firstListEvery is the polling interval for the member list until the first request succeeds.
const firstListEvery = 500 * time.Millisecond

// setMembers replaces the members of the etcd cluster.
func (c *Cluster) setMembers(members []etcd.Member) {
	slices.SortFunc(members, func(x, y etcd.Member) int {
		return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.ID, y.ID))
	})
	if len(members) > 0 {
		c.dropAnonymous()
	}
	before := c.members
	c.members = members
	if c.listed { // otherwise the configuration is unknown
		c.picture.setMembers(members)
	}
	var announced [][]string
	for _, m := range members {
		c.hub.Join(trace.Member{ID: c.picture.node(m.ID), EngineID: cmp.Or(m.Name, m.ID.String())})
		if c.states[m.ID] == nil {
			c.states[m.ID] = &memberState{}
		}
		announced = append(announced, m.Clients)
		c.hub.Found(c.picture.measure(c.picture.node(m.ID),
			[]trace.Fact{suffrageFact(c.listed)})...)
	}
	c.addresses.shared = sharedURLs(announced)
	for _, m := range before {
		if c.member(m.ID) == nil {
			delete(c.states, m.ID)
			node := c.picture.node(m.ID)
			c.hub.Found(c.picture.lose(node)...)
			c.hub.Leave(node)
			c.say("%s is no member any more", c.name(&m))
		}
	}
	c.reconcile()
}

// member returns the member with an ID, or nil.
func (c *Cluster) member(id etcd.ID) *etcd.Member {
	if k := slices.IndexFunc(c.members, func(m etcd.Member) bool { return m.ID == id }); k >= 0 {
		return &c.members[k]
	}
	return nil
}

// inferMembers adds the members that a response mentions, while the member list is not available.
func (c *Cluster) inferMembers(r *etcd.Raft) {
	members := slices.Clone(c.members)
	for _, id := range slices.AppendSeq([]etcd.ID{r.ID, r.Lead}, maps.Keys(r.Progress)) {
		if id != 0 && !slices.ContainsFunc(members,
			func(m etcd.Member) bool { return m.ID == id }) {
			members = append(members, etcd.Member{ID: id})
		}
	}
	if len(members) > len(c.members) {
		c.setMembers(members)
	}
}

// checkMapped returns an error if --member names something that is not a member.
func (c *Cluster) checkMapped(members []etcd.Member) error {
	var names, ids []string
	for _, m := range members {
		names, ids = append(names, cmp.Or(m.Name, m.ID.String())), append(ids, m.ID.String())
	}
	return checkMembers(c.cfg.Members, names, ids)
}

// name returns a member's name for the terminal.
func (c *Cluster) name(m *etcd.Member) string {
	node := c.picture.node(m.ID).String()
	if m.Name == node {
		return node
	}
	return fmt.Sprintf("%s (%s)", node, cmp.Or(m.Name, m.ID.String()))
}

// refresh requests the member list periodically. listed says whether there is one already.
func (c *Cluster) refresh(listed bool) {
	for {
		interval := listEvery
		switch {
		case c.relays != nil:
			interval = listPeersEvery
		case !listed:
			interval = firstListEvery
		}
		select {
		case <-time.After(interval):
		case <-c.ctx.Done():
			return
		}
		if c.relays != nil {
			c.listPeers()
			continue
		}
		urls := make(chan []string, 1)
		c.do(func() { urls <- c.listURLs() })
		select {
		case all := <-urls:
			listed = c.list(all) || listed
		case <-c.ctx.Done():
			return
		}
	}
}

// listURLs returns the URLs of the voters that respond, and then those that the operator has named.
// Learners do not serve the member list.
func (c *Cluster) listURLs() (urls []string) {
	for _, m := range c.members {
		if w := c.states[m.ID].source; w != nil && !m.Learner && !slices.Contains(urls, w.at) {
			urls = append(urls, w.at)
		}
	}
	for _, at := range c.cfg.URLs {
		if !slices.Contains(urls, at) {
			urls = append(urls, at)
		}
	}
	return urls
}

// list takes the members from the first URL that lists them, and reports whether one did.
func (c *Cluster) list(urls []string) bool {
	for _, at := range urls {
		ctx, cancel := context.WithTimeout(c.ctx, c.cfg.pollTimeout())
		cluster, members, err := c.etcd.Members(ctx, at)
		cancel()
		if err == nil && c.offerMembers(cluster, members) {
			return true
		}
		c.cfg.Log.Debug("could not read the member list", "url", at, "err", err)
	}
	return false
}

// offerMembers passes a member list to the loop, and reports whether it was this cluster's.
func (c *Cluster) offerMembers(cluster etcd.ID, members []etcd.Member) bool {
	taken := make(chan bool, 1)
	c.do(func() {
		c.id = cmp.Or(c.id, cluster)
		if taken <- cluster == c.id; cluster != c.id {
			return
		}
		if !c.listed {
			c.listed = true
			c.say("the member list is available now")
			if err := c.checkMapped(members); err != nil {
				c.say("%v", err)
			}
		}
		c.setMembers(members)
	})
	select {
	case ok := <-taken:
		return ok
	case <-c.ctx.Done():
		return false
	}
}
