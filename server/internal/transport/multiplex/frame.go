// Package multiplex pipelines concurrent client requests over one websocket, GET /v1/pipe.
//
// Each request carries an ID that its response repeats, so responses may arrive in any order. Both
// sides batch: a websocket frame contains all requests or responses that are ready when it is
// written. This package has the frame encoding and the client side, Conn. The server side is in
// package api.
//
// Frames are binary, and numbers are unsigned varints. A request has its length, its ID (1 or
// greater), one byte for its Kind, and the body. A response has its length, the ID, an HTTP status
// code, the log index, the term, the ledger position, and the body. A write may be prefixed with a
// machine.Guard only if the handshake response has the header X-Raftarium-Cluster.
//
// When a server shuts down, its last frame is a response with ID 0. Requests without a response by
// then were not executed, and can be retried on another server.
package multiplex

import (
	"bytes"
	"encoding/binary"
	"errors"
	"unsafe"

	"github.com/raftarium/raftarium/raft"
)

// Path is the HTTP path at which a server accepts multiplexed connections.
const Path = "/v1/pipe"

// Kind is the type of a request. Its values are part of the wire format and must not change.
type Kind uint8

// The kinds of requests.
const (
	Command Kind = 1 // a write: a machine.Command or Batch, which returns a Result
	Query   Kind = 2 // a linearizable read: a machine.Command or List, for a Result or Page
	Append  Kind = 3 // a ledger append; the body is the data, and the response has none
	Stale   Kind = 4 // like Query, but served locally and possibly stale
)

// Request is one request on a multiplexed connection.
type Request struct {
	ID   uint64 // chosen by the client and repeated in the response
	Kind Kind
	Body []byte
	Text string // Body as a string; set by ReadRequests
}

// Response is the server's response to a Request. Status is an HTTP status code. As in the
// HTTP API, the body of an error response is a JSON wire.ErrorBody.
type Response struct {
	ID     uint64
	Status int
	Index  raft.Index
	Term   raft.Term
	Pos    uint64
	Body   []byte
}

// These are size limits in bytes. No more requests are added to a frame once it reaches FullFrame.
const (
	FullFrame = 256 << 10
	MaxFrame  = 5 << 20
)

var errFrame = errors.New("the frame is malformed")

// AppendRequest adds a request to a frame.
func AppendRequest(frame []byte, r *Request) []byte {
	frame = binary.AppendUvarint(frame, uint64(uvarintLen(r.ID)+1+len(r.Body)))
	frame = binary.AppendUvarint(frame, r.ID)
	return append(append(frame, byte(r.Kind)), r.Body...)
}

// ReadRequests decodes the requests in a frame. Their Body and Text fields alias a single copy of
// the frame, so the caller must not modify Body.
func ReadRequests(frame []byte) (all []Request, err error) {
	frame = bytes.Clone(frame)
	text := unsafe.String(unsafe.SliceData(frame), len(frame))
	count := 0
	for rest := frame; len(rest) > 0; count++ {
		_, rest, _ = cutRecord(rest) // the loop below reports the error
	}
	all = make([]Request, 0, count)
	for len(frame) > 0 {
		var part []byte
		if part, frame, err = cutRecord(frame); err != nil {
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

// AppendResponse appends an encoded response to a frame.
func AppendResponse(frame []byte, a *Response) []byte {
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

// ShutdownFrame is the last frame that a server sends when it shuts down. It holds a response with
// the reserved ID 0. Requests that are still unanswered were not accepted, so the client can safely
// retry them on another server.
var ShutdownFrame = AppendResponse(nil, &Response{})

// ReadResponses decodes the responses in a frame and calls visit for each one. Their bodies
// alias the frame.
func ReadResponses(frame []byte, visit func(*Response)) error {
	for len(frame) > 0 {
		part, rest, err := cutRecord(frame)
		if err != nil {
			return err
		}
		var numbers [5]uint64
		for i := range numbers {
			n := 0
			numbers[i], n = binary.Uvarint(part)
			if n <= 0 {
				return errFrame
			}
			part = part[n:]
		}
		visit(&Response{ID: numbers[0], Status: int(numbers[1]), Index: raft.Index(numbers[2]),
			Term: raft.Term(numbers[3]), Pos: numbers[4], Body: part})
		frame = rest
	}
	return nil
}

// cutRecord splits the first length-prefixed record from a frame.
func cutRecord(frame []byte) (part, rest []byte, err error) {
	size, n := binary.Uvarint(frame)
	if n <= 0 || size > uint64(len(frame)-n) {
		return nil, nil, errFrame
	}
	return frame[n : n+int(size) : n+int(size)], frame[n+int(size):], nil
}

// uvarintLen returns the length of n in uvarint encoding.
func uvarintLen(n uint64) int {
	size := 1
	for ; n >= 0x80; n >>= 7 {
		size++
	}
	return size
}
