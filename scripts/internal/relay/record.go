package relay

import (
	"bytes"
	"net"
	"slices"
)

// Record makes the relays keep a copy of all traffic on new connections. See Recorded.
func (n *Network) Record() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.recording = true
}

// Recorded reports whether text has passed a relay since Record was called, in either direction.
func (n *Network) Recorded(text string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.ContainsFunc(n.recorded, func(c *recordedConn) bool {
		return bytes.Contains(c.read, []byte(text)) || bytes.Contains(c.written, []byte(text))
	})
}

// recordedConn is a connection that keeps a copy of its traffic. The mutex of the Network guards
// the copies.
type recordedConn struct {
	net.Conn
	network       *Network
	read, written []byte
}

// record returns a connection that records the traffic of conn, or conn itself if the Network does
// not record.
func (n *Network) record(conn net.Conn) net.Conn {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.recording {
		return conn
	}

	c := &recordedConn{Conn: conn, network: n}
	n.recorded = append(n.recorded, c)
	return c
}

// Read implements net.Conn.
func (c *recordedConn) Read(b []byte) (int, error) {
	size, err := c.Conn.Read(b)
	c.keep(&c.read, b[:size])
	return size, err
}

// Write implements net.Conn.
func (c *recordedConn) Write(b []byte) (int, error) {
	c.keep(&c.written, b)
	return c.Conn.Write(b)
}

func (c *recordedConn) keep(to *[]byte, data []byte) {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	*to = append(*to, data...)
}
