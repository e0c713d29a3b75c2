package hints

import (
	"net"
	"testing"
)

func TestARefusedConnectionIsRecognised(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	_, err = net.Dial("tcp", l.Addr().String())
	if !Refused(err) || Reset(err) || NoRoute(err) {
		t.Errorf("got %v", err)
	}
}
