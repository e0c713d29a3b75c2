package tcplisten_test

import (
	"errors"
	"net"
	"os"
	"testing"

	"github.com/raftarium/raftarium/internal/system/tcplisten"
	"github.com/raftarium/raftarium/internal/testenv/ports"
)

func TestCloseFreesThePortWhileADuplicateDescriptorIsOpen(t *testing.T) {
	address := ports.MustReserve(t, 1)[0]
	l := mustListen(t, address)
	// A duplicate refers to the same socket, like the copy that a fork makes.
	inherited, err := l.(interface{ File() (*os.File, error) }).File()
	if err != nil {
		t.Fatal(err)
	}
	defer inherited.Close()

	if err := l.Close(); err != nil {
		t.Fatal(err)
	}

	if conn, err := net.Dial("tcp", address); err == nil {
		_ = conn.Close()
		t.Error("the closed listener still accepts connections")
	}
	mustListen(t, address)
}

func TestAClosedListenerReturnsErrClosed(t *testing.T) {
	for range 200 { // Accept may start before or after Close
		l := mustListen(t, "127.0.0.1:0")
		accepted := make(chan error)
		go func() {
			_, err := l.Accept()
			accepted <- err
		}()

		if err := l.Close(); err != nil {
			t.Fatal(err)
		}

		if err := <-accepted; !errors.Is(err, net.ErrClosed) {
			t.Fatalf("Accept returned %v, want net.ErrClosed", err)
		}
		if err := l.Close(); !errors.Is(err, net.ErrClosed) {
			t.Fatalf("the second Close returned %v, want net.ErrClosed", err)
		}
	}
}

func mustListen(t *testing.T, address string) net.Listener {
	t.Helper()
	l, err := tcplisten.Listen(address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}
