// Package wiretap records what clients send to a server, as it would appear on the network.
package wiretap

import (
	"bytes"
	"io"
	"net"
	"sync"
	"testing"
)

// Tap is a TCP relay on loopback. It is safe for concurrent use.
type Tap struct {
	// Address is the host:port to which clients connect.
	Address string

	mu     sync.Mutex
	target string
	sent   []byte
	open   []net.Conn
}

// New starts a relay to the host:port target. It runs until the test ends.
func New(t testing.TB, target string) *Tap {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	tap := &Tap{Address: listener.Addr().String(), target: target}

	var accepting, relaying sync.WaitGroup
	accepting.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			if server := tap.connect(client); server != nil {
				relaying.Go(func() { relay(server, io.TeeReader(client, recorder{tap})) })
				relaying.Go(func() { relay(client, server) })
			}
		}
	})

	t.Cleanup(func() {
		_ = listener.Close()
		accepting.Wait()
		tap.Switch("")
		relaying.Wait()
	})
	return tap
}

// Switch closes all connections and forgets what was sent. New connections go to target. To a
// client, that looks like a restart of the server with other settings.
func (t *Tap) Switch(target string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, conn := range t.open {
		_ = conn.Close()
	}
	t.target, t.sent, t.open = target, nil, nil
}

// Sent returns the bytes that clients have sent.
func (t *Tap) Sent() []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	return bytes.Clone(t.sent)
}

// connect opens the connection to the target for a client. If that fails, it closes the client's
// connection and returns nil.
func (t *Tap) connect(client net.Conn) net.Conn {
	t.mu.Lock()
	defer t.mu.Unlock()
	server, err := net.Dial("tcp", t.target)
	if err != nil {
		_ = client.Close()
		return nil
	}
	t.open = append(t.open, client, server)
	return server
}

// relay copies one direction of a connection, and forwards its end.
func relay(to net.Conn, from io.Reader) {
	_, _ = io.Copy(to, from)
	_ = to.(*net.TCPConn).CloseWrite()
}

// recorder appends to the bytes that Sent returns.
type recorder struct{ tap *Tap }

// Write implements io.Writer.
func (r recorder) Write(b []byte) (int, error) {
	r.tap.mu.Lock()
	defer r.tap.mu.Unlock()
	r.tap.sent = append(r.tap.sent, b...)
	return len(b), nil
}
