package attach

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/server/internal/address"
	"github.com/raftarium/raftarium/server/internal/etcd"
)

// addresses knows where members may be asked. The operator has named URLs. Members announce others,
// which anybody who can change the cluster has written: of these only those on a host that the
// operator has named are used.
type addresses struct {
	named  []string           // URLs
	mapped map[string]string  // URLs by the name or the ID of a member
	heard  map[etcd.ID]string // which member has answered at a named URL
}

// ReadURL reads the address of an etcd as a person writes it: http://10.0.0.1:2379, 10.0.0.1:2379 or
// a port of this machine. secure means that https is meant where nothing is said.
func ReadURL(written string, secure bool) (string, error) {
	text := strings.TrimSpace(written)
	if text != "" && strings.Trim(text, "0123456789") == "" {
		text = "127.0.0.1:" + text
	}
	if !strings.Contains(text, "://") {
		scheme := "http://"
		if secure {
			scheme = "https://"
		}
		text = scheme + text
	}
	u, err := url.Parse(text)
	switch {
	case err == nil && u.Scheme != "http" && u.Scheme != "https":
		return "", fmt.Errorf("%q: an etcd is asked by http or https, as http://127.0.0.1:2379",
			written)
	case err != nil || u.Hostname() == "":
		return "", fmt.Errorf("%q is not the URL of an etcd, as http://127.0.0.1:2379", written)
	case u.User != nil:
		return "", errors.New("a URL must hold no password: name the user with --user, and the " +
			"password with --password-file")
	case strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "":
		return "", fmt.Errorf("%q: leave out what follows the port", written)
	}
	if u.Port() == "" {
		u.Host += ":2379"
	}
	return u.Scheme + "://" + u.Host, nil
}

// ReadURL is like the function ReadURL. If the address has a scheme and no port, it also records
// the scheme's default port (443 or 80) as the fallback for port 2379.
func (c *Config) ReadURL(written string, secure bool) (string, error) {
	at, err := ReadURL(written, secure)
	if err != nil || !strings.Contains(written, "://") {
		return at, err
	}
	if u, err := url.Parse(strings.TrimSpace(written)); err == nil && u.Port() == "" {
		if c.Fallbacks == nil {
			c.Fallbacks = map[string]string{}
		}
		port := map[string]string{"http": "80", "https": "443"}[u.Scheme]
		c.Fallbacks[at] = u.Scheme + "://" + net.JoinHostPort(u.Hostname(), port)
	}
	return at, nil
}

// of returns the URL at which a member is asked; empty if there is none. Then others are what it
// announces.
func (a *addresses) of(m *etcd.Member) (at string, others []string) {
	for _, key := range []string{m.Name, m.ID.String()} {
		if at := a.mapped[key]; at != "" && key != "" {
			return at, nil
		}
	}
	if at := a.heard[m.ID]; at != "" {
		return at, nil
	}
	for _, announced := range m.Clients {
		at, err := ReadURL(announced, false)
		if err == nil && a.allows(at) {
			return at, nil
		}
		others = append(others, announced)
	}
	return "", others
}

// allows reports whether the operator has named the host of a URL. All names of this very machine
// are one host.
func (a *addresses) allows(at string) bool {
	host := hostOf(at)
	return slices.ContainsFunc(a.named, func(named string) bool {
		return host == hostOf(named) || address.Loopback(host) && address.Loopback(hostOf(named))
	})
}

func hostOf(at string) string {
	u, err := url.Parse(at)
	if err != nil {
		return ""
	}
	return address.Host(u.Host)
}
