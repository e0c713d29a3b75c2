package main

import (
	"bytes"
	"net"
	"regexp"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/scripts/internal/relay"
)

// front is the relay of one server. It carries everything that clients and other servers send to
// that server, and refuses connections while the server is down.
type front struct {
	address  string // by which the others reach the server
	listener net.Listener
}

// open starts accepting connections for a server.
func (f *front) open(n *relay.Network, p *process) (err error) {
	f.listener, err = n.Listen(p.id, f.address, p.listen)
	return err
}

// shut refuses connections until open is called again.
func (f *front) shut() {
	if f.listener != nil {
		_ = f.listener.Close()
	}
}

// A server says in the head of its first request who it is: to /v1/peer?from=ID, or in the header
// of a request that it passes on.
var fromServer = regexp.MustCompile(`(?i)^GET /v1/peer\?from=(\d+)|\nX-Raftarium-Forwarded: (\d+)`)

// sender returns which server has sent the head of a request, or relay.Client.
func sender(head []byte) raft.NodeID {
	found := fromServer.FindSubmatch(head)
	if found == nil {
		return relay.Client
	}
	id, _ := strconv.ParseUint(string(bytes.Join(found[1:], nil)), 10, 32)
	return raft.NodeID(id)
}
