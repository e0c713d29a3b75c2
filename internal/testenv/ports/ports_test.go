package ports

import (
	"net"
	"runtime"
	"testing"
)

func TestAReservedPortIsFreeButNotReservedAgain(t *testing.T) {
	address := MustReserve(t, 1)[0]
	runtime.GC() // would close a socket that nothing refers to
	if reserve(address) {
		t.Errorf("%s was reserved twice", address)
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	_ = l.Close()
}
