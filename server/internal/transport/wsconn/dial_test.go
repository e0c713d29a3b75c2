package wsconn

import (
	"bytes"
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/coder/websocket"
)

// TestAFrameLeavesWithOneWrite sends a message for each encoding of the frame length, and one that
// exceeds coalesceLimit.
func TestAFrameLeavesWithOneWrite(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, err := websocket.Accept(w, r, nil)
		if err != nil {
			t.Error(err)
			return
		}
		conn.SetReadLimit(-1)
		for { // echo each message
			kind, b, err := conn.Read(context.Background())
			if err != nil {
				return
			}
			_ = conn.Write(context.Background(), kind, b)
		}
	}))
	defer s.Close()
	var writes atomic.Int64
	client := &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := (&net.Dialer{}).DialContext(ctx, network, addr)
			return countedConn{conn, &writes}, err
		}}}
	conn, _, err := Dial(t.Context(), client, s.URL, nil, ForSender())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.CloseNow()
	conn.SetReadLimit(-1)
	for _, c := range []struct{ size, writes int }{
		{0, 1}, {100, 1}, {125, 1}, {126, 1}, {4080, 1}, {4096, 1}, {50_000, 1},
		{5 * coalesceLimit / 2, 3}, {10, 1},
	} {
		sent := bytes.Repeat([]byte("frame"), c.size/5+1)[:c.size]
		before := writes.Load()
		if err := conn.Write(t.Context(), websocket.MessageBinary, sent); err != nil {
			t.Fatal(err)
		}
		if n := writes.Load() - before; n != int64(c.writes) {
			t.Errorf("a message of %d bytes left with %d writes, not %d", c.size, n, c.writes)
		}
		if _, got, err := conn.Read(t.Context()); err != nil || !bytes.Equal(got, sent) {
			t.Fatalf("a message of %d bytes came back with %d: %v", c.size, len(got), err)
		}
	}
}

// countedConn counts the calls of Write.
type countedConn struct {
	net.Conn
	writes *atomic.Int64
}

func (c countedConn) Write(b []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(b)
}
