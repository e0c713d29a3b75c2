package api

import (
	"bytes"
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/transport/connlimit"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// maxOpen is the maximum number of unanswered requests on one multiplexed connection. At the limit
// the server stops reading, which applies backpressure to the client.
const maxOpen = 4096

// pipeConn is the server side of a multiplexed connection (see package multiplex). readLoop submits
// the requests of each frame to the node loop as one batch. writeLoop sends the responses from each
// iteration of the node loop as one frame.
type piped struct {
	*Service
	conn  *websocket.Conn
	heart *wsconn.Heart
	slot  *connlimit.Conn // tracks whether the connection is idle
	head  http.Header     // headers of the websocket handshake
	live  context.Context // canceled when the connection closes
	room  chan struct{}   // signals readLoop that open has decreased
	ring  chan struct{}   // signals writeLoop that done is not empty

	mu     sync.Mutex
	done   []finished
	open   int  // number of unanswered requests
	closed bool // writeLoop has exited, so responses are discarded
	alone  sync.WaitGroup
}

// completion is a finished request. It holds either the node loop's reply or a ready-made response.
type finished struct {
	request *loop.Request
	reply   loop.Reply
	answer  *multiplex.Answer
	outside bool // beginRequests rejected the request
}

// usage sums the resources that requests hold until their responses are sent.
type load struct {
	open    int // all requests
	entered int // requests that beginRequests admitted
	size    int // command bytes of the admitted requests
}

func (l *load) add(f *finished) {
	l.open++
	if !f.outside {
		l.entered++
		l.size += len(f.request.Command)
	}
}

// servePipe handles GET /v1/pipe, which upgrades to a multiplexed connection.
func (s *Service) servePipe(w http.ResponseWriter, r *http.Request) {
	heart := wsconn.Receiver()
	conn, done := s.Node.Peers.Sockets.Accept(w, r, multiplex.MaxFrame, heart)
	if conn == nil {
		return
	}
	defer done()
	live, end := context.WithCancel(context.Background())
	p := &piped{Service: s, conn: conn, heart: heart, head: r.Header, live: live,
		room: make(chan struct{}, 1), ring: make(chan struct{}, 1), slot: connlimit.Of(r)}
	p.slot.Multiplex()
	var writer sync.WaitGroup
	writer.Go(p.write)
	if err := p.take(); err != nil {
		// the client may have disconnected
		_ = conn.Close(websocket.StatusPolicyViolation, err.Error())
	}
	_ = conn.CloseNow()
	end()
	writer.Wait()
	p.alone.Wait()
}

// readLoop reads and submits requests until the connection closes. It returns an error only for a
// malformed frame.
func (p *piped) take() error {
	var buf bytes.Buffer
	for {
		_, r, err := p.conn.Reader(context.Background()) // returns when the connection is closed
		if err != nil {
			return nil
		}
		buf.Reset()
		if _, err = buf.ReadFrom(p.heart.Reader(r)); err != nil {
			return nil
		}
		requests, err := multiplex.ReadRequests(buf.Bytes())
		if err != nil {
			return err
		}
		p.submit(requests)
		p.heart.Busy(true)
		for p.full() {
			select {
			case <-p.room:
			case <-p.Node.Peers.Sockets.Live.Done():
				return nil
			}
		}
		p.heart.Busy(false)
	}
}

func (p *piped) full() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.open >= maxOpen
}

// idle reports whether all requests have been answered.
func (p *piped) idle() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.open == 0
}

// OnReply implements loop.Replier.
func (p *piped) Answer(r *loop.Request, reply loop.Reply) {
	p.finish(finished{request: r, reply: reply})
}

// finish queues a finished request for writeLoop. The caller must call Flush afterwards.
func (p *piped) finish(f finished) {
	p.mu.Lock()
	closed := p.closed
	if !closed {
		p.done = append(p.done, f)
	}
	p.mu.Unlock()
	if closed {
		p.release(f)
	}
}

// Flush implements loop.Replier.
func (p *piped) Flush() {
	select {
	case p.ring <- struct{}{}:
	default:
	}
}

// writeLoop sends responses until the connection closes.
func (p *piped) write() {
	watch := time.AfterFunc(p.StreamTime, func() { _ = p.conn.CloseNow() })
	defer watch.Stop()
	var done []finished
	var frame []byte
	over, leaving := p.over, false
	for p.live.Err() == nil {
		watch.Stop()
		select {
		case <-p.ring:
		case <-p.live.Done():
		case <-over:
			over, leaving = nil, true
		}
		p.mu.Lock()
		done, p.done = p.done, done[:0]
		p.mu.Unlock()
		frame = frame[:0]
		var sent load
		for i := range done {
			if a := p.answerTo(&done[i]); a != nil {
				frame = multiplex.AppendAnswer(frame, a)
				sent.add(&done[i])
			}
			if sent.open > 0 && (i == len(done)-1 || len(frame) >= multiplex.FullFrame) {
				watch.Reset(p.StreamTime)
				p.heart.Sent(len(frame))
				// A write error closes the connection, which readLoop detects.
				_ = p.conn.Write(context.Background(), websocket.MessageBinary, frame)
				p.free(&sent)
				frame, sent = frame[:0], load{}
			}
		}
		clear(done)
		if leaving && p.idle() {
			leaving = false
			watch.Reset(p.StreamTime)
			_ = p.conn.Write(context.Background(), websocket.MessageBinary, multiplex.Farewell)
		}
	}
	p.close()
}

// close discards the queued responses, and makes finish discard all later ones.
func (p *piped) close() {
	p.mu.Lock()
	p.closed = true
	rest := p.done
	p.done = nil
	p.mu.Unlock()
	p.release(rest...)
}

// discard releases the resources of requests whose responses cannot be sent because the connection
// is closed.
func (p *piped) release(all ...finished) {
	var l load
	for i := range all {
		l.add(&all[i])
	}
	p.free(&l)
}

// release returns the resources in l to the connection's and the server's limits.
func (p *piped) free(l *load) {
	p.slot.End(l.open)
	p.leave(l.entered)
	p.bodies.Add(-int64(l.size))
	p.mu.Lock()
	p.open -= l.open
	p.mu.Unlock()
	select {
	case p.room <- struct{}{}:
	default:
	}
}
