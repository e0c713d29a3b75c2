package harness

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"runtime"
	"sync"
	"syscall"
)

// usedPorts is the set of ports that freeAddress has already returned or found in use.
var usedPorts sync.Map

// FreeAddresses returns n loopback addresses with unused ports, and never returns the same one
// twice. The ports are below the ephemeral range, so an outgoing connection cannot take one while
// its server restarts.
func FreeAddresses(n int) (list []string, err error) {
	list = make([]string, n)
	for i := range list {
		if list[i], err = freeAddress(); err != nil {
			return nil, err
		}
	}
	return list, nil
}

func freeAddress() (string, error) {
	if runtime.GOOS == "linux" { // on other systems net.Listen may take this lock itself
		// Block forks while the port is probed. A child forked at that moment would inherit the
		// listening socket and hold the port until it calls exec.
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	for range 1000 {
		port := 11000 + rand.IntN(20000)
		if _, used := usedPorts.LoadOrStore(port, true); used {
			continue
		}
		if l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port)); err == nil {
			return l.Addr().String(), l.Close()
		}
	}
	return "", errors.New("no free port was found on 127.0.0.1")
}
