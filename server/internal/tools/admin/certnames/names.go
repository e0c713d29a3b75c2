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
// *.db.example. It reduces HOST:PORT and URLs to their host. It accepts names that only some
// clients can verify; see Warning.
func Parse(list string) (names []string, err error) {
	for word := range strings.FieldsSeq(strings.ReplaceAll(list, ",", " ")) {
		domain, wildcard := strings.CutPrefix(word, "*.")
		hosts, err := authz.HostNames([]string{domain})
		if err != nil && !strings.Contains(domain, "*") {
			return nil, err
		}
		name := strings.Join(hosts, "")
		if wildcard {
			name = "*." + name
		}
		if err := checkName(word, name); err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

// checkName returns an error if name is malformed, or if normalizing word to name has dropped more
// than a port, or the scheme and path of a URL.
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
	case strings.Contains(word, "*") && (domain == "" || net.ParseIP(domain) != nil):
		reason = "* can replace only the first label of a name; write it like '*.db.example'"
	case strings.Contains("."+domain+".", ".."):
		reason = "it has an empty label; write it like db1.example"
	case len(domain) > maxNameBytes:
		reason = fmt.Sprintf("it has more than %d characters; use a shorter name", maxNameBytes)
	default:
		return nil
	}
	return fmt.Errorf("%q is not a host name or an IP address: %s", word, reason)
}

// Warning returns the reason why some clients may reject a name from Parse, or "" if there is none.
// Go's crypto/x509 is more lenient, so such a name may be in use in a working cluster.
func Warning(name string) string {
	domain, wildcard := strings.CutPrefix(name, "*.")
	switch {
	case net.ParseIP(name) != nil:
		return ""
	case strings.Contains(name, "%"):
		return "it has an IPv6 zone, which is valid only on one machine; leave out the % and " +
			"what follows it"
	case wildcard && (!strings.Contains(domain, ".") || strings.Contains(domain, "_")):
		return "OpenSSL accepts * only as the first of three or more labels without " +
			"underscores, as in '*.db.example'"
	case numericName.MatchString(domain):
		return "it ends in a number, but is not an IP address; check it for a typo"
	case !dnsLabels.MatchString(domain + "."):
		return "each label between dots should have at most 63 characters, and should not " +
			"start or end with a hyphen"
	}
	return ""
}
