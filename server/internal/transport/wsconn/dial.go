package wsconn

import (
	"context"
	"encoding/binary"
	"io"
	"net/http"

	"github.com/coder/websocket"
)

// Dial opens a websocket that is watched by heart. A frame leaves it with one system call, unless
// it is longer than wholeFrame.
func Dial(ctx context.Context, client *http.Client, url string, head http.Header,
	heart *Heart) (*websocket.Conn, *http.Response, error) {
	joining := *client
	joining.Transport = joiner{client.Transport}
	return websocket.Dial(ctx, url, &websocket.DialOptions{HTTPClient: &joining, HTTPHeader: head,
		OnPingReceived: heart.OnPing, OnPongReceived: heart.OnPong})
}

// joiner is a transport whose websockets are written through frames.
type joiner struct{ http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (j joiner) RoundTrip(r *http.Request) (*http.Response, error) {
	inner := j.RoundTripper
	if inner == nil {
		inner = http.DefaultTransport
	}
	resp, err := inner.RoundTrip(r)
	if err == nil && resp.StatusCode == http.StatusSwitchingProtocols {
		if conn, ok := resp.Body.(io.ReadWriteCloser); ok {
			resp.Body = &frames{ReadWriteCloser: conn}
		}
	}
	return resp, err
}

// wholeFrame is how many bytes of a frame are gathered before they are written.
const wholeFrame = 64 << 10

// frames joins what is written to a connection into whole frames. The library writes frames that it
// masks in pieces of 4 KiB, and each piece would wake the other end.
type frames struct {
	io.ReadWriteCloser
	held []byte // that were not written yet
	next int    // where in held the next frame begins, which may be behind its end
}

// Write implements io.Writer.
func (f *frames) Write(b []byte) (int, error) {
	f.held = append(f.held, b...)
	for f.next < len(f.held) {
		size := frameSize(f.held[f.next:])
		if size == 0 {
			return len(b), nil // the rest of the header follows
		}
		f.next += size
	}
	if f.next > len(f.held) && len(f.held) < wholeFrame {
		return len(b), nil
	}
	whole := f.held
	f.held, f.next = f.held[:0], f.next-len(f.held)
	if _, err := f.ReadWriteCloser.Write(whole); err != nil {
		return 0, err
	}
	return len(b), nil
}

// frameSize returns the length of a masked frame with its header (RFC 6455, section 5.2), or 0 if b
// does not have all of the length.
func frameSize(b []byte) int {
	const mask = 4
	switch {
	case len(b) < 2:
		return 0
	case b[1]&0x7f < 126:
		return 2 + mask + int(b[1]&0x7f)
	case b[1]&0x7f == 126 && len(b) >= 4:
		return 4 + mask + int(binary.BigEndian.Uint16(b[2:]))
	case b[1]&0x7f == 127 && len(b) >= 10:
		return 10 + mask + int(binary.BigEndian.Uint64(b[2:]))
	}
	return 0
}
