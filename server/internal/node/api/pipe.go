package api

import (
	"bytes"
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/server/internal/auth/connlimit"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// maxOpen is the maximum number of unanswered requests on one multiplexed connection. At the limit
// the server stops reading, which applies backpressure to the client.
const maxOpen = 4096

// pipeConn is the server side of a multiplexed connection (see package multiplex). readLoop submits
// the requests of each frame to the node loop as one batch. writeLoop sends the responses from each
// iteration of the node loop as one frame.
type pipeConn struct {
	*Service
	conn      *websocket.Conn
	keepalive *wsconn.Keepalive
	slot      *connlimit.Conn // tracks whether the connection is idle
	header    http.Header     // headers of the websocket handshake
	ctx       context.Context // canceled when the connection closes
	capacity  chan struct{}   // signals readLoop that the count of unanswered requests has dropped
	wake      chan struct{}   // signals writeLoop that responses are ready to send

	mu       sync.Mutex
	done     []completion
	open     int  // number of unanswered requests
	closed   bool // writeLoop has exited, so responses are discarded
	slowPath sync.WaitGroup
}

// completion is a finished request. It holds either the node loop's reply or a ready-made response.
type completion struct {
	request  *loop.Request
	reply    loop.Reply
	response *multiplex.Response
	rejected bool // beginRequests rejected the request
}

// usage sums the resources that requests hold until their responses are sent.
type usage struct {
	open     int // all requests
	admitted int // requests that beginRequests admitted
	size     int // command bytes of the admitted requests
}

func (l *usage) add(f *completion) {
	l.open++
	if !f.rejected {
		l.admitted++
		l.size += len(f.request.Command)
	}
}

// servePipe handles GET /v1/pipe, which upgrades to a multiplexed connection.
func (s *Service) servePipe(w http.ResponseWriter, r *http.Request) {
	keepalive := wsconn.ForReceiver()
	conn, done := s.Node.Peers.Sockets.Accept(w, r, multiplex.MaxFrame, keepalive)
	if conn == nil {
		return
	}
	defer done()
	live, end := context.WithCancel(context.Background())
	p := &pipeConn{Service: s, conn: conn, keepalive: keepalive, header: r.Header, ctx: live,
		capacity: make(chan struct{}, 1), wake: make(chan struct{}, 1), slot: connlimit.Of(r)}
	p.slot.Multiplex()
	var writer sync.WaitGroup
	writer.Go(p.writeLoop)
	if err := p.readLoop(); err != nil {
		// the client may have disconnected
		_ = conn.Close(websocket.StatusPolicyViolation, err.Error())
	}
	_ = conn.CloseNow()
	end()
	writer.Wait()
	p.slowPath.Wait()
}

// readLoop reads and submits requests until the connection closes. It returns an error only for a
// malformed frame.
func (p *pipeConn) readLoop() error {
	var buf bytes.Buffer
	for {
		_, r, err := p.conn.Reader(context.Background()) // returns when the connection is closed
		if err != nil {
			return nil
		}
		buf.Reset()
		if _, err = buf.ReadFrom(p.keepalive.Reader(r)); err != nil {
			return nil
		}

		requests, err := multiplex.ReadRequests(buf.Bytes())
		if err != nil {
			return err
		}
		p.submit(requests)

		// This loop reads no traffic while it waits for capacity, so suspend the keepalive timeout.
		p.keepalive.SetBusy(true)
		for p.full() {
			select {
			case <-p.capacity:
			case <-p.Node.Peers.Sockets.Live.Done():
				return nil
			}
		}
		p.keepalive.SetBusy(false)
	}
}

func (p *pipeConn) full() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.open >= maxOpen
}

// idle reports whether all requests have been answered.
func (p *pipeConn) idle() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.open == 0
}

// OnReply implements loop.Replier.
func (p *pipeConn) OnReply(r *loop.Request, reply loop.Reply) {
	p.finish(completion{request: r, reply: reply})
}

// finish queues a finished request for writeLoop. The caller must call Flush afterwards.
func (p *pipeConn) finish(f completion) {
	p.mu.Lock()
	closed := p.closed
	if !closed {
		p.done = append(p.done, f)
	}
	p.mu.Unlock()
	if closed {
		p.discard(f)
	}
}

// Flush implements loop.Replier.
func (p *pipeConn) Flush() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// writeLoop sends responses until the connection closes.
func (p *pipeConn) writeLoop() {
	watchdog := time.AfterFunc(p.StreamTime, func() { _ = p.conn.CloseNow() })
	defer watchdog.Stop()

	var done []completion
	var frame []byte
	stopping, draining := p.stopping, false
	for p.ctx.Err() == nil {
		watchdog.Stop()
		select {
		case <-p.wake:
		case <-p.ctx.Done():
		case <-stopping:
			stopping, draining = nil, true
		}

		p.mu.Lock()
		done, p.done = p.done, done[:0]
		p.mu.Unlock()

		frame = frame[:0]
		var sent usage
		for i := range done {
			if a := p.responseFor(&done[i]); a != nil {
				frame = multiplex.AppendResponse(frame, a)
				sent.add(&done[i])
			}
			if sent.open > 0 && (i == len(done)-1 || len(frame) >= multiplex.FullFrame) {
				watchdog.Reset(p.StreamTime)
				p.keepalive.Sent(len(frame))
				// A write error closes the connection, which readLoop detects.
				_ = p.conn.Write(context.Background(), websocket.MessageBinary, frame)
				p.release(&sent)
				frame, sent = frame[:0], usage{}
			}
		}
		clear(done)

		// A client that receives ShutdownFrame treats its pending requests as not accepted, so the
		// frame must be sent after the responses to all accepted requests.
		if draining && p.idle() {
			draining = false
			watchdog.Reset(p.StreamTime)
			_ = p.conn.Write(context.Background(), websocket.MessageBinary, multiplex.ShutdownFrame)
		}
	}

	p.close()
}

// close discards the queued responses, and makes finish discard all later ones.
func (p *pipeConn) close() {
	p.mu.Lock()
	p.closed = true
	rest := p.done
	p.done = nil
	p.mu.Unlock()
	p.discard(rest...)
}

// discard releases the resources of requests whose responses cannot be sent because the connection
// is closed.
func (p *pipeConn) discard(all ...completion) {
	var l usage
	for i := range all {
		l.add(&all[i])
	}
	p.release(&l)
}

// release frees the resources that l records, so that they no longer count against the connection's
// and the server's limits.
func (p *pipeConn) release(l *usage) {
	p.slot.End(l.open)
	p.endRequests(l.admitted)
	p.bodies.Add(-int64(l.size))
	p.mu.Lock()
	p.open -= l.open
	p.mu.Unlock()
	select {
	case p.capacity <- struct{}{}:
	default:
	}
}
