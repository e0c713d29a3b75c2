package relay

import (
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// connect starts an echo server as server 2, and returns its network and a connection through its
// relay. The first byte sent on a connection is taken as the sender's ID.
func connect(t *testing.T) (*Network, net.Conn) {
	t.Helper()
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close() })
	go func() {
		if conn, err := server.Accept(); err == nil {
			_, _ = io.Copy(conn, conn)
			_ = conn.Close()
		}
	}()
	n := New(func(head []byte) raft.NodeID { return raft.NodeID(head[0] - '0') })
	t.Cleanup(n.Close)
	l, err := n.Listen(2, "127.0.0.1:0", server.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	conn, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	return n, conn
}

// echo sends text and returns the round-trip time.
func echo(t *testing.T, conn net.Conn, text string) time.Duration {
	t.Helper()
	start := time.Now()
	go func() { _, _ = io.WriteString(conn, text) }() // a write error makes the read fail
	got := make([]byte, len(text))
	if _, err := io.ReadFull(conn, got); err != nil || string(got) != text {
		t.Fatalf("%.20q came back as %.20q: %v", text, got, err)
	}
	return time.Since(start)
}

func TestServersAreDelayed(t *testing.T) {
	const roundTrip = 40 * time.Millisecond
	n, conn := connect(t)
	n.SetRoundTrip(roundTrip)
	if took := echo(t, conn, "3"); took < 2*roundTrip {
		t.Errorf("connecting and one round trip took %v, want at least %v", took, 2*roundTrip)
	}
	if took := echo(t, conn, "again"); took < roundTrip {
		t.Errorf("a round trip took %v, want at least %v", took, roundTrip)
	}
	// This is at least 256 chunks. If they were delayed serially, it would take 128 round trips.
	large := make([]byte, 8<<20)
	for i := range large {
		large[i] = byte(i % 251)
	}
	if took := echo(t, conn, string(large)); took >= 128*roundTrip {
		t.Errorf("8 MiB took %v: the delay limits the throughput", took)
	}
}

func TestClientsAreNotDelayed(t *testing.T) {
	n, conn := connect(t)
	n.SetRoundTrip(time.Hour)
	echo(t, conn, "0")
	echo(t, conn, "again")
}

func TestSilenceHoldsBytesBack(t *testing.T) {
	n, conn := connect(t)
	echo(t, conn, "3")
	n.Silence(func(from, _ raft.NodeID) bool { return from == 1 }) // blocks a different link
	echo(t, conn, "one")
	var over atomic.Bool
	n.Silence(func(from, _ raft.NodeID) bool { return from == 3 })
	time.AfterFunc(20*time.Millisecond, func() {
		over.Store(true)
		n.Silence(nil)
	})
	if echo(t, conn, "two"); !over.Load() {
		t.Error("bytes passed while the link was silent")
	}
}
