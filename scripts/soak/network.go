package main

import (
	"bytes"
	"net"
	"regexp"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/scripts/internal/relay"
)

// proxy is the TCP relay in front of one server. All client and peer traffic to the server passes
// through it. It refuses connections while the server is down.
type proxy struct {
	address  string // the address advertised to peers and clients
	listener net.Listener
}

// open starts accepting connections and forwarding them to p.
func (f *proxy) open(n *relay.Network, p *process) (err error) {
	f.listener, err = n.Listen(p.id, f.address, p.listen)
	return err
}

// close refuses new connections until open is called again.
func (f *proxy) close() {
	if f.listener != nil {
		_ = f.listener.Close()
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
