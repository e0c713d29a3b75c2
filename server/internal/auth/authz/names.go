package authz

import (
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"strings"

	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// HostNames extracts host names from user input. It accepts forms such as school.example,
// school.example:8080, http://school.example/raft/ and [::1]:8080, and ignores the scheme, port and
// path. Each item may contain several names, separated by commas or spaces.
func HostNames(list []string) ([]string, error) { return parseList(list, parseHost) }

// PageOrigins normalizes web origins from user input. For example, https://school.example:443/raft/
// and HTTPS://School.Example both become https://school.example. As in HostNames, each item may
// contain several values.
func PageOrigins(list []string) ([]string, error) { return parseList(list, parseOrigin) }

// parseList splits each item at commas and white space, and parses every resulting word.
func parseList(list []string, parse func(string) (string, error)) (all []string, err error) {
	for _, item := range list {
		for _, word := range strings.FieldsFunc(item, isSeparator) {
			one, err := parse(word)
			if err != nil {
				return nil, err
			}
			all = append(all, one)
		}
	}
	return all, nil
}

func isSeparator(r rune) bool { return r == ',' || r == ' ' || r == '\t' || r == '\n' || r == '\r' }

// parseHost extracts the normalized host name or IP address from a host, host:port or URL.
func parseHost(word string) (string, error) {
	host := word
	if _, rest, found := strings.Cut(host, "://"); found {
		host = rest
	}
	if end := strings.IndexAny(host, "/?#"); end >= 0 {
		host = host[:end]
	}
	name := address.Host(host)
	if why := hostError(name); why != "" {
		return "", fmt.Errorf("%s is not a host name: %s", respond.Quote(word), why)
	}
	return name, nil
}

// hostError explains why name is not a valid host name or IP address. It returns "" if name is
// valid.
func hostError(name string) string {
	name = strings.ToLower(name)
	switch {
	case isAddress(name):
		return ""
	case strings.Contains(name, "*"):
		return "wildcards are not supported; write each name, such as school.example"
	case strings.ContainsFunc(name, func(r rune) bool { return r > 127 }):
		return "write it in ASCII, as browsers send it; such a name begins with xn--"
	case name == "" || strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-_.") != "":
		return "write it like school.example"
	}
	return ""
}

var errOrigin = errors.New("write it with its scheme, such as https://school.example")

// parseOrigin normalizes a web origin to the form that browsers send: lower case, and without the
// scheme's default port.
func parseOrigin(word string) (string, error) {
	err := errOrigin
	switch u, parseErr := url.Parse(word); {
	case word == "*":
		err = errors.New("that would allow every page on the web; write each origin, such as " +
			"https://school.example")
	case strings.EqualFold(word, "null"):
		err = errors.New("any page in a frame can have that origin; serve the page from a host " +
			"and write that, such as http://127.0.0.1:8000")
	case parseErr != nil || u.Host == "" || u.User != nil || u.Scheme == "ws" || u.Scheme == "wss":
	default:
		host := strings.TrimSuffix(strings.ToLower(u.Host), ":")
		why := hostError(u.Hostname())
		if why == "" {
			return u.Scheme + "://" + trimDefaultPort(u.Scheme, host), nil
		}
		err = errors.New(why)
	}
	return "", fmt.Errorf("%s is not the origin of a page: %w", respond.Quote(word), err)
}

// trimDefaultPort removes the scheme's default port from host.
func trimDefaultPort(scheme, host string) string {
	switch scheme {
	case "http":
		return strings.TrimSuffix(host, ":80")
	case "https":
		return strings.TrimSuffix(host, ":443")
	}
	return host
}

func isAddress(name string) bool {
	_, err := netip.ParseAddr(name)
	return err == nil
}
