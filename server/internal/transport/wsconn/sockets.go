package wsconn

import (
	"context"
	"net/http"
	"sync"

	"github.com/coder/websocket"
)

// Sockets are the websockets of a server. All of them end with it.
type Sockets struct {
	Live context.Context // ends when they must
	end  context.CancelFunc
	sync.WaitGroup
}

// NewSockets returns a server's websockets, of which none is there yet.
func NewSockets() *Sockets {
	s := &Sockets{}
	s.Live, s.end = context.WithCancel(context.Background())
	return s
}

// Accept makes a websocket of a request, with a bound on the frames that it may receive, in bytes.
// It returns nil if that fails, and the client has got the reason. The websocket also ends when
// heart gives up the other end; done must be called at its end.
func (s *Sockets) Accept(w http.ResponseWriter, r *http.Request, most int64,
	heart *Heart) (conn *websocket.Conn, done func()) {
	// The guard has checked the origin, by rules of its own.
	conn, err := websocket.Accept(w, r, &websocket.AcceptOptions{InsecureSkipVerify: true,
		OnPingReceived: heart.OnPing, OnPongReceived: heart.OnPong})
	if err != nil {
		return nil, nil
	}
	conn.SetReadLimit(most)
	s.Add(1)
	stop := context.AfterFunc(s.Live, func() { _ = conn.CloseNow() })
	watching, over := context.WithCancel(s.Live)
	s.Go(func() { heart.Watch(watching, conn) })
	return conn, func() {
		stop()
		over()
		_ = conn.CloseNow() // mostly it is closed already
		s.Done()
	}
}

// Close ends all websockets and waits for their goroutines.
func (s *Sockets) Close() {
	s.end()
	s.Wait()
}
