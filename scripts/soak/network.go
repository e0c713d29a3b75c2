package main

import (
	"bytes"
	"regexp"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/scripts/internal/relay"
)

// openProxy opens the TCP relay in front of the server, at its advertised address. All client and
// peer traffic to the server passes through it.
func (s *server) openProxy(n *relay.Network) (err error) {
	s.proxy, err = n.Listen(s.ID, s.Address, s.Listen)
	return err
}

// closeProxy refuses new connections until openProxy is called again.
func (s *server) closeProxy() {
	if s.proxy != nil {
		_ = s.proxy.Close()
	}
}

// fromServer extracts the sending server's ID from the start of an HTTP request: from the query of
// /v1/peer, or from the header of a forwarded client request.
var fromServer = regexp.MustCompile(`(?i)^GET /v1/peer\?from=(\d+)|\nX-Raftarium-Forwarded: (\d+)`)

// sender returns the ID of the server that sent the request starting with head, or relay.Client.
func sender(head []byte) raft.NodeID {
	found := fromServer.FindSubmatch(head)
	if found == nil {
		return relay.Client
	}
	id, _ := strconv.ParseUint(string(bytes.Join(found[1:], nil)), 10, 32)
	return raft.NodeID(id)
}
