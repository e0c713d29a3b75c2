// Package address knows where the servers of a cluster are reached: how an address is written, and
// which of several leads to a server.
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

// longest bounds an address, in bytes.
const longest = 255

// Check returns an error if the address of a server is not host:port. The host is a name or
// an IP address, and the port a number from 0 to 65535 or a name that this machine knows, such as
// http.
func Check(addr string) error {
	if len(addr) > longest {
		return fmt.Errorf("is not host:port of at most %d bytes", longest)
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

// CheckServer says what is wrong with the id or the address of a server.
func CheckServer(id raft.NodeID, addr string) error {
	if id == 0 || id >= raft.FirstOutsider {
		return fmt.Errorf("%d is not a valid server ID", id)
	}
	if err := Check(addr); err != nil {
		return fmt.Errorf("the address %s of %v %w", strconv.Quote(addr), id, err)
	}
	return nil
}

// Dialable reports whether others can connect to an address: 0.0.0.0 and port 0 are only for
// listening.
func Dialable(addr string) bool {
	host, port, err := net.SplitHostPort(addr)
	return err == nil && host != "" && !anywhere(host) && strings.Trim(port, "0") != ""
}

// anywhere reports whether a host stands for all addresses of a machine.
func anywhere(host string) bool {
	a, err := netip.ParseAddr(host)
	return err == nil && a.IsUnspecified()
}

// Host returns the name or address of a host with or without port, without brackets, in lower
// case and without the dot that may end a name.
func Host(host string) string {
	name, _, err := net.SplitHostPort(host)
	if err != nil {
		name = strings.TrimSuffix(strings.TrimPrefix(host, "["), "]")
	}
	return strings.TrimSuffix(strings.ToLower(name), ".")
}

// Loopback reports whether only this machine can reach a host, which may have a port.
func Loopback(host string) bool {
	name := Host(host)
	a, err := netip.ParseAddr(name)
	return name == "localhost" || err == nil && a.Unmap().IsLoopback()
}
