package tap

import (
	"errors"
	"io"
)

// maxBuffered limits the bytes that are buffered while a request's headers are inspected.
const maxBuffered = 1 << 20

// errBufferFull means that a request's headers exceed maxBuffered.
var errBufferFull = errors.New("the request is too long to be looked at before it is passed on")

// teeReader is like io.TeeReader, but forwards each chunk only at the start of the next Read. By
// then the caller has parsed the chunk and reported its messages, so a message is always reported
// before its reply. The chunk is forwarded before that Read blocks, so no chunk has to wait for
// more input.
type teeReader struct {
	from io.Reader
	to   io.Writer
	buf  []byte // bytes that were read but not yet forwarded
	// paused suspends forwarding until the relay has decided whether to allow the request.
	paused bool
}

// Read implements io.Reader.
func (p *teeReader) Read(b []byte) (int, error) {
	if !p.paused {
		if err := p.flush(); err != nil {
			return 0, err
		}
	} else if len(p.buf) >= maxBuffered {
		return 0, errBufferFull
	}
	n, err := p.from.Read(b)
	p.buf = append(p.buf, b[:n]...)
	return n, err
}

// flush forwards the buffered bytes.
func (p *teeReader) flush() error {
	if len(p.buf) == 0 {
		return nil
	}
	_, err := p.to.Write(p.buf)
	p.buf = p.buf[:0]
	if cap(p.buf) > 64<<10 {
		p.buf = nil
	}
	return err
}
