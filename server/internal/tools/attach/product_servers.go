package attach

// This file decides which URLs of a Consul, Nomad, Vault or rqlite cluster are polled, and matches
// each URL to a member.

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/server/internal/tools/attach/consul"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
	"github.com/raftarium/raftarium/server/internal/tools/attach/vault"
)

const (
	// firstPolls is the number of back-to-back requests to a new URL. They usually reveal a
	// round-robin load balancer before any of its responses are published.
	firstPolls = 4
	// settlePolls is the number of consecutive responses from the same server after which a URL
	// that changed servers once is no longer suspected of being a load balancer.
	settlePolls = 60
)

// productServer holds the polling state of one URL.
type productServer struct {
	at     string
	polled bool
	found  probe.Server // the last response
	err    error        // the error of the last poll
	// switches counts how often consecutive responses came from different servers. After the second
	// switch, the URL is permanently treated as a load balancer.
	switches int
	steady   int // responses since the last switch
}

// productSample is the result of one poll.
type productSample struct {
	found probe.Server
	err   error
}

// running reports whether the last poll got a response. A busy response (probe.ErrBusy) counts.
func (s *productServer) running() bool {
	return s.polled && (s.err == nil || errors.Is(s.err, probe.ErrBusy))
}

// record stores the result of a poll.
func (s *productServer) record(got *productSample) {
	switch {
	case got.err != nil:
	case s.running() && s.found.State != "" && differentServers(&s.found, &got.found):
		s.switches, s.steady = min(s.switches+1, 2), 0
	case s.switches == 1 && s.steady >= settlePolls:
		s.switches = 0
	default:
		s.steady++
	}
	if s.polled, s.err = true, got.err; got.err == nil {
		s.found = got.found
	}
}

// differentServers reports whether two responses are known to come from different servers. A Vault
// standby does not identify itself, but it names its leader. If the other response comes from that
// leader, the servers are different.
func differentServers(a, b *probe.Server) bool {
	switch {
	case a.ID != "" || b.ID != "":
		return a.ID != b.ID
	case a.Address != "" && b.Address != "":
		return a.Address != b.Address
	case a.Address != "":
		return b.Leader == a.Address
	}
	return b.Address != "" && a.Leader == b.Address
}

// announcedURL normalizes a URL that a server advertises. Unlike in ReadURL, a missing port
// defaults to 443 or 80 instead of 2379.
func announcedURL(written string) (string, error) {
	at, err := ReadURL(written, false)
	if err != nil {
		return "", err
	}
	scheme, _, _ := strings.Cut(at, "://")
	_, rest, found := strings.Cut(strings.TrimSpace(written), "://")
	if !found {
		rest = strings.TrimSpace(written)
	}
	u, err := url.Parse(scheme + "://" + rest)
	if err != nil || u.Port() != "" || strings.Trim(rest, "0123456789") == "" {
		return at, nil
	}
	port := map[string]string{"http": "80", "https": "443"}[scheme]
	return scheme + "://" + net.JoinHostPort(u.Hostname(), port), nil
}

// startPolling starts polling a URL, unless it is polled already. Each URL has its own goroutine,
// so that a hanging server does not delay the polling of other servers.
func (p *product) startPolling(at string) {
	if p.servers[at] != nil {
		return
	}
	s := &productServer{at: at}
	p.servers[at] = s
	p.wait.Go(func() {
		polls := firstPolls
		every(p.ctx, productInterval, nil, func() {
			samples := []productSample{p.poll(at)}
			for len(samples) < polls && samples[len(samples)-1].err == nil {
				// reconnect, because a load balancer may pick a server per connection
				p.program.Close()
				samples = append(samples, p.poll(at))
			}
			polls = 1
			if p.ctx.Err() == nil {
				p.do(func() { p.handleSamples(s, samples) })
			}
		})
	})
}

func (p *product) poll(at string) (s productSample) {
	ctx, cancel := context.WithTimeout(p.ctx, requestTimeout)
	defer cancel()
	s.found, s.err = p.program.Server(ctx, at)
	return s
}

