package wsconn

import (
	"context"
	"io"
	"sync/atomic"

	"github.com/coder/websocket"
)

// progressBytes is the largest amount of data that is read without counting progress.
const progressBytes = 4 << 10

// ReadCounting is like conn.Read, but increments progress whenever a part of the message arrives.
// A large message on a slow link can therefore be told from a peer that hangs.
func ReadCounting(ctx context.Context, conn *websocket.Conn,
	progress *atomic.Uint64) (websocket.MessageType, []byte, error) {
	kind, r, err := conn.Reader(ctx)
	if err != nil {
		return 0, nil, err
	}
	message, err := io.ReadAll(countingReader{r, progress})
	return kind, message, err
}

type countingReader struct {
	io.Reader
	progress *atomic.Uint64
}

func (r countingReader) Read(b []byte) (int, error) {
	r.progress.Add(1)
	return r.Reader.Read(b[:min(len(b), progressBytes)])
}
