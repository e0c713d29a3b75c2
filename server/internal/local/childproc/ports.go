package childproc

import (
	"crypto/rand"
	"fmt"
	"math/big"
	"net"
)

// FreeAddresses returns n addresses on 127.0.0.1 whose ports are free. The ports are below the
// ephemeral range, so an outgoing connection cannot take a server's port while the server restarts.
func FreeAddresses(n int) ([]string, error) {
	var found []string
	for try := 0; len(found) < n && try < 1000; try++ {
		port, err := rand.Int(rand.Reader, big.NewInt(20000))
		if err != nil {
			return nil, err
		}
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", 11000+port.Int64()))
		if err != nil {
			continue
		}
		defer l.Close() // hold the port, so that it is not chosen twice
		found = append(found, l.Addr().String())
	}
	if len(found) < n {
		return nil, fmt.Errorf("finding %d free ports on 127.0.0.1: too few are free", n)
	}
	return found, nil
}
