package endpoint

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// Split splits a list of endpoints at commas and white space. Two commas in a row produce an empty
// endpoint, which Parse rejects.
func Split(list string) (endpoints []string) {
	for between := range strings.SplitSeq(strings.TrimSuffix(strings.TrimSpace(list), ","), ",") {
		parts := strings.Fields(between)
		if len(parts) == 0 {
			parts = []string{""}
		}
		endpoints = append(endpoints, parts...)
	}
	return endpoints
}

// Parse converts endpoints into distinct addresses of the form host:port or host:port/prefix. An
// endpoint may start with http:// or https://, and may then omit the port. A port without a host
// means 127.0.0.1. secure reports whether any endpoint starts with https://.
func Parse(endpoints []string) (addresses []string, secure bool, err error) {
	for _, text := range endpoints {
		addr, scheme, err := parse(text)
		if err != nil {
			return nil, false, fmt.Errorf("the address %q %w", text, err)
		}
		secure = secure || scheme == "https"
		if !slices.Contains(addresses, addr) {
			addresses = append(addresses, addr)
		}
	}
	return addresses, secure, nil
}

var defaultPorts = map[string]string{"http": "80", "https": "443"}

// parse parses one endpoint. Its errors continue a sentence that begins with the endpoint.
func parse(text string) (addr, scheme string, err error) {
	rest := strings.TrimSpace(text)
	if before, after, found := strings.Cut(rest, "://"); found {
		scheme, rest = strings.ToLower(before), after
		if defaultPorts[scheme] == "" {
			return "", "", errors.New("must start with http:// or https://, or be host:port")
		}
	}
	if strings.ContainsAny(rest, "?#") {
		return "", "", errors.New("has a query or a fragment: leave out everything from ? or # on")
	}

	host, path, _ := strings.Cut(rest, "/")
	port := strings.TrimPrefix(host, ":")
	_, notPort := strconv.ParseUint(port, 10, 16)
	lacksPort := host != "" && (!strings.Contains(host, ":") || strings.HasSuffix(host, "]"))
	switch {
	case strings.Contains(host, "@"):
		return "", "", errors.New("has a user name, but a cluster has tokens instead of users")
	case notPort == nil:
		host = net.JoinHostPort("127.0.0.1", port)
	case lacksPort && scheme != "":
		host += ":" + defaultPorts[scheme]
	case lacksPort && path != "":
		return "", "", errors.New("has no port: add one, or start it with http:// or https://")
	}

	if err := address.Check(host); err != nil {
		return "", "", err
	}
	prefix, err := parsePrefix(path)
	return host + prefix, scheme, err
}

// parsePrefix returns a path prefix in escaped form, with a leading slash but no trailing slash. It
// returns "" for an empty path.
func parsePrefix(path string) (string, error) {
	path = strings.Trim(path, "/")
	if path == "" {
		return "", nil
	}
	u, err := url.Parse("/" + path)
	if err != nil {
		return "", fmt.Errorf("has an invalid path: %w", errors.Unwrap(err))
	}
	return u.EscapedPath(), nil
}

// HasPrefix reports whether an address has a path prefix.
func HasPrefix(addr string) bool { return strings.Contains(addr, "/") }

// ParseCluster parses a value for Options.Cluster.
func ParseCluster(text string) (uuid.UUID, error) {
	id, err := uuid.Parse(strings.TrimSpace(text))
	if err == nil && id == uuid.Nil {
		err = errors.New("no cluster has the nil UUID")
	}
	return id, err
}
