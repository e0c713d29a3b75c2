// Package multiplex carries any number of requests at once over one websocket, GET /v1/pipe. A
// frame holds all requests that are at hand, and an answer frame all that the server has finished.
// docs/http-api.md describes the format. Conn is the end of a client; the package api has the
// server's.
package multiplex

import (
	"bytes"
	"encoding/binary"
	"errors"
	"unsafe"

	"github.com/raftarium/raftarium/raft"
)

// Path is where a server takes pipes.
const Path = "/v1/pipe"

// Kind says what a request asks for. Values are frozen.
type Kind uint8

// The kinds of requests.
const (
	Command Kind = 1 // the body is an encoded machine.Command that changes a key
	Query   Kind = 2 // the body is one that reads: a linearizable read
	Append  Kind = 3 // the body goes to the ledger
	Stale   Kind = 4 // as Query, but the server does not ask the leader
)

// Request is one request on a pipe.
type Request struct {
	ID   uint64 // the client's number for it: the answer has the same
	Kind Kind
	Body []byte
	Text string // the same as the body, when it was read
}

// Answer is the answer to a request. Its Status has the meaning that it has in HTTP, and the body
// of one that did not succeed is the same wire.ErrorBody.
type Answer struct {
	ID     uint64
	Status int
	Index  raft.Index
	Term   raft.Term
	Pos    uint64
	Body   []byte
}

// The bounds of frames, in bytes. A frame that already has FullFrame gets no further request.
const (
	FullFrame  = 256 << 10
	MaxFrame   = 5 << 20
	MaxRequest = MaxFrame - FullFrame - 16
)

var errFrame = errors.New("the frame is malformed")

// AppendRequest adds a request to a frame.
func AppendRequest(frame []byte, r *Request) []byte {
	frame = binary.AppendUvarint(frame, uint64(uvarintLen(r.ID)+1+len(r.Body)))
	frame = binary.AppendUvarint(frame, r.ID)
	return append(append(frame, byte(r.Kind)), r.Body...)
}

// ReadRequests returns the requests of a frame. Their bodies and texts are parts of one copy of it,
// so the bodies must not be changed.
func ReadRequests(frame []byte) (all []Request, err error) {
	frame = bytes.Clone(frame)
	text := unsafe.String(unsafe.SliceData(frame), len(frame))
	count := 0
	for rest := frame; len(rest) > 0; count++ {
		_, rest, _ = next(rest) // the loop below reports the error
	}
	all = make([]Request, 0, count)
	for len(frame) > 0 {
		var part []byte
		if part, frame, err = next(frame); err != nil {
			return nil, err
		}
		id, n := binary.Uvarint(part)
		if n <= 0 || n == len(part) {
			return nil, errFrame
		}
		end := len(text) - len(frame)
		all = append(all, Request{ID: id, Kind: Kind(part[n]), Body: part[n+1:],
			Text: text[end-len(part)+n+1 : end]})
	}
	return all, nil
}

// AppendAnswer adds an answer to a frame.
func AppendAnswer(frame []byte, a *Answer) []byte {
	numbers := [...]uint64{a.ID, uint64(a.Status), uint64(a.Index), uint64(a.Term), a.Pos}
	size := len(a.Body)
	for _, n := range numbers {
		size += uvarintLen(n)
	}
	frame = binary.AppendUvarint(frame, uint64(size))
	for _, n := range numbers {
		frame = binary.AppendUvarint(frame, n)
	}
	return append(frame, a.Body...)
}

// Farewell is the last frame of a server that is shutting down: an answer with ID 0, which no
// request has. Requests that have no answer by then were not taken, and can be made again
// elsewhere.
var Farewell = AppendAnswer(nil, &Answer{})

// ReadAnswers hands the answers of a frame to take. Their bodies are parts of it.
func ReadAnswers(frame []byte, take func(*Answer)) error {
	for len(frame) > 0 {
		part, rest, err := next(frame)
		if err != nil {
			return err
		}
		var numbers [5]uint64
		for i := range numbers {
			n := 0
			if numbers[i], n = binary.Uvarint(part); n <= 0 {
				return errFrame
			}
			part = part[n:]
		}
		take(&Answer{ID: numbers[0], Status: int(numbers[1]), Index: raft.Index(numbers[2]),
			Term: raft.Term(numbers[3]), Pos: numbers[4], Body: part})
		frame = rest
	}
	return nil
}

// next cuts the first part off a frame.
func next(frame []byte) (part, rest []byte, err error) {
	size, n := binary.Uvarint(frame)
	if n <= 0 || size > uint64(len(frame)-n) {
		return nil, nil, errFrame
	}
	return frame[n : n+int(size) : n+int(size)], frame[n+int(size):], nil
}

// uvarintLen returns how many bytes a number takes.
func uvarintLen(n uint64) int {
	size := 1
	for ; n >= 0x80; n >>= 7 {
		size++
	}
	return size
}
