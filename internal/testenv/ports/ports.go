// Package ports reserves loopback ports for the servers that tests and benchmarks start.
//
// A port from net.Listen("tcp", "127.0.0.1:0") is not safe to hand to a server that listens later,
// or that restarts. While the port is closed, the kernel can assign it to an outgoing connection or
// to another test, whose servers would then receive this test's requests.
package ports

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"runtime"
	"sync"
	"syscall"
)

// The ports are below the range from which the kernel assigns ephemeral ports.
const (
	firstPort = 11000
	portCount = 20000
)

// reservations holds a UDP socket on each reserved port number until the process exits. The socket
// leaves the TCP port free, and shows other test processes that the number is taken.
var reservations sync.Map

// Reserve returns n loopback addresses with unused TCP ports. While this process runs, no other
// call returns one of them, not even in another process.
func Reserve(n int) ([]string, error) {
	var addresses []string
	for try := 0; len(addresses) < n; try++ {
		if try == 1000*n {
			return nil, errors.New("no free port was found on 127.0.0.1")
		}
		address := fmt.Sprintf("127.0.0.1:%d", firstPort+rand.IntN(portCount))
		if reserve(address) {
			addresses = append(addresses, address)
		}
	}
	return addresses, nil
}

// MustReserve is like Reserve, but fails the test on an error.
func MustReserve(t interface{ Fatal(...any) }, n int) []string {
	addresses, err := Reserve(n)
	if err != nil {
		t.Fatal(err)
	}
	return addresses
}

// reserve reserves an address, and reports whether it was available.
func reserve(address string) bool {
	if runtime.GOOS == "linux" { // on other systems net.Listen may take this lock itself
		// Block forks while the port is probed. A child forked at that moment would inherit the
		// listening socket and hold the port until it calls exec. Package tcplisten is not enough
		// here, because it frees the port only for programs that set SO_REUSEADDR.
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	marker, err := net.ListenPacket("udp", address)
	if err != nil {
		return false
	}
	reservations.Store(address, marker)
	l, err := net.Listen("tcp", address)
	return err == nil && l.Close() == nil
}
