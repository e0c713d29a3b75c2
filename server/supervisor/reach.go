package supervisor

import (
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"slices"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/admin/hints"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// mostAddresses is how many addresses of this machine are told: with containers it has many.
const mostAddresses = 3

// listen opens the address of the page, and reads its certificate if it has one.
func (c *Config) listen() (l net.Listener, identity *tlsconfig.Identity, err error) {
	if c.TLSCert != "" {
		files := tlsconfig.Files{Cert: c.TLSCert, Key: c.TLSKey}
		if identity, err = tlsconfig.Load(files, false, c.Log); err != nil {
			return nil, nil, err
		}
	}
	if l, err = net.Listen("tcp", c.Listen); err != nil {
		return nil, nil, notOpened(c.Listen, err)
	}
	return l, identity, nil
}

// Scheme returns how the addresses of the page begin: http:// or https://.
func (s *Supervisor) Scheme() string {
	if s.cfg.TLSCert != "" {
		return "https://"
	}
	return "http://"
}

// URL returns the address at which a browser on this machine opens the page.
func (s *Supervisor) URL() string {
	host, port, err := net.SplitHostPort(s.Addr())
	if err != nil {
		return s.Scheme() + s.Addr()
	}
	if a, err := netip.ParseAddr(host); err == nil && a.IsUnspecified() {
		host = "127.0.0.1" // all addresses of this machine were asked for, and that is one of them
	}
	return s.Scheme() + net.JoinHostPort(host, port)
}

// Outside gives where other machines reach the page, as host:port: by the names that were allowed,
// or by addresses of this machine. It is empty where none can.
func (s *Supervisor) Outside() []string { return s.front.outside() }

func (f *front) outside() (all []string) {
	host, port, err := net.SplitHostPort(f.guard.Bind)
	if err != nil || f.guard.Loopback() {
		return nil
	}
	hosts := f.guard.Hosts
	if a, err := netip.ParseAddr(host); len(hosts) == 0 && err == nil {
		hosts = []string{host}
		if a.IsUnspecified() {
			hosts = f.own
		}
	}
	for _, host := range hosts {
		all = append(all, net.JoinHostPort(host, port))
	}
	return all
}

// reached names the host under which other machines reach the page, when a request came from this
// very machine; empty when that is its own, or nobody else comes in.
func (f *front) reached(r *http.Request) string {
	if all := f.outside(); len(all) > 0 && address.Loopback(r.Host) {
		return all[0]
	}
	return ""
}

// ownAddresses returns addresses of this machine that others may reach, those of IPv4 first.
func ownAddresses() []string {
	found, err := net.InterfaceAddrs()
	if err != nil {
		return nil // then none are told
	}
	var four, six []string
	for _, f := range found {
		p, err := netip.ParsePrefix(f.String())
		switch a := p.Addr(); {
		case err != nil || !a.IsGlobalUnicast():
		case a.Is4():
			four = append(four, a.String())
		default:
			six = append(six, a.String())
		}
	}
	all := slices.Concat(four, six)
	return all[:min(len(all), mostAddresses)]
}

// names reads the hosts and origins that are let in, and adds the name that is listened on, if it
// is one.
func (c *Config) names() (err error) {
	if c.AllowHosts, err = server.HostNames(c.AllowHosts); err != nil {
		return fmt.Errorf("--allow-host: %w", err)
	}
	if c.AllowOrigins, err = server.PageOrigins(c.AllowOrigins); err != nil {
		return fmt.Errorf("--allow-origin: %w", err)
	}
	host, _, err := net.SplitHostPort(c.Listen)
	if _, isName := netip.ParseAddr(host); err == nil && host != "" && isName != nil {
		c.AllowHosts = append(c.AllowHosts, host)
	}
	return nil
}

// notOpened says why nothing can listen at an address, and what to do.
func notOpened(addr string, err error) error {
	what := hints.Listen(err, "stop it, or use a free port with --listen 127.0.0.1:0")
	if what == "" {
		return fmt.Errorf("--listen %s: %w", addr, err)
	}
	return fmt.Errorf("--listen %s: %w; %s", addr, err, what)
}
