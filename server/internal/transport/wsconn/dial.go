package wsconn

import (
	"context"
	"encoding/binary"
	"io"
	"net/http"

	"github.com/coder/websocket"
)

// Dial opens a websocket and reports its pings and pongs to keepalive. Each frame of up to
// coalesceLimit bytes is written with a single system call.
func Dial(ctx context.Context, client *http.Client, url string, header http.Header,
	keepalive *Keepalive) (*websocket.Conn, *http.Response, error) {
	wrapped := *client
	wrapped.Transport = coalescingTransport{client.Transport}
	return websocket.Dial(ctx, url, &websocket.DialOptions{HTTPClient: &wrapped, HTTPHeader: header,
		OnPingReceived: keepalive.OnPing, OnPongReceived: keepalive.OnPong})
}

// coalescingTransport wraps each upgraded connection in a frameWriter.
type coalescingTransport struct{ http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (j coalescingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	inner := j.RoundTripper
	if inner == nil {
		inner = http.DefaultTransport
	}
	resp, err := inner.RoundTrip(r)
	if err == nil && resp.StatusCode == http.StatusSwitchingProtocols {
		if conn, ok := resp.Body.(io.ReadWriteCloser); ok {
			resp.Body = &frameWriter{ReadWriteCloser: conn}
		}
	}
	return resp, err
}

// coalesceLimit is how many bytes of an incomplete frame are buffered before they are written.
const coalesceLimit = 64 << 10

// frameWriter buffers writes until it has a complete websocket frame. The websocket library writes
// masked frames in 4 KiB pieces, and each piece would otherwise cost a system call and wake the
// receiver.
type frameWriter struct {
	io.ReadWriteCloser
	buf  []byte // bytes not yet written
	next int    // offset of the next frame header; may exceed len(buf)
}

// Write implements io.Writer.
func (f *frameWriter) Write(b []byte) (int, error) {
	f.buf = append(f.buf, b...)
	for f.next < len(f.buf) {
		size := frameSize(f.buf[f.next:])
		if size == 0 {
			return len(b), nil // the frame header is incomplete
		}
		f.next += size
	}
	if f.next > len(f.buf) && len(f.buf) < coalesceLimit {
		return len(b), nil
	}
	whole := f.buf
	f.buf, f.next = f.buf[:0], f.next-len(f.buf)
	if _, err := f.ReadWriteCloser.Write(whole); err != nil {
		return 0, err
	}
	return len(b), nil
}

// frameSize returns the length of a masked frame including its header (RFC 6455, section 5.2). It
// returns 0 if b is too short to contain the length field.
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
