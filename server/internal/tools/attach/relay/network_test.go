package relay

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"maps"
	"net"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/hub"
)

// link is a TCP proxy that carries the connections from one server to another.
type link struct {
	net.Listener
	mu   sync.Mutex
	up   context.Context // done while the link is dead
	kill context.CancelFunc
}

func startLink(t *testing.T, target string) *link {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	l := &link{Listener: listener}
	l.up, l.kill = context.WithCancel(t.Context())
	var running sync.WaitGroup
	t.Cleanup(func() { _ = l.Close(); running.Wait() })
	running.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			running.Go(func() { l.carry(conn, target) })
		}
	})
	return l
}

func (l *link) carry(from net.Conn, target string) {
	defer from.Close()
	l.mu.Lock()
	ctx, cancel := context.WithCancel(l.up)
	l.mu.Unlock()
	defer cancel()
	to, err := new(net.Dialer).DialContext(ctx, "tcp", target)
	if err != nil {
		return
	}
	defer to.Close()
	go func() { copyWithoutAddresses(to, bufio.NewReader(from)); cancel() }()
	go func() { _, _ = io.Copy(from, to); cancel() }()
	<-ctx.Done()
}

// copyWithoutAddresses forwards a connection, and renames the address fields in the hellos of the
// peer protocol. The servers would otherwise learn other addresses, and bypass a dead link.
func copyWithoutAddresses(to io.Writer, from *bufio.Reader) {
	forward := func(n int, edit func([]byte)) []byte {
		b := make([]byte, n)
		if _, err := io.ReadFull(from, b); err != nil {
			return make([]byte, n) // the caller's next Peek fails too
		}
		edit(b)
		_, _ = to.Write(b) // the copy in the other direction notices a closed connection
		return b
	}
	unchanged := func([]byte) {}
	const peerRequest = "GET /v1/peer?"
	if start, _ := from.Peek(len(peerRequest)); string(start) != peerRequest {
		_, _ = io.Copy(to, from)
		return
	}
	for line := ""; line != "\r\n"; {
		var err error
		if line, err = from.ReadString('\n'); err != nil {
			return
		}
		_, _ = io.WriteString(to, line)
	}
	for { // one masked WebSocket frame at a time
		if _, err := from.Peek(1); err != nil {
			return
		}
		head := forward(2, unchanged)
		size := int(head[1] & 0x7f)
		switch size {
		case 126:
			size = int(binary.BigEndian.Uint16(forward(2, unchanged)))
		case 127:
			size = int(binary.BigEndian.Uint64(forward(8, unchanged)))
		}
		key := forward(4, unchanged)
		mask := func(b []byte) {
			for i := range b {
				b[i] ^= key[i%4]
			}
		}
		forward(size, func(b []byte) {
			mask(b)
			copy(b, bytes.ReplaceAll(b, []byte(`"address`), []byte(`"ignored`)))
			mask(b)
		})
	}
}

// network is a cluster of three servers whose links can fail. A relay reaches all of them directly.
type network struct {
	t       *testing.T
	servers []*server.Server
	links   map[[2]raft.NodeID]*link
}

func startNetwork(t *testing.T, adjust ...func(*server.Config)) *network {
	n := &network{t: t, links: map[[2]raft.NodeID]*link{}}
	var direct map[raft.NodeID]string
	throughLinks := func(cfg *server.Config) {
		if direct == nil {
			direct = cfg.Members
		}
		cfg.Members = maps.Clone(direct)
		for peer, address := range direct {
			if peer != cfg.ID {
				l := startLink(t, address)
				n.links[[2]raft.NodeID{cfg.ID, peer}], cfg.Members[peer] = l, l.Addr().String()
			}
		}
	}
	n.servers = startServers(t, 3, hub.Mount, append(adjust, withFaults, throughLinks)...)
	return n
}

// set breaks or repairs the links between a server and some of its peers.
func (n *network) set(up bool, id raft.NodeID, peers ...raft.NodeID) {
	for _, peer := range peers {
		for _, l := range []*link{n.links[[2]raft.NodeID{id, peer}], n.links[[2]raft.NodeID{peer, id}]} {
			l.mu.Lock()
			if up {
				l.up, l.kill = context.WithCancel(n.t.Context())
			} else {
				l.kill()
			}
			l.mu.Unlock()
		}
	}
}
