package hints

import (
	"net"
	"strings"
	"testing"
)

func TestAnAddressInUse(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close() //nolint:errcheck // no client connects
	_, err = net.Listen("tcp", l.Addr().String())
	if said := Listen(err, "stop it"); !strings.HasSuffix(said, "listens there: stop it") {
		t.Errorf("%v: %q", err, said)
	}
	if said := Listen(nil, "stop it"); said != "" {
		t.Errorf("no error: %q", said)
	}
}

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
