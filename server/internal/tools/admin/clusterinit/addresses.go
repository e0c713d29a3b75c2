package clusterinit

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/server/internal/tools/admin/certnames"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// maxServers limits the size of a new cluster, as in 'raftarium run'.
const maxServers = 9

// ParseAddresses validates and normalizes the addresses of a new cluster's servers. An argument may
// hold several, separated by commas or spaces. The error lists every invalid address.
func ParseAddresses(args []string) (addresses []string, err error) {
	var errs []error
	for text := range strings.FieldsSeq(strings.ReplaceAll(strings.Join(args, " "), ",", " ")) {
		addr, err := parseAddress(text)
		isSame := func(other string) bool {
			if !address.SameHost(addr, other) || port(addr) != port(other) {
				return false
			}
			// 127.0.0.1 and 127.0.0.2 can share a port, but localhost may resolve to either of
			// them.
			return address.Host(addr) == address.Host(other) || isName(addr) || isName(other)
		}
		if err == nil && slices.ContainsFunc(addresses, isSame) {
			err = errors.New("is given twice: each server needs a host or a port of its own")
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("the address %q %w", text, err))
		} else {
			addresses = append(addresses, addr)
			if len(addresses) > maxServers {
				return nil, fmt.Errorf("there are more than %d addresses; a cluster usually "+
					"has three or five servers", maxServers)
			}
		}
	}

	local := slices.IndexFunc(addresses, address.Loopback)
	other := slices.IndexFunc(addresses, func(a string) bool { return !address.Loopback(a) })
	switch {
	case len(errs) > 0:
		return nil, errors.Join(errs...)
	case len(addresses) == 0:
		return nil, errors.New("the addresses are empty: write HOST:PORT for each server, or " +
			"leave them out for three servers on this machine")
	case local >= 0 && other >= 0:
		return nil, fmt.Errorf("the server at %s could not reach the loopback address %s: name "+
			"an address that the other machines can reach", addresses[other], addresses[local])
	}
	return addresses, nil
}

// parseAddress parses one address. Its errors continue a sentence that begins with the address.
func parseAddress(text string) (string, error) {
	if _, rest, found := strings.Cut(text, "="); found {
		return "", fmt.Errorf("has an ID, but servers are numbered in order: write %q", rest)
	}
	host, _, _ := net.SplitHostPort(text) // Check reports this error
	hosts, err := certnames.Parse(host)
	if err != nil && !strings.Contains(host, "*") {
		return "", fmt.Errorf("does not have a valid host: %w", err)
	}
	if err := address.Check(text); err != nil {
		return "", err
	}
	if !address.Dialable(text) {
		return "", errors.New("can only be listened on: name the host and the port at which the " +
			"other servers reach this one, as 10.0.0.1:7001")
	}
	if len(hosts) != 1 || strings.HasPrefix(hosts[0], "*") {
		return "", errors.New("does not have a valid host: write a name of ASCII letters, " +
			"digits, dots and hyphens, or an IP address")
	}
	number, _ := net.LookupPort("tcp", port(text)) // Check has validated it
	return net.JoinHostPort(hosts[0], strconv.Itoa(number)), nil
}

func port(addr string) string {
	_, port, _ := net.SplitHostPort(addr)
	return port
}

// isName reports whether the host of an address is a name, as opposed to an IP address.
func isName(addr string) bool { return net.ParseIP(address.Host(addr)) == nil }
