package certnames

import (
	"fmt"
	"net"
	"regexp"
	"strings"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

// maxNameBytes keeps the names of a certificate's files within the usual limit of 255 bytes.
const maxNameBytes = 240

var (
	// dnsLabels matches labels that each end with a dot. It allows underscores, as resolvers do.
	dnsLabels = regexp.MustCompile(`^(\w([\w-]{0,61}\w)?\.)+$`)
	// numericName matches a name whose last label is a number, or a range such as 10.0.0.1-3.
	numericName = regexp.MustCompile(`(^|\.)(\d+|0x[\da-f]+)$|^(\d+\.){3}\d[^.]*$`)
)

// Parse validates and normalizes a list of host names, IP addresses and wildcards such as
// *.db.example. It reduces HOST:PORT and URLs to their host.
func Parse(list string) ([]string, error) { return parse(list, checkName) }

// parse normalizes a list, and calls check with each word and its normalized name.
func parse(list string, check func(word, name string) error) (names []string, err error) {
	for _, word := range strings.Fields(strings.ReplaceAll(list, ",", " ")) {
		domain, wildcard := strings.CutPrefix(word, "*.")
		hosts, err := authz.HostNames([]string{domain})
		if err != nil && !strings.Contains(domain, "*") {
			return nil, err
		}
		name := strings.Join(hosts, "")
		if wildcard {
			name = "*." + name
		}
		if err := check(word, name); err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

// checkName returns an error if clients could not use a certificate for name, or if normalizing
// word to name has dropped more than a port, or the scheme and path of a URL.
func checkName(word, name string) error {
	domain := strings.TrimPrefix(name, "*.")
	written := strings.TrimSuffix(word, "/")
	_, rest, isURL := strings.Cut(word, "://")
	if isURL {
		written, _, _ = strings.Cut(rest, "/")
	}
	_, port, _ := net.SplitHostPort(written) // LookupPort accepts an empty port
	_, portErr := net.LookupPort("tcp", port)
	var reason string
	switch {
	case strings.ContainsAny(written, "/?#"):
		reason = "a certificate cannot cover a network or a path; write each name or address alone"
	case portErr != nil:
		reason = "the text after the colon is not a port; write only the name or address"
	case strings.Contains(name, "%"):
		reason = "a certificate cannot contain an IPv6 zone; remove the % and what follows it"
	case net.ParseIP(name) != nil:
		return nil
	case strings.Contains(word, "*") && (!strings.Contains(domain, ".") ||
		strings.Contains(domain, "_")):
		reason = "clients such as OpenSSL accept * only as the first of three or more labels " +
			"without underscores; write it like '*.db.example', or list each name"
	case numericName.MatchString(domain):
		reason = "it ends in a number; write a name like db1.example, or four numbers from 0 to " +
			"255 without leading zeros, like 10.0.0.1"
	case len(domain) > maxNameBytes:
		reason = fmt.Sprintf("it has more than %d characters; use a shorter name", maxNameBytes)
	case !dnsLabels.MatchString(domain + "."):
		reason = "each label between dots needs 1 to 63 characters, and cannot start or end with " +
			"a hyphen; write it like db1.example"
	default:
		return nil
	}
	return fmt.Errorf("%q is not a host name or an IP address: %s", word, reason)
}
