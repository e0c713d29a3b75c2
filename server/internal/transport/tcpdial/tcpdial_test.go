package tcpdial

import (
	"errors"
	"net"
	"slices"
	"syscall"
	"testing"
)

func TestOnlyADialOnWhichTheSystemGaveUpIsRepeated(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	gaveUp, refused := errors.New("gave up"), errors.New("refused")
	for _, c := range []struct {
		first, want error // the results of the first attempt, and of the dial
		steps       []string
	}{
		{nil, nil, []string{"limit", "connect"}},
		{refused, refused, []string{"limit", "connect"}},
		{gaveUp, nil, []string{"limit", "connect", "connect"}},
	} {
		var steps []string
		plain := &net.Dialer{Control: func(string, string, syscall.RawConn) error {
			steps = append(steps, "connect")
			if len(steps) == 2 {
				return c.first
			}
			return nil
		}}
		limit := func(uintptr) { steps = append(steps, "limit") }

		dial := quickThenPlain(plain, limit, gaveUp)
		conn, err := dial(t.Context(), "tcp", listener.Addr().String())
		if !errors.Is(err, c.want) || !slices.Equal(steps, c.steps) {
			t.Errorf("after %v: got %v with the steps %v", c.first, err, steps)
		}
		if err == nil {
			_ = conn.Close()
		}
	}
}
