// Package viewerconn reads and validates the frames that a viewer sends to /v1/watch. The hub and
// the relay of 'raftarium attach' share it.
//
// The route GET /v1/watch takes two parameters:
//
//   - With ?aside, it also sends JSON text frames with the recent event history and the servers'
//     metrics.
//   - Its periodic key frames, which are full states, repeat up to 1 MiB of the newest log entries.
//     With ?lean, it omits those entries, for readers that remember them.
package viewerconn

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft/trace"
)

// LeanParameter is the query parameter with which a viewer declares that it remembers the contents
// of log entries, and so does not need them again in periodic key frames.
const LeanParameter = "lean"

// errGone reports that a viewer has disconnected or timed out.
var errGone = errors.New("the viewer has gone")

// Greet reads the frames Hello and Open, and returns the number of the stream. It calls accept
// between the two. Large frames are allowed only after it has succeeded.
func Greet(ctx context.Context, conn *websocket.Conn, timeout time.Duration,
	accept func(framing.Hello) error) (stream uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	b, _, err := read(ctx, conn, framing.MaxHello)
	if err != nil {
		return 0, err
	}
	hello, ok := b.(framing.Hello)
	switch {
	case !ok:
		return 0, fmt.Errorf("the first frame must be Hello, not a frame of type %d", b.Type())
	case hello.Major != trace.Major:
		return 0, fmt.Errorf("the viewer uses major version %d of the protocol, but this server "+
			"uses version %d", hello.Major, trace.Major)
	}

	if err := accept(hello); err != nil {
		return 0, err
	}

	b, stream, err = read(ctx, conn, framing.MaxHello)
	if err != nil {
		return 0, err
	}
	if _, ok := b.(framing.Open); !ok || stream == 0 {
		return 0, fmt.Errorf("the second frame must be Open, not a frame of type %d", b.Type())
	}
	return stream, nil
}

// Handlers receive a viewer's credit and commands, and send the replies to its other requests.
type Handlers struct {
	Grant func(bytes uint64)
	Act   func(trace.Command)
	Reply func(framing.Body)
}

// Serve reads the frames after Greet. It returns nil when the viewer closes the stream.
func Serve(ctx context.Context, conn *websocket.Conn, stream uint64, h Handlers) error {
	for {
		b, addressed, err := read(ctx, conn, framing.MaxUp)
		if err != nil {
			return err
		}

		t := b.Type()
		if addressed != stream && t.Up() && t != framing.TypeHello && t != framing.TypeOpen {
			continue // that stream does not exist
		}

		switch b := b.(type) {
		case framing.Credit:
			h.Grant(b.Bytes)
		case framing.Do:
			h.Act(b.Command)
		case framing.Close:
			return nil
		case framing.Advance: // a live cluster advances by itself
		case framing.Fork:
			h.Reply(framing.Forked{New: b.New, Why: "a live cluster cannot be forked yet"})
		case framing.Link:
			h.Reply(framing.Linked{Why: "a live cluster cannot be shared as a link"})
		default:
			return fmt.Errorf("a frame of type %d is not allowed here", t)
		}
	}
}

// read returns the next frame and its stream. It skips the frame types of newer versions.
func read(ctx context.Context, conn *websocket.Conn, maxBytes int64) (framing.Body, uint64, error) {
	conn.SetReadLimit(maxBytes)
	for {
		kind, frame, err := conn.Read(ctx)
		switch {
		case errors.Is(err, websocket.ErrMessageTooBig):
			return nil, 0, fmt.Errorf("a frame is longer than the %d bytes allowed", maxBytes)
		case err != nil:
			return nil, 0, fmt.Errorf("%w: %w", errGone, err)
		case kind != websocket.MessageBinary:
			return nil, 0, errors.New("frames must be binary, not text")
		}
		stream, b, err := framing.Decode(frame)
		if errors.Is(err, framing.ErrUnknown) && framing.Type(frame[0]).Up() {
			continue
		}
		return b, stream, err
	}
}

// Refuse sends the reason to a viewer that is still connected, and closes the connection.
func Refuse(conn *websocket.Conn, stream uint64, timeout time.Duration, why error) {
	if errors.Is(why, errGone) {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = conn.CloseNow() })()
	_ = conn.Write(ctx, websocket.MessageBinary,
		framing.Append(nil, stream, framing.End{Why: why.Error()})) // it may be gone
	_ = conn.Close(websocket.StatusPolicyViolation, why.Error())
}
