package childproc

import (
	"crypto/rand"
	"fmt"
	"math"
	"math/big"

	"github.com/raftarium/raftarium/internal/system/tcplisten"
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
		l, err := tcplisten.Listen(fmt.Sprintf("127.0.0.1:%d", 11000+port.Int64()))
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

// Ports assigns ports on 127.0.0.1 to the servers of a local cluster. Its value is the first port,
// or 0 for random ports.
type Ports int

// Addresses returns n addresses with consecutive ports, starting offset ports after the first one.
// It returns an error if one of them is not free. If p is 0, it returns FreeAddresses(n).
func (p Ports) Addresses(offset, n int) ([]string, error) {
	if p == 0 {
		return FreeAddresses(n)
	}
	first := int(p) + offset
	if first < 1 || first+n-1 > math.MaxUint16 {
		return nil, fmt.Errorf("--first-port %d: the nodes need the ports up to %d, but ports go "+
			"from 1 to 65535", p, first+n-1)
	}
	found := make([]string, n)
	for i := range found {
		found[i] = fmt.Sprintf("127.0.0.1:%d", first+i)
		l, err := tcplisten.Listen(found[i])
		if err != nil {
			return nil, fmt.Errorf("--first-port %d: %w; choose a range of free ports that does "+
				"not include the port of --listen", p, err)
		}
		_ = l.Close()
	}
	return found, nil
}
