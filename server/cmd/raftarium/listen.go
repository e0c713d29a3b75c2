package main

import (
	"net"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/system/exit"
)

// parseListen parses the --listen address of the page. A bare port means that port on 127.0.0.1.
func parseListen(written string) (string, error) {
	addr := strings.TrimSpace(written)
	if _, err := strconv.Atoi(addr); err == nil {
		addr = "127.0.0.1:" + addr
	}
	host, port, err := net.SplitHostPort(addr)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	if err != nil || port == "" || strings.Contains(host, "/") {
		return "", exit.Usagef("--listen %q: must be host:port, as 127.0.0.1:8080, or :8080 for "+
			"all addresses of this machine; ports go up to 65535", written)
	}
	return strings.TrimPrefix(addr, "*"), nil
}
