package pageserver

import (
	"context"
	"net/http"
	"sync"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// connection is a websocket to one browser tab. Separate goroutines read and ping it, so that it
// stays alive while the handler waits for a slow program, and is closed when the tab disconnects.
type connection struct {
	conn     *websocket.Conn
	ctx      context.Context // cancelled when the connection fails or is closed
	cancel   context.CancelFunc
	received chan []byte
	running  sync.WaitGroup
}

// accept upgrades a request to a websocket. On error it has already written the response.
func accept(ctx context.Context, w http.ResponseWriter, r *http.Request) (*connection, error) {
	heart := wsconn.ForBrowser(r)
	conn, err := websocket.Accept(w, r, &websocket.AcceptOptions{
		Subprotocols:   []string{subprotocol},
		OnPingReceived: heart.OnPing, OnPongReceived: heart.OnPong})
	if err != nil {
		return nil, err
	}
	conn.SetReadLimit(framing.MaxUp)
	c := &connection{conn: conn, received: make(chan []byte)}
	c.ctx, c.cancel = context.WithCancel(ctx)
	c.running.Go(func() { heart.Watch(c.ctx, conn) })
	c.running.Go(func() { c.read(heart) })
	return c, nil
}

func (c *connection) read(heart *wsconn.Keepalive) {
	defer c.cancel()
	for {
		_, message, err := c.conn.Read(c.ctx)
		if err != nil {
			return
		}
		heart.SetBusy(true) // pongs are not read while the handler is busy
		select {
		case c.received <- message:
		case <-c.ctx.Done():
			return
		}
		heart.SetBusy(false)
	}
}

// write sends a message. If the write fails, it cancels c.ctx.
func (c *connection) write(kind websocket.MessageType, message []byte) {
	ctx, cancel := context.WithTimeout(c.ctx, writeTimeout)
	defer cancel()
	if c.conn.Write(ctx, kind, message) != nil {
		c.cancel()
	}
}

// refuse closes the connection with the reason for a denial. A browser cannot read the status of a
// failed handshake, but it can read this reason.
func (c *connection) refuse(reason error) {
	_ = c.conn.Close(websocket.StatusPolicyViolation, reason.Error()) // the page may have left
}

func (c *connection) close() {
	c.cancel()
	_ = c.conn.CloseNow() // it may be closed already
	c.running.Wait()
}
