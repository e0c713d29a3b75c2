//go:build !race && !msan

package rawtcp

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// pair returns both ends of a raw connection.
func pair(t *testing.T) (near, far *conn) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	keep := func(c net.Conn, err error) *conn {
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c.(*conn)
	}
	near = keep(Dialer(&net.Dialer{})(t.Context(), "tcp", l.Addr().String()))
	return near, keep(Listener{l}.Accept())
}

// TestAllBytesArriveThroughASmallBuffer makes writes partial, and lets both ends wait.
func TestAllBytesArriveThroughASmallBuffer(t *testing.T) {
	sent := make([]byte, 1<<20)
	rand.Read(sent)
	for _, size := range []int{1000, maxRaw, maxRaw + 1} {
		near, far := pair(t)
		if err := near.SetWriteBuffer(4 << 10); err != nil {
			t.Fatal(err)
		}
		go func() {
			defer near.Close()
			for b := range slices.Chunk(sent, size) {
				if n, err := near.Write(b); n != len(b) || err != nil {
					t.Errorf("wrote %d of %d bytes: %v", n, len(b), err)
				}
			}
		}()
		if got, err := io.ReadAll(far); err != nil || !bytes.Equal(got, sent) {
			t.Errorf("pieces of %d bytes: read %d bytes that differ: %v", size, len(got), err)
		}
	}
}

// TestErrorsAreThoseOfPackageNet breaks a raw connection and an ordinary one in the same way.
func TestErrorsAreThoseOfPackageNet(t *testing.T) {
	for name, fault := range map[string]func(near, far *conn){
		"closed here":  func(near, _ *conn) { near.Close() },
		"closed there": func(_, far *conn) { far.CloseWrite() },
		"reset":        func(_, far *conn) { far.SetLinger(0); far.Close() },
		"deadline":     func(near, _ *conn) { near.SetDeadline(time.Now().Add(-time.Second)) },
	} {
		var results [2]string
		for i := range results {
			near, far := pair(t)
			fault(near, far)
			c := []net.Conn{near, near.TCPConn}[i]
			for _, op := range []func([]byte) (int, error){c.Read, c.Write} {
				n, err := op(make([]byte, 10))
				results[i] += fmt.Sprintf("%d %T %T %v %v; ", n, err, errors.Unwrap(err),
					os.IsTimeout(err), err)
			}
			results[i] = strings.ReplaceAll(results[i],
				c.LocalAddr().String()+"->"+c.RemoteAddr().String(), "near->far")
		}
		if results[0] != results[1] {
			t.Errorf("%s:\n got %s\nwant %s", name, results[0], results[1])
		}
	}
}
