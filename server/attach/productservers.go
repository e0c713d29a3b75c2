package attach

// This file decides which URLs of a product are polled, and which member answers at each of them.

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/server/internal/foreign/probe"
	"github.com/raftarium/raftarium/server/internal/foreign/vault"
)

const (
	// firstPolls is how many requests a new URL gets in a row, so that a load balancer that takes
	// turns is usually detected before anything is drawn from it.
	firstPolls = 4
	// settlePolls is the number of responses of one server after which a single change of the
	// server at a URL is forgotten.
	settlePolls = 60
)

// productServer is a URL that is polled for the status of the server there.
type productServer struct {
	at    string
	asked bool
	found probe.Server // the last response
	err   error        // of the last poll
	// switches counts how often consecutive responses came from different servers. From the second
	// time on, the URL counts as that of a load balancer for good.
	switches int
	steady   int // responses since the last switch
}

// productSample is the result of one poll.
type productSample struct {
	found probe.Server
	err   error
}

// running reports whether a server has responded to the last poll, if only to say that it is busy.
func (s *productServer) running() bool {
	return s.asked && (s.err == nil || errors.Is(s.err, probe.ErrBusy))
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
	if s.asked, s.err = true, got.err; got.err == nil {
		s.found = got.found
	}
}

// differentServers reports whether two responses are known to come from different servers. A
// standby of Vault does not say which member it is, but it is not the leader that it names.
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

// announcedURL normalizes a URL that a server announces. Unlike the address of an etcd, one without
// a port means port 443 or 80.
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

// attend polls a URL from now on, in a goroutine of its own, so that a server that hangs does not
// delay the others.
func (p *product) attend(at string) {
	if p.servers[at] != nil {
		return
	}
	s := &productServer{at: at}
	p.servers[at] = s
	p.wait.Go(func() {
		polls := firstPolls
		p.every(func() {
			samples := []productSample{p.poll(at)}
			for len(samples) < polls && samples[len(samples)-1].err == nil {
				p.program.Close() // a load balancer may choose a server for each connection
				samples = append(samples, p.poll(at))
			}
			polls = 1
			if p.ctx.Err() == nil {
				p.do(func() { p.take(s, samples) })
			}
		})
	})
}

func (p *product) poll(at string) (s productSample) {
	ctx, cancel := context.WithTimeout(p.ctx, lookTime)
	defer cancel()
	s.found, s.err = p.program.Server(ctx, at)
	return s
}

// attendMembers polls the members that do not answer at a URL that is polled already, if the
// operator has named their hosts. It first waits for the results at the URLs that it has.
func (p *product) attendMembers() {
	if p.unasked() {
		return
	}
	for i := range p.all {
		m := &p.all[i]
		if m.URL != "" && !p.shared[m.URL] && p.serverOf(m) == nil && p.addresses.allows(m.URL) {
			p.attend(m.URL)
		}
	}
}

// unasked reports whether the first poll of some URL is still under way.
func (p *product) unasked() bool {
	for _, s := range p.servers {
		if !s.asked {
			return true
		}
	}
	return false
}

// balanced reports whether a URL leads to several servers, so that it identifies none of them.
func (p *product) balanced(s *productServer) bool {
	return s.switches > 0 || p.shared[s.at] && !slices.Contains(
		slices.Collect(maps.Values(p.cfg.Members)), s.at)
}

// mappedURL returns the URL that the operator has given for a member; empty for none.
func (p *product) mappedURL(m *probe.Member) string {
	return cmp.Or(p.cfg.Members[m.ID], p.cfg.Members[cmp.Or(m.Name, m.ID)])
}

// is reports whether a response says that it comes from a member.
func is(found *probe.Server, m *probe.Member) bool {
	return found.ID != "" && found.ID == m.ID || found.Address != "" && found.Address == m.Address
}

// serverOf returns the URL at which a member is polled, preferring one that responds; nil for none.
// What a response says about its origin counts for more than the URL at which it was received.
func (p *product) serverOf(m *probe.Member) (best *productServer) {
	expected := cmp.Or(p.mappedURL(m), m.URL)
	for _, at := range slices.Sorted(maps.Keys(p.servers)) {
		s := p.servers[at]
		anonymous := s.found.ID == "" && s.found.Address == ""
		if p.balanced(s) || !is(&s.found, m) && !(anonymous && at == expected) {
			continue
		}
		if best == nil || s.running() && !best.running() {
			best = s
		}
	}
	return best
}

// obstacle returns why a member's own status is unavailable, and the flag that would help.
func (p *product) obstacle(m *probe.Member, s *productServer) (reason, remedy string) {
	remedy = memberFlag(cmp.Or(m.Name, m.ID))
	expected := cmp.Or(p.mappedURL(m), m.URL)
	polled := p.servers[expected]
	switch {
	case s != nil && errors.Is(s.err, probe.ErrBusy):
		return s.err.Error(), ""
	case s != nil && errors.Is(s.err, vault.ErrSealed):
		return vault.ErrSealed.Error(), ""
	case s != nil && probe.Refused(s.err):
		return probe.Reason(s.err), "use a login that may"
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
	return reasonNoURL, remedy
}
