package relay

import (
	"bytes"
	"net"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// maxInFlight limits the number of delayed chunks in one direction of a connection. At the limit
// the relay stops reading, which acts like a full TCP window.
const maxInFlight = 1024

// chunk is the data from one read, with the time at which it must be delivered.
type chunk struct {
	data []byte
	due  time.Time
}

// serve relays one accepted connection to target.
func (n *Network) serve(in net.Conn, to raft.NodeID, target string) {
	if !n.track(in) {
		return
	}
	defer n.release(in)
	head := make([]byte, 4096)
	size, err := in.Read(head)
	if err != nil {
		return
	}
	from := n.sender(head[:size])
	time.Sleep(3 * n.awaitLink(from, to)) // SYN, SYN-ACK, and then the first bytes
	out, err := net.DialTimeout("tcp", target, time.Second)
	if err != nil || !n.track(out) {
		return
	}
	defer n.release(out)
	if _, err := out.Write(head[:size]); err != nil {
		return
	}
	n.wait.Go(func() { n.forward(in, out, from, to) })
	n.forward(out, in, from, to)
}

// forward copies from src to dst with the link's delay, and closes both on an error or EOF. It
// keeps reading while earlier chunks are delayed, so the delay does not limit throughput.
func (n *Network) forward(dst, src net.Conn, from, to raft.NodeID) {
	inFlight := make(chan chunk, maxInFlight)
	n.wait.Go(func() {
		defer close(inFlight)
		buf := make([]byte, 32<<10)
		for {
			size, err := src.Read(buf)
			delay := n.awaitLink(from, to)
			// EOF is delayed too, as an empty chunk.
			inFlight <- chunk{bytes.Clone(buf[:size]), time.Now().Add(delay)}
			if err != nil {
				return
			}
		}
	})

	var t timer
	defer t.close()
	for c := range inFlight {
		t.sleep(time.Until(c.due))
		n.awaitLink(from, to)
		if _, err := dst.Write(c.data); err != nil {
			break
		}
	}

	_, _ = dst.Close(), src.Close() // the other direction may have closed them
	for range inFlight {            // unblock the reader
	}
}
