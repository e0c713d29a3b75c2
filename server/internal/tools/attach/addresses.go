package attach

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// addresses decides at which URLs members may be polled. URLs from the command line are always
// allowed. URLs that members advertise can be set by anyone who can reconfigure the cluster, so
// they are used only if their host also appears on the command line.
type addresses struct {
	named     []string           // URLs from the command line
	mapped    map[string]string  // URLs from --member, by member name or ID
	responded map[etcd.ID]string // by member: a command-line URL where only it has responded
	shared    map[string]bool    // URLs that several members advertise
	allHosts  bool               // allow advertised URLs on any host
}

// ReadURL parses and normalizes an etcd address that a user typed: a URL (http://10.0.0.1:2379), a
// host and port (10.0.0.1:2379), or a port on localhost. If the address has no scheme, secure
// selects https.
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
		u.Host = net.JoinHostPort(u.Hostname(), "2379")
	}
	return u.Scheme + "://" + u.Host, nil
}

// ReadURL wraps the package-level ReadURL. If the address has a scheme and no port, it also records
// that Open should try the scheme's default port (443 or 80) after port 2379.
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

// urlFor returns the URL at which to poll a member. If none of the member's URLs is allowed, at is
// empty and others lists the disallowed URLs, except those that other members also advertise.
func (a *addresses) urlFor(m *etcd.Member) (at string, others []string) {
	if at := a.mappedURL(m); at != "" {
		return at, nil
	}
	if at := a.responded[m.ID]; at != "" && !a.shared[at] {
		return at, nil
	}
	for _, announced := range m.Clients {
		at, err := ReadURL(announced, false)
		switch {
		case a.shared[announced]:
		case err == nil && a.allows(at):
			return at, nil
		default:
			others = append(others, announced)
		}
	}
	return "", others
}

// mappedURL returns the URL that --member has set for a member, or "".
func (a *addresses) mappedURL(m *etcd.Member) string {
	if at := a.mapped[m.Name]; at != "" && m.Name != "" {
		return at
	}
	return a.mapped[m.ID.String()]
}

// identifies reports whether a URL is known to belong to a single member, because --member maps a
// member to it or because exactly one member advertises it.
func (a *addresses) identifies(at string, members []etcd.Member) bool {
	return !a.shared[at] && slices.ContainsFunc(members, func(m etcd.Member) bool {
		return a.mappedURL(&m) == at || slices.Contains(m.Clients, at)
	})
}

// checkMembers returns an error if a key of mapped is neither the name nor the ID of a member.
func checkMembers(mapped map[string]string, names, ids []string) error {
	known := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == "" })
	if len(known) == 0 {
		known = slices.Clone(ids)
	}
	slices.Sort(known)
	var errs []error
	for _, key := range slices.Sorted(maps.Keys(mapped)) {
		if !slices.Contains(known, key) && !slices.Contains(ids, key) {
			errs = append(errs, fmt.Errorf("--member %s: the cluster has no member with this name "+
				"or ID; its members are %s", key, strings.Join(known, ", ")))
		}
	}
	return errors.Join(errs...)
}

// allows reports whether the host of a URL appears on the command line, or all hosts are allowed.
// All loopback names count as the same host.
func (a *addresses) allows(at string) bool {
	host := hostOf(at)
	return a.allHosts || slices.ContainsFunc(a.named, func(named string) bool {
		return address.SameHost(host, hostOf(named))
	})
}

func hostOf(at string) string {
	u, err := url.Parse(at)
	if err != nil {
		return ""
	}
	return address.Host(u.Host)
}
