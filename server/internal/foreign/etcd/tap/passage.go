package tap

import (
	"errors"
	"io"
)

// mostHeld bounds what waits while a request is looked at, in bytes.
const mostHeld = 1 << 20

// errHeld says that more than that would have to wait.
var errHeld = errors.New("the request is too long to be looked at before it is passed on")

// passage passes on what is read through it, byte for byte. Each piece leaves when the next one is
// wanted: by then the reader has looked at it, and told what it is. So nothing is told after its
// answer, and nothing waits for bytes that have not come.
type passage struct {
	from io.Reader
	to   io.Writer
	held []byte // read, and not passed on yet
	// waits says that nothing may leave yet.
	waits bool
}

// Read implements io.Reader.
func (p *passage) Read(b []byte) (int, error) {
	if !p.waits {
		if err := p.flush(); err != nil {
			return 0, err
		}
	} else if len(p.held) >= mostHeld {
		return 0, errHeld
	}
	n, err := p.from.Read(b)
	p.held = append(p.held, b[:n]...)
	return n, err
}

// flush passes on what is held.
func (p *passage) flush() error {
	if len(p.held) == 0 {
		return nil
	}
	_, err := p.to.Write(p.held)
	p.held = p.held[:0]
	if cap(p.held) > 64<<10 {
		p.held = nil
	}
	return err
}
