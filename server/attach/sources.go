package attach

// This file decides which URLs of an etcd cluster are polled, and which of them is the source of
// each member's state. All of it runs in the loop.

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
	"github.com/raftarium/raftarium/server/internal/foreign/probe"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// memberState is what is known about how one member is reached.
type memberState struct {
	at     string   // its own URL; empty if none may be polled
	others []string // the URLs that it announces and that may not be polled
	// source is the watch whose samples are drawn, or nil if the member does not respond. Samples
	// from two watches could arrive out of order, or differ in detail.
	source *watch
	lastAt string       // where it has responded last; empty if it never has
	facts  []trace.Fact // from its last status
	reason string       // why it is not visible, as last printed; empty if it is
}

// takeStatus records the facts in a status, and whether it is from this cluster.
func (c *Cluster) takeStatus(w *watch, status *etcd.Status) {
	cluster := etcd.ID(status.Header.Cluster)
	c.id = cmp.Or(c.id, cluster)
	w.foreign = cluster != c.id
	if s := c.states[etcd.ID(status.Header.Member)]; s != nil && !w.foreign {
		s.facts = facts(status)
	}
}

// takeSample draws a sample, if it is from a member of this cluster and from that member's source.
func (c *Cluster) takeSample(w *watch, got sample) {
	r := &got.raft
	if got.status != nil {
		c.takeStatus(w, got.status)
	}
	if w.foreign {
		return
	}
	if !c.listed {
		c.inferMembers(r)
	}
	m, s := c.member(r.ID), c.states[r.ID]
	if m == nil {
		return
	}
	c.etcd.Trust(w.at)
	if !slices.Contains(w.visible, r.ID) {
		w.visible = append(w.visible, r.ID)
	}
	if slices.Contains(c.cfg.URLs, w.at) && !w.balanced() && c.addresses.heard[r.ID] == "" {
		c.addresses.heard[r.ID] = w.at
	}
	if s.source == nil || s.source.balanced() && !w.balanced() {
		s.source = w
	}
	if s.source != w {
		return
	}
	if s.lastAt = w.at; s.reason != "" {
		s.reason = ""
		c.say("%s answers", c.name(m))
	}
	c.draw(m, s, r)
}

// draw sends a member's state to the viewers, and prints a line for a new leader.
func (c *Cluster) draw(m *etcd.Member, s *memberState, r *etcd.Raft) {
	node := c.picture.node(m.ID)
	all := []trace.Fact{{Name: "Address", Value: strings.TrimPrefix(s.lastAt, "http://")}}
	if m.Name != "" && m.Name != node.String() {
		all = slices.Insert(all, 0, trace.Fact{Name: trace.FactName, Value: m.Name})
	}
	all = append(append(all, s.facts...), suffrageFact(c.listed))
	events := c.picture.find(*r)
	c.hub.Found(append(events, c.picture.measure(node, all)...)...)
	if leader, term := c.member(r.Lead), raft.Term(r.Term); leader != nil && term > c.leader {
		c.leader = term
		c.say("%s leads term %d", c.name(leader), term)
	}
}

// reconcile starts and stops watches, and reports the members that no watch sees.
func (c *Cluster) reconcile() {
	maps.DeleteFunc(c.addresses.heard, func(_ etcd.ID, at string) bool {
		return c.watches[at] != nil && c.watches[at].balanced()
	})
	urls := slices.Clone(c.cfg.URLs)
	if !c.listed { // the names of the members are unknown, so --member cannot be matched
		urls = slices.AppendSeq(urls, maps.Values(c.cfg.Members))
	}
	for i := range c.members {
		s := c.states[c.members[i].ID]
		if s.at, s.others = c.addresses.of(&c.members[i]); s.at != "" {
			urls = append(urls, s.at)
		}
		if c.relays != nil { // the list is from the peer ports that the operator has named
			c.etcd.Trust(s.at)
		}
	}
	for at, w := range c.watches {
		if !slices.Contains(urls, at) {
			w.stop()
			delete(c.watches, at)
		}
	}
	for _, at := range urls {
		if c.watches[at] == nil {
			c.watches[at] = c.watch(at, c.wanted(at))
		}
		c.watches[at].want.Store(int64(c.wanted(at)))
	}
	for i := range c.members {
		c.checkSource(&c.members[i])
	}
	if len(c.members) == 0 {
		c.drawAnonymous()
	}
}

