package address

// This file checks the syntax of the host in an address.

import (
	"errors"
	"net/netip"
	"regexp"
	"strings"
)

var (
	// hostName matches labels that are separated by dots. It allows underscores, which Docker
	// Compose puts into the names of containers, and also other names that only some resolvers
	// accept.
	hostName = regexp.MustCompile(`^[\w-]+(\.[\w-]+)*\.?$`)

	// zoneName matches the network interface that may follow an IPv6 address.
	zoneName = regexp.MustCompile(`^[\w.-]*$`)
)

// checkHost returns an error with advice unless host is a host name, an IP address or empty.
func checkHost(host string) error {
	if ip, err := netip.ParseAddr(host); err == nil && zoneName.MatchString(ip.Zone()) {
		return nil
	}

	switch {
	case host == "", hostName.MatchString(host):
		return nil
	case strings.ContainsFunc(host, func(r rune) bool { return r > 127 }):
		return errors.New("write it in ASCII; an international name then begins with xn--")
	}
	return errors.New("write a name of letters, digits, dots and hyphens, or an IP address")
}
