// Package address validates the host:port addresses of servers, and maintains the address book in
// which a server looks up its peers.
//
// A peer's address can come from flags, from a file saved by an earlier run, from the peer itself,
// from other peers or from an administrator. A Book stores all of these candidates and rotates
// through them until a connection succeeds. It also records each peer's feature level and
// authentication method.
package address

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// maxLength is the maximum length of an address, in bytes.
const maxLength = 255

// Check returns an error unless addr has the form host:port. The host is a name or an IP address.
// The port is a number from 0 to 65535, or a service name such as "http".
func Check(addr string) error {
	if err := checkForm(addr); err != nil {
		return err
	}
	host, _, _ := net.SplitHostPort(addr) // checkForm has split it
	if err := checkHost(host); err != nil {
		return fmt.Errorf("is not host:port: %s is not a host; %w", strconv.Quote(host), err)
	}
	return nil
}

// checkForm is like Check, but accepts any host that a URL can contain.
func checkForm(addr string) error {
	if len(addr) > maxLength {
		return fmt.Errorf("is not host:port of at most %d bytes", maxLength)
	}
	if _, rest, ok := strings.Cut(addr, "://"); ok {
		rest, _, _ = strings.Cut(rest, "/")
		return errors.New("is a URL, not host:port: write " + strconv.Quote(rest))
	}
	if before, _, ok := strings.Cut(addr, "/"); ok {
		return errors.New("has a path, but an address is host:port: write " + strconv.Quote(before))
	}

	host, port, err := net.SplitHostPort(addr)
	switch {
	case err != nil && strings.Count(addr, ":") > 1 && !strings.HasPrefix(addr, "["):
		return errors.New("is not host:port: write an IPv6 address in brackets, as [::1]:7001")
	case err != nil:
		return errors.New("is not host:port, as 10.0.0.1:7001")
	}
	if u, err := url.Parse("http://" + net.JoinHostPort(host, "1")); err != nil ||
		u.Host != net.JoinHostPort(host, "1") || strings.ContainsAny(host, " \t") {
		return fmt.Errorf("is not host:port: %s is not a host", strconv.Quote(host))
	}

	if n, err := strconv.Atoi(port); err == nil && n >= 0 && n <= 65535 {
		return nil
	}
	if _, err := strconv.Atoi(port); err == nil || port == "" {
		return fmt.Errorf("is not host:port: %s is not a port, which is 1 to 65535",
			strconv.Quote(port))
	}
	if _, err := net.LookupPort("tcp", port); err != nil {
		return fmt.Errorf("is not host:port: %s is neither a port number nor the name of one",
			strconv.Quote(port))
	}
	return nil
}

// CheckServer returns an error if the ID or the address of a server is invalid.
func CheckServer(id raft.NodeID, addr string) error { return checkServer(id, addr, Check) }

// CheckKnown is like CheckServer, for an address that was stored or comes from another server. It
// accepts the unusual hosts that users could enter up to release 0.12.
func CheckKnown(id raft.NodeID, addr string) error { return checkServer(id, addr, checkForm) }

func checkServer(id raft.NodeID, addr string, check func(string) error) error {
	if id == 0 || id >= raft.FirstOutsider {
		return fmt.Errorf("%d is not a valid server ID", id)
	}
	if err := check(addr); err != nil {
		return fmt.Errorf("the address %s of %v %w", strconv.Quote(addr), id, err)
	}
	return nil
}

// Dialable reports whether a client can connect to addr. The host 0.0.0.0 and port 0 are valid only
// for listening.
func Dialable(addr string) bool {
	host, port, err := net.SplitHostPort(addr)
	return err == nil && host != "" && !isUnspecified(host) && strings.Trim(port, "0") != ""
}

// isUnspecified reports whether host is a wildcard address such as 0.0.0.0.
func isUnspecified(host string) bool {
	a, err := netip.ParseAddr(host)
	return err == nil && a.IsUnspecified()
}

// Host normalizes a host name or IP address. It removes any port, brackets and trailing dot, and
// converts the result to lower case.
func Host(host string) string {
	name, _, err := net.SplitHostPort(host)
	if err != nil {
		name = strings.TrimSuffix(strings.TrimPrefix(host, "["), "]")
	}
	return strings.TrimSuffix(strings.ToLower(name), ".")
}

// Loopback reports whether host is "localhost" or a loopback IP address. It ignores any port.
func Loopback(host string) bool {
	name := Host(host)
	a, err := netip.ParseAddr(name)
	return name == "localhost" || (err == nil && a.Unmap().IsLoopback())
}

// SameHost reports whether two addresses have the same host. All loopback names count as one host.
func SameHost(a, b string) bool { return Host(a) == Host(b) || (Loopback(a) && Loopback(b)) }