// wanted returns how many members to search for behind a URL. It is 0 if the URL is known to be
// that of one member, or if every member responds at a URL of its own.
func (c *Cluster) wanted(at string) int {
	if !c.listed {
		return maxSearch
	}
	missing := slices.ContainsFunc(c.members, func(m etcd.Member) bool {
		w := c.states[m.ID].source
		return w == nil && c.addresses.heard[m.ID] == "" || w != nil && w.balanced()
	})
	w := c.watches[at]
	if w != nil && w.balanced() || missing && !c.addresses.identifies(at, c.members) {
		return len(c.members)
	}
	return 0
}

// checkSource replaces a source that no longer sees its member, or reports that there is none.
func (c *Cluster) checkSource(m *etcd.Member) {
	s := c.states[m.ID]
	if s.source != nil && s.source.sees(m.ID) {
		return
	}
	s.source = nil
	pending := false
	for _, w := range c.watches {
		if w.sees(m.ID) {
			s.source = w
			return
		}
		pending = pending || !w.polled && (w.at == s.at || w.want.Load() > 0)
	}
	if pending {
		return // a first round may still find it
	}
	reason, remedy, err := c.obstacle(m, s)
	node := c.picture.node(m.ID)
	// The host already prints a line when one of its processes is down or has not started yet.
	hostKnows := c.cfg.Host != nil && (c.picture.drawn[node] == nil || c.picture.down(node))
	c.hub.Found(c.picture.notVisible(node, reason, remedy)...)
	if reason == s.reason || hostKnows {
		return
	}
	s.reason = reason
	switch {
	case err != nil && c.picture.ours:
		c.say("%s is silent: %v", c.name(m), err)
	case probe.Away(err):
		c.say("%s %s", c.name(m), notVisibleLine(reason+" ("+cmp.Or(s.lastAt, s.at)+")", remedy))
	case err != nil:
		c.say("%s %s", c.name(m), notVisibleLine(err.Error(), remedy))
	default:
		c.say("%s %s", c.name(m), notVisibleLine(reason, remedy))
	}
}

// obstacle returns why a member is not visible, the flag that would help, and the error if a
// request has failed.
func (c *Cluster) obstacle(m *etcd.Member, s *memberState) (reason, remedy string, err error) {
	if s.lastAt == "" && c.addresses.mappedURL(m) == "" {
		remedy = memberFlag(cmp.Or(m.Name, m.ID.String()))
	}
	w := cmp.Or(c.watches[s.lastAt], c.watches[s.at])
	switch {
	case w == nil:
	case w.err != nil:
		if etcd.Responded(w.err) || errors.Is(w.err, etcd.ErrLoginPending) {
			remedy = "" // the address is right
		}
		return etcd.Reason(w.err), remedy, w.err
	case w.balanced():
		return fmt.Sprintf("it does not answer through the load balancer at %s", w.at), remedy, nil
	case slices.ContainsFunc(c.members, func(other etcd.Member) bool { return w.sees(other.ID) }):
		return fmt.Sprintf("another member answers at %s", w.at), remedy, nil
	default:
		return fmt.Sprintf("a member of another cluster answers at %s", w.at), remedy, nil
	}
	switch {
	case !c.listed:
		return "its URL is unknown without the member list", nameURL("its client URL"), nil
	case len(m.Clients) == 0:
		return reasonNotStarted, "", nil
	case len(s.others) == 0:
		return reasonSharedURL, remedy, nil
	}
	if at, err := ReadURL(s.others[0], false); err != nil || address.Loopback(hostOf(at)) {
		return reasonOtherHost, remedy, nil // that URL would not reach it from here
	}
	return reasonOtherHost, nameURL(s.others[0]) + ", or --cluster for all members", nil
}
