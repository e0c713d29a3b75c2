package attach

// This file decides which URLs of an etcd cluster are polled, and which poller supplies each
// member's state. All of its code runs on the Cluster.loop goroutine.

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// memberState tracks how one etcd member is reached.
type memberState struct {
	at     string   // the member's own URL; empty if none is allowed
	others []string // advertised URLs that are not allowed
	// source is the poller whose samples are published, or nil if the member does not respond. Only
	// one poller is used, because samples from two pollers could arrive out of order or differ in
	// detail.
	source *poller
	lastAt string       // the URL of the last response; empty if there was none
	facts  []trace.Fact // from the last status
	reason string       // the last printed reason why the member is not visible, or ""

	// These fields are the input of the rules; see inference.Sample.
	errors                  []string
	latencies               []raft.Time
	respondedAt, leadsSince raft.Time
}

// pollerOf returns the poller at which a member last responded or is expected, or nil.
func (c *Cluster) pollerOf(s *memberState) *poller {
	return cmp.Or(c.pollers[s.lastAt], c.pollers[s.at])
}

// handleStatus stores a member's version, database size and alarms, and records whether the
// poller's URL belongs to a different cluster.
func (c *Cluster) handleStatus(w *poller, status *etcd.Status) {
	cluster := etcd.ID(status.Header.Cluster)
	c.id = cmp.Or(c.id, cluster)
	w.foreign = cluster != c.id
	if s := c.states[etcd.ID(status.Header.Member)]; s != nil && !w.foreign {
		s.facts, s.errors = facts(status), status.Errors
	}
}

// handleTimeout records a poll that has timed out as a slow poll of the member at its URL.
func (c *Cluster) handleTimeout(w *poller) {
	for _, s := range c.states {
		if s.lastAt == w.at && !w.balanced() {
			s.latencies = append(s.latencies, raft.Time(c.cfg.pollTimeout().Microseconds()))
		}
	}
}

// handleSample publishes a sample. It ignores samples from other clusters, and from pollers that
// are not the member's current source.
func (c *Cluster) handleSample(w *poller, got sample) {
	r := &got.raft
	if got.status != nil {
		c.handleStatus(w, got.status)
	}
	if !c.admit(w, r) {
		return
	}

	if !c.listed {
		c.inferMembers(r)
	}
	m, s := c.member(r.ID), c.states[r.ID]
	if m == nil {
		return
	}

	// A member in c.members has responded at w.at, so allow the client to send the password to that
	// URL.
	c.etcd.Trust(w.at)
	if !slices.Contains(w.visible, r.ID) {
		w.visible = append(w.visible, r.ID)
	}
	if slices.Contains(c.cfg.URLs, w.at) && !w.balanced() && c.addresses.responded[r.ID] == "" {
		c.addresses.responded[r.ID] = w.at
	}

	if s.source == nil || (s.source.balanced() && !w.balanced()) {
		s.source = w
	}
	if s.source != w {
		return
	}

	s.lastAt, s.respondedAt = w.at, timestamp(time.Now())
	s.latencies = append(s.latencies, raft.Time(got.took.Microseconds()))
	if s.reason != "" {
		s.reason = ""
		c.printf("%s answers", c.name(m))
	}
	c.publish(m, s, r)
}

// publish sends a member's state to the UI, and prints a line if there is a new leader.
func (c *Cluster) publish(m *etcd.Member, s *memberState, r *etcd.Raft) {
	node := c.model.node(m.ID)
	all := []trace.Fact{{Name: "Address", Value: strings.TrimPrefix(s.lastAt, "http://")}}
	if m.Name != "" && m.Name != node.String() {
		all = slices.Insert(all, 0, trace.Fact{Name: trace.FactName, Value: m.Name})
	}
	all = append(append(all, s.facts...), suffrageFact(c.listed))
	var before etcd.Raft
	if d := c.model.views[node]; d != nil {
		before = d.sample
	}
	if r.Lead != r.ID {
		s.leadsSince = 0
	} else if before.Lead != r.ID {
		s.leadsSince = s.respondedAt
	}

	events := c.model.observe(*r)
	c.hub.Found(append(events, c.model.setFacts(node, all)...)...)
	c.printLeader(r, &before)
}

// printLeader prints a line if a sample has a leader and a new term. before is the previous sample
// of the same member.
func (c *Cluster) printLeader(r, before *etcd.Raft) {
	leader, term := c.member(r.Lead), raft.Term(r.Term)
	switch {
	case leader == nil || term <= c.printedTerm:
	case !r.Lagging:
		c.printedTerm = term
		c.printf("%s leads term %d", c.name(leader), term)
	case before.Lead == r.Lead && before.Term == r.Term:
		// The leader was read after this term had begun, so its own term is not lower.
		c.printedTerm = term
		c.printf("%s leads term %d or later", c.name(leader), term)
	}
}

