package memnet

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

const delay = 10 * time.Millisecond

// pair is a connection from the host a to the host b.
type pair struct {
	*Network
	a, b      *Host
	near, far net.Conn
}

func withPair(t *testing.T, test func(*testing.T, pair)) {
	synctest.Test(t, func(t *testing.T) {
		n := New(1, delay, delay)
		p := pair{Network: n, a: n.Boot("a"), b: n.Boot("b")}
		l := p.b.Listen("b:1")
		var err error
		if p.near, err = p.a.DialContext(t.Context(), "tcp", "b:1"); err != nil {
			t.Fatal(err)
		}
		p.far, _ = l.Accept()
		test(t, p)
	})
}

func (p pair) expectDial(t *testing.T, want error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if _, err := p.a.DialContext(ctx, "tcp", "b:1"); !errors.Is(err, want) {
		t.Errorf("dial: got %v, want %v", err, want)
	}
}

// expectRead reads for up to a minute. wantErr is nil for the end of the stream.
func expectRead(t *testing.T, c net.Conn, want string, wantErr error) {
	t.Helper()
	c.SetReadDeadline(time.Now().Add(time.Minute))
	if got, err := io.ReadAll(c); string(got) != want || !errors.Is(err, wantErr) {
		t.Errorf("read: got %.20q, %v; want %.20q, %v", got, err, want, wantErr)
	}
}

func TestDataArrivesInOrderAtTheBandwidthAfterTheDelay(t *testing.T) {
	withPair(t, func(t *testing.T, p pair) {
		data, start := strings.Repeat("0123456789", 100_000), time.Now()
		p.Limit(len(data) / 2)
		go func() {
			io.WriteString(p.near, data)
			p.near.Close()
		}()
		expectRead(t, p.far, data, nil)
		if took := time.Since(start); took != 2*time.Second+delay {
			t.Errorf("the transfer took %v", took)
		}
	})
}

func TestAWriteBlocksWhenTheWindowIsFull(t *testing.T) {
	withPair(t, func(t *testing.T, p pair) {
		p.near.SetDeadline(time.Now().Add(time.Second))
		n, err := p.near.Write(make([]byte, 2*windowBytes))
		if n != windowBytes || !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("wrote %d bytes: %v", n, err)
		}
	})
}

func TestACutHoldsBackOneDirectionUntilItHeals(t *testing.T) {
	withPair(t, func(t *testing.T, p pair) {
		p.Cut("a", "b")
		io.WriteString(p.near, "held")
		io.WriteString(p.far, "free")
		expectRead(t, p.far, "", os.ErrDeadlineExceeded)
		expectRead(t, p.near, "free", os.ErrDeadlineExceeded)
		p.expectDial(t, context.DeadlineExceeded)
		time.AfterFunc(time.Second, p.Heal)
		expectRead(t, p.far, "held", os.ErrDeadlineExceeded)
		p.expectDial(t, nil)
	})
}

func TestAResetDiscardsDataInFlight(t *testing.T) {
	withPair(t, func(t *testing.T, p pair) {
		io.WriteString(p.near, "lost")
		p.Reset("b")
		expectRead(t, p.far, "", syscall.ECONNRESET)
		expectRead(t, p.near, "", syscall.ECONNRESET)
	})
}

func TestAKilledHostClosesItsConnectionsAndRefusesNewOnes(t *testing.T) {
	withPair(t, func(t *testing.T, p pair) {
		io.WriteString(p.far, "sent")
		p.b.Kill()
		expectRead(t, p.near, "sent", nil)
		p.expectDial(t, syscall.ECONNREFUSED)
		p.a.Kill()
		p.expectDial(t, syscall.ENETUNREACH)
	})
}

func TestAHostWithoutPowerIsSilentUntilItBoots(t *testing.T) {
	withPair(t, func(t *testing.T, p pair) {
		p.b.PowerOff()
		io.WriteString(p.near, "ping")
		expectRead(t, p.near, "", os.ErrDeadlineExceeded)
		p.expectDial(t, context.DeadlineExceeded)
		p.Boot("b")
		io.WriteString(p.near, "ping")
		expectRead(t, p.near, "", syscall.ECONNRESET)
	})
}
