// Package pagelinks builds the URLs that run, attach and tap print for their web UI.
package pagelinks

import (
	"net"
	"net/netip"
	"slices"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

// maxAddresses limits how many of this machine's IP addresses are shown to the user. A machine that
// runs containers can have many.
const maxAddresses = 3

// Links describes where a web UI can be opened, and with which keys.
type Links struct {
	Scheme string // "http://" or "https://"
	Local  string // the host:port for a browser on this machine
	// Outside has the addresses, as host:port, at which other machines can reach the web UI. It is
	// empty if the program listens only on loopback.
	Outside []string
	// OwnerKey is empty if the program needs no keys. ViewerKey is also empty if the program admits
	// no other machine or site.
	OwnerKey, ViewerKey string
}

// Of returns the links of the program that g guards. The parameter secure is true if it uses TLS.
func Of(g *authz.Guard, secure bool) Links { return onMachine(g, secure, ownAddresses()) }

// onMachine is Of for a machine with the given IP addresses.
func onMachine(g *authz.Guard, secure bool, own []string) Links {
	l := Links{Scheme: "http://", Local: g.Bind, OwnerKey: authz.OwnerKey(g)}
	if secure {
		l.Scheme = "https://"
	}
	if authz.AdmitsOthers(g) {
		l.ViewerKey = authz.ViewerKey(g)
	}

	host, port, err := net.SplitHostPort(g.Bind)
	if err != nil || g.Loopback() {
		return l
	}

	hosts := []string{host}
	if ip, err := netip.ParseAddr(host); err == nil && ip.IsUnspecified() {
		l.Local = net.JoinHostPort("127.0.0.1", port) // a wildcard listener includes loopback
		hosts = own
	}
	if len(g.Hosts) > 0 {
		hosts = g.Hosts
	}
	for _, host := range hosts {
		l.Outside = append(l.Outside, net.JoinHostPort(host, port))
	}
	return l
}

// Owner returns the URL for the user who has started the program. The query is "" or begins with
// "?".
func (l Links) Owner(query string) string { return l.url(l.Local, query, l.OwnerKey) }

// Viewer returns the URL for those who only watch. The query is as for Owner.
func (l Links) Viewer(query string) string {
	if len(l.Outside) == 0 {
		return l.url(l.Local, query, l.ViewerKey)
	}
	return l.url(l.Outside[0], query, l.ViewerKey)
}

// url puts the key into the fragment, which browsers send neither in a request nor as its Referer.
func (l Links) url(host, query, key string) string {
	if key != "" {
		query += "#key=" + key
	}
	if query == "" {
		return l.Scheme + host
	}
	return l.Scheme + host + "/" + query
}

// ownAddresses returns up to maxAddresses global unicast addresses of this machine, IPv4 first.
func ownAddresses() []string {
	found, err := net.InterfaceAddrs()
	if err != nil {
		return nil // the addresses are only a hint for the user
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
	return all[:min(len(all), maxAddresses)]
}