// reconcile starts and stops pollers to match the current member list, and reports the members that
// no poller reaches.
func (c *Cluster) reconcile() {
	// Forget the URLs that have turned out to belong to a load balancer, because such a URL does
	// not identify a single member.
	maps.DeleteFunc(c.addresses.responded, func(_ etcd.ID, at string) bool {
		return c.pollers[at] != nil && c.pollers[at].balanced()
	})

	urls := slices.Clone(c.cfg.URLs)
	if !c.listed { // --member cannot be matched to members yet, so poll all of its URLs
		urls = slices.AppendSeq(urls, maps.Values(c.cfg.Members))
	}
	for i := range c.members {
		s := c.states[c.members[i].ID]
		s.at, s.others = c.addresses.urlFor(&c.members[i])
		if s.at != "" {
			urls = append(urls, s.at)
		}
		// With relays, the member list comes from peer ports that the user named explicitly. Those
		// ports are trusted, so it is safe to send the password to the URLs that they list.
		if c.relays != nil {
			c.etcd.Trust(s.at)
		}
	}

	for at, w := range c.pollers {
		if !slices.Contains(urls, at) {
			w.stop()
			delete(c.pollers, at)
		}
	}
	for _, at := range urls {
		if c.pollers[at] == nil {
			c.pollers[at] = c.startPoller(at, c.wanted(at))
		}
		c.pollers[at].want.Store(int64(c.wanted(at)))
	}

	for i := range c.members {
		c.checkSource(&c.members[i])
	}
	if len(c.members) == 0 {
		c.showPlaceholder()
	}
}

// wanted returns how many members to search for behind a URL. It returns 0 if the URL is known to
// belong to a single member, or if every member responds at its own URL.
func (c *Cluster) wanted(at string) int {
	if !c.listed {
		return maxSearch
	}
	missing := slices.ContainsFunc(c.members, func(m etcd.Member) bool {
		w := c.states[m.ID].source
		return (w == nil && c.addresses.responded[m.ID] == "") || (w != nil && w.balanced())
	})
	w := c.pollers[at]
	if (w != nil && w.balanced()) || (missing && !c.addresses.identifies(at, c.members)) {
		return len(c.members)
	}
	return 0
}

// checkSource picks a new poller for a member if its current one no longer reaches it. If no poller
// reaches the member, checkSource reports it as not visible.
func (c *Cluster) checkSource(m *etcd.Member) {
	s := c.states[m.ID]
	if s.source != nil && s.source.sees(m.ID) {
		return
	}

	s.source = nil
	pending := false
	for _, w := range c.pollers {
		if w.sees(m.ID) {
			s.source = w
			return
		}
		mayReachMember := w.at == s.at || w.want.Load() > 0
		pending = pending || (!w.polled && mayReachMember)
	}
	if pending {
		return // a poller's first round may still find the member
	}

	reason, remedy, err := c.whyNotVisible(m, s)
	node := c.model.node(m.ID)
	// The Host already prints a line when one of its processes is down or has not started yet.
	hostKnows := c.cfg.Host != nil && (c.model.views[node] == nil || c.model.down(node))
	c.hub.Found(c.model.notVisible(node, reason, remedy)...)
	if reason == s.reason || hostKnows || c.terminal.explainsGaps(node) {
		return
	}

	s.reason = reason
	switch {
	case err != nil && c.model.managed:
		c.printf("%s is silent: %v", c.name(m), err)
	case probe.Unreachable(err):
		c.printf("%s %s", c.name(m), notVisibleLine(reason+" ("+cmp.Or(s.lastAt, s.at)+")", remedy))
	case err != nil:
		c.printf("%s %s", c.name(m), notVisibleLine(err.Error(), remedy))
	default:
		c.printf("%s %s", c.name(m), notVisibleLine(reason, remedy))
	}
}

// whyNotVisible returns why a member cannot be polled, a hint on how to fix that, and the error of
// the failed request if there is one.
func (c *Cluster) whyNotVisible(m *etcd.Member, s *memberState) (reason, remedy string, err error) {
	if s.lastAt == "" && c.addresses.mappedURL(m) == "" {
		remedy = memberFlag(cmp.Or(m.Name, m.ID.String()))
	}

	w := c.pollerOf(s)
	switch {
	case w == nil:
	case w.err != nil:
		if etcd.Responded(w.err) || errors.Is(w.err, etcd.ErrLoginPending) {
			remedy = "" // the URL is correct, so --member would not help
		}
		return etcd.Reason(w.err), remedy, w.err
	case w.balanced() && !w.foreign && !w.unknown:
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
		// The advertised URL is invalid or a loopback address, so do not suggest adding it to the
		// command line.
		return reasonOtherHost, remedy, nil
	}
	return reasonOtherHost, nameURL(s.others[0]) + ", or --cluster for all members", nil
}
