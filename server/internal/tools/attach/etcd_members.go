package attach

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// firstListInterval is the polling interval for the member list until the first request succeeds.
const firstListInterval = 500 * time.Millisecond

// setMembers replaces the member list, publishes added and removed members to the UI, and updates
// the pollers.
func (c *Cluster) setMembers(members []etcd.Member) {
	// The model assigns a node ID when it first sees a member. Sort the list, so that the members
	// that have no node ID yet get their node IDs in the order of their names.
	slices.SortFunc(members, func(x, y etcd.Member) int {
		return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.ID, y.ID))
	})
	if len(members) > 0 {
		c.dropPlaceholder()
	}

	before := c.members
	c.members = members
	if c.listed { // without the member list, the voters are unknown
		c.model.setMembers(members)
	}

	var announced [][]string
	for _, m := range members {
		c.hub.Join(trace.Member{ID: c.model.node(m.ID), EngineID: cmp.Or(m.Name, m.ID.String())})
		if c.states[m.ID] == nil {
			c.states[m.ID] = &memberState{}
		}
		announced = append(announced, m.Clients)
		c.hub.Found(c.model.setFacts(c.model.node(m.ID),
			[]trace.Fact{suffrageFact(c.listed)})...)
	}
	c.addresses.shared = sharedURLs(announced)

	for _, m := range before {
		if c.member(m.ID) == nil {
			delete(c.states, m.ID)
			node := c.model.node(m.ID)
			c.hub.Found(c.model.remove(node)...)
			c.hub.Leave(node)
			c.printf("%s is no member any more", c.name(&m))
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

// inferMembers adds the member IDs that appear in a Raft status. It is used while the member list
// is unavailable.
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

// checkMapped returns an error if a --member flag names an unknown member.
func (c *Cluster) checkMapped(members []etcd.Member) error {
	var names, ids []string
	for _, m := range members {
		names, ids = append(names, cmp.Or(m.Name, m.ID.String())), append(ids, m.ID.String())
	}
	return checkMembers(c.cfg.Members, names, ids)
}

// name returns a member's name for the terminal.
func (c *Cluster) name(m *etcd.Member) string {
	node := c.model.node(m.ID).String()
	if m.Name == node {
		return node
	}
	return fmt.Sprintf("%s (%s)", node, cmp.Or(m.Name, m.ID.String()))
}

// refresh polls the member list until the cluster is closed. The listed argument is true if the
// list has already been read once.
func (c *Cluster) refresh(listed bool) {
	for {
		interval := listInterval
		switch {
		case c.relays != nil:
			interval = listPeersInterval
		case !listed:
			interval = firstListInterval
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

// listURLs returns the URLs from which to request the member list: first those of responding
// voters, then those from the command line. Learners do not serve the member list.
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

// list requests the member list from each URL in turn until one request succeeds, and reports
// whether any did.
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

// offerMembers applies a member list on the loop goroutine. It returns false if the list belongs to
// another cluster.
func (c *Cluster) offerMembers(cluster etcd.ID, members []etcd.Member) bool {
	taken := make(chan bool, 1)
	c.do(func() {
		c.id = cmp.Or(c.id, cluster)
		taken <- cluster == c.id
		if cluster != c.id {
			return
		}
		if !c.listed {
			c.listed = true
			c.printf("the member list is available now")
			if err := c.checkMapped(members); err != nil {
				c.printf("%v", err)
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
