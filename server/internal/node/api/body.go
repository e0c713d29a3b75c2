package api

import (
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
)

// The bodies of open requests may take Config.MaxBytes of memory together. Of that, one part in
// smallShare is kept for bodies of up to smallBody bytes, so that large or slow uploads cannot keep
// small requests out.
const (
	smallShare = 8
	firstRead  = 4 << 10 // the memory that a body of unknown or larger size begins with
)

// body reads a request's body. It counts the memory that the received bytes take, not the length
// that the client announced, because a client may announce much and send little. release gives the
// memory back and must be called when the request is over, also after an error.
func (s *Service) body(r *http.Request) (b []byte, release func(), err error) {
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
			if most := s.mostBodies(size); held > most {
				return nil, release, tooManyBodies(held-taken, most)
			}
			b = append(make([]byte, 0, size), b...)
		}
		n, err := r.Body.Read(b[len(b):cap(b)])
		b = b[:len(b)+n]
		if errors.Is(err, io.EOF) {
			return b, release, nil
		}
		if err != nil {
			return nil, release, unreadBody(err)
		}
	}
}

// nextSize returns how much memory a body needs next, when so much of it has come. The announced
// length is -1 where the client gave none.
func nextSize(come, announced int64) int64 {
	size := max(2*come, firstRead)
	if announced >= 0 {
		size = min(size, announced)
	}
	return size
}

// mostBodies returns how much all bodies may take together for one of this size to be let in.
func (s *Service) mostBodies(size int64) int64 {
	if size <= metrics.SmallBody {
		return s.MaxBytes
	}
	return s.MaxBytes - s.MaxBytes/smallShare
}

func tooManyBodies(others, most int64) *respond.Problem {
	p := respond.Refused(raft.WhyTooMany, 0)
	p.Text = fmt.Sprintf("the bodies of other requests take %d bytes of this server's memory, "+
		"and with this one they would exceed the limit of %d; try again when some of them have "+
		"finished", others, most)
	return p
}

// unreadBody is the problem of a body that ended too early or is too long.
func unreadBody(err error) *respond.Problem {
	if p := respond.ProblemOf(err); p.Status == http.StatusRequestEntityTooLarge {
		return p
	}
	return respond.BadRequest("reading the request body: " + err.Error())
}