// pollNewMembers starts polling the advertised URL of each member that has not responded at any
// polled URL, provided that its host is allowed. It does nothing until every polled URL has a first
// result.
func (p *product) pollNewMembers() {
	if p.firstPollPending() {
		return
	}
	for i := range p.reported {
		m := &p.reported[i]
		if m.URL != "" && !p.shared[m.URL] && p.serverOf(m) == nil && p.addresses.allows(m.URL) {
			p.startPolling(m.URL)
		}
	}
}

// firstPollPending reports whether the first poll of some URL is still in progress.
func (p *product) firstPollPending() bool {
	for _, s := range p.servers {
		if !s.polled {
			return true
		}
	}
	return false
}

// balanced reports whether a URL belongs to a load balancer, and therefore does not identify a
// member.
func (p *product) balanced(s *productServer) bool {
	return s.switches > 0 || (p.shared[s.at] && !slices.Contains(
		slices.Collect(maps.Values(p.cfg.Members)), s.at))
}

// mappedURL returns the URL that --member has set for a member, or "".
func (p *product) mappedURL(m *probe.Member) string {
	return cmp.Or(p.cfg.Members[m.ID], p.cfg.Members[cmp.Or(m.Name, m.ID)])
}

// isFrom reports whether a status response identifies its sender as member m. A server with
// another ID at the member's address is not that member, except with Raft protocol 2 of Consul and
// Nomad, whose member lists have addresses in place of IDs.
func isFrom(found *probe.Server, m *probe.Member) bool {
	if found.ID != "" && m.ID != m.Address {
		return found.ID == m.ID
	}
	return (found.ID != "" && found.ID == m.ID) ||
		(found.Address != "" && found.Address == m.Address)
}

// serverOf returns the polled URL that belongs to a member, or nil. It prefers a URL that is
// responding. A response is matched to the member by the server ID or Raft address in the response.
// If the response contains neither, the polled URL is compared with the member's URL instead.
func (p *product) serverOf(m *probe.Member) (best *productServer) {
	expected := cmp.Or(p.mappedURL(m), m.URL)
	for _, at := range slices.Sorted(maps.Keys(p.servers)) {
		s := p.servers[at]
		anonymous := s.found.ID == "" && s.found.Address == ""
		belongs := isFrom(&s.found, m) || (anonymous && at == expected)
		if p.balanced(s) || !belongs {
			continue
		}
		if best == nil || (s.running() && !best.running()) {
			best = s
		}
	}
	return best
}

// whyNotVisible returns why a member's own status is unavailable, and a hint on how to fix that.
func (p *product) whyNotVisible(m *probe.Member, s *productServer) (reason, remedy string) {
	remedy = memberFlag(cmp.Or(m.Name, m.ID))
	expected := cmp.Or(p.mappedURL(m), m.URL)
	for _, at := range slices.Sorted(maps.Keys(p.servers)) {
		if other := p.servers[at]; p.foreign(other) && other.found.Address == m.Address {
			expected = cmp.Or(expected, at)
		}
	}

	polled := p.servers[expected]
	switch {
	case s != nil && errors.Is(s.err, probe.ErrBusy):
		return s.err.Error(), ""
	case s != nil && errors.Is(s.err, vault.ErrSealed):
		return vault.ErrSealed.Error(), ""
	case s != nil && probe.Unauthorized(s.err):
		return probe.Reason(s.err), p.permissionRemedy()
	case s != nil && s.err != nil:
		return probe.Reason(s.err), remedy
	case s != nil:
		return "it does not report a state that is known here", ""
	case p.shared[expected]:
		return reasonSharedURL, remedy
	case polled != nil && p.balanced(polled):
		return "different servers answer at " + expected, remedy
	case polled != nil:
		return "another server answers at " + expected, remedy
	case expected != "":
		return reasonOtherHost, nameURL(expected)
	}

	// A server that refuses the request does not identify itself, so it may be this member.
	for _, at := range slices.Sorted(maps.Keys(p.servers)) {
		if other := p.servers[at]; other.found.ID == "" && probe.Unauthorized(other.err) {
			return "the login may not read the status at " + at, p.permissionRemedy()
		}
	}
	return reasonNoURL, remedy
}

// permissionRemedy returns the hint for a login that may not read a server's own status.
func (p *product) permissionRemedy() string {
	if p.name == consul.Consul || p.name == consul.Nomad {
		return "use a token with the permission " + consul.StatusPermission
	}
	return "use a login that may"
}
