package machine

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// reader reads values from a snapshot. After the first error all values are zero. Texts are valid
// until the next value is read.
type reader struct {
	from io.Reader // nil if all is in rest
	rest []byte    // what was read ahead
	buf  []byte    // its memory
	err  error
}

// fill reads ahead until there are n bytes, and reports whether there are so many. It allocates no
// more than there are, whatever n is.
func (r *reader) fill(n uint64) bool {
	for uint64(len(r.rest)) < n {
		if r.from == nil || r.err != nil {
			return false
		}
		if len(r.rest) >= len(r.buf)/2 {
			r.buf = make([]byte, max(pieceSize, 4*len(r.rest)))
		}
		k := copy(r.buf, r.rest)
		more, err := r.from.Read(r.buf[k:])
		r.rest = r.buf[:k+more]
		switch {
		case errors.Is(err, io.EOF):
			r.from = nil
		case err != nil:
			r.err = err
		}
	}
	return true
}

// kind reads the name that the snapshots of a machine begin with.
func (r *reader) kind(name string) {
	if string(r.raw(uint64(len(name)))) != name && (r.err == nil || errors.Is(r.err, errShort)) {
		r.err = errKind
	}
}

func (r *reader) number() uint64 {
	r.fill(binary.MaxVarintLen64) // the last number may be shorter
	v, n := binary.Uvarint(r.rest)
	if r.err != nil || n <= 0 {
		r.fail(errShort)
		return 0
	}
	r.rest = r.rest[n:]
	return v
}

func (r *reader) raw(n uint64) []byte {
	if !r.fill(n) || r.err != nil {
		r.fail(errShort)
		return nil
	}
	s := r.rest[:n:n]
	r.rest = r.rest[n:]
	return s
}

func (r *reader) text() []byte { return r.raw(r.number()) }

// fail keeps the first error.
func (r *reader) fail(why error) {
	if r.err == nil {
		r.err = why
	}
}

// end returns the first error, or says that there is more than there should be.
func (r *reader) end() error {
	if r.err != nil {
		return r.err
	}
	extra := 0
	for r.fill(1) {
		extra, r.rest = extra+len(r.rest), nil
	}
	if r.err == nil && extra > 0 {
		r.err = fmt.Errorf("%d extra bytes after its end", extra)
	}
	return r.err
}
