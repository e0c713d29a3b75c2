package export

import "io"

// sinkSize is how many bytes wait before they are written.
const sinkSize = 32 << 10

// sink gathers what is written into larger pieces. An error of the writer stays, and nothing is
// written behind it.
type sink struct {
	w   io.Writer
	b   []byte
	err error
}

func (s *sink) text(t string) {
	if s.b = append(s.b, t...); len(s.b) >= sinkSize {
		_ = s.flush()
	}
}

// flush writes what waits, and gives the error.
func (s *sink) flush() error {
	if s.err == nil && len(s.b) > 0 {
		_, s.err = s.w.Write(s.b)
	}
	s.b = s.b[:0]
	return s.err
}
