package api

import (
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// Service.MaxBytes limits the total memory used by request bodies. 1/smallShare of it is reserved
// for bodies of up to metrics.SmallBody bytes, so that large or slow uploads cannot starve small
// requests.
const (
	smallShare = 8
	firstRead  = 4 << 10 // initial buffer size for a request body
)

// readBody reads a request body within the server's memory budget. It counts bytes against the
// budget as they arrive, instead of reserving Content-Length up front, because a client may
// announce a large body and never send it. The caller must call release when the request is
// finished, even after an error.
func (s *Service) readBody(r *http.Request) (b []byte, release func(), err error) {
	taken := int64(0)
	release = func() { s.bodies.Add(-taken) }
	for {
		if len(b) == cap(b) {
			if r.ContentLength >= 0 && int64(len(b)) >= r.ContentLength {
				return b, release, nil
			}
			size := nextSize(int64(len(b)), r.ContentLength)
			held := s.bodies.Add(size - taken)
			taken = size
			if limit := s.bodyLimit(size); held > limit {
				return nil, release, tooManyBodies(held-taken, limit)
			}
			b = append(make([]byte, 0, size), b...)
		}
		n, err := r.Body.Read(b[len(b):cap(b)])
		b = b[:len(b)+n]
		if errors.Is(err, io.EOF) {
			return b, release, nil
		}
		if err != nil {
			return nil, release, bodyReadError(err)
		}
	}
}

// nextSize returns the size to which the buffer for a request body should grow. received is the
// number of bytes read so far. announced is the Content-Length, or -1 if that is unknown.
func nextSize(received, announced int64) int64 {
	size := max(2*received, firstRead)
	if announced >= 0 {
		size = min(size, announced)
	}
	return size
}

// bodyLimit returns the memory budget that applies to a request body of the given size.
func (s *Service) bodyLimit(size int64) int64 {
	if size <= metrics.SmallBody {
		return s.MaxBytes
	}
	return s.MaxBytes - s.MaxBytes/smallShare
}

func tooManyBodies(others, limit int64) *respond.Problem {
	p := respond.Refused(raft.WhyTooMany, 0)
	p.Text = fmt.Sprintf("the bodies of other requests take %d bytes of this server's memory, "+
		"and with this one they would exceed the limit of %d; try again when some of them have "+
		"finished", others, limit)
	return p
}

// bodyReadError converts an error from reading a request body into status 413 or 400.
func bodyReadError(err error) *respond.Problem {
	if p := respond.ProblemOf(err); p.Status == http.StatusRequestEntityTooLarge {
		return p
	}
	return respond.BadRequest("reading the request body: " + err.Error())
}
