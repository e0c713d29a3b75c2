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

// maxOpen is how many requests of one pipe may be without an answer. While there are more, nothing
// is read from it, so that the client has to wait.
const maxOpen = 4096

// piped is the server's end of a pipe. One goroutine reads requests and hands those of a frame to
// the node loop together; another one sends the answers, those of a turn of the loop together.
type piped struct {
	*Service
	conn  *websocket.Conn
	heart *wsconn.Heart
	slot  *connlimit.Conn // learns whether the pipe is idle
	head  http.Header     // of the request that opened the pipe
	live  context.Context // ends with the pipe
	room  chan struct{}   // tells the reader that fewer requests are open
	ring  chan struct{}   // tells the writer that something is done

	mu     sync.Mutex
	done   []finished
	open   int  // requests that have no answer yet
	closed bool // what is done now is only counted
	alone  sync.WaitGroup
}

// finished is a request to which the node loop has replied, or one that has its answer already.
type finished struct {
	request *loop.Request
	reply   loop.Reply
	answer  *multiplex.Answer
	outside bool // the server did not count it in
}

// load is what requests take until they are answered.
type load struct {
	open    int // requests of this pipe
	entered int // those that the server has counted in,
	size    int // and the bytes of their commands
}

func (l *load) add(f *finished) {
	l.open++
	if !f.outside {
		l.entered++
		l.size += len(f.request.Command)
	}
}

// servePipe answers GET /v1/pipe.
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
		_ = conn.Close(websocket.StatusPolicyViolation, err.Error()) // it may be gone
	}
	_ = conn.CloseNow()
	end()
	writer.Wait()
	p.alone.Wait()
}

// take takes frames of requests until the pipe is closed. The error is the client's fault.
func (p *piped) take() error {
	var buf bytes.Buffer
	for {
		_, r, err := p.conn.Reader(context.Background()) // ends when the connection is closed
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

// idle reports whether all requests have their answers.
func (p *piped) idle() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.open == 0
}

// Answer implements loop.Answers.
func (p *piped) Answer(r *loop.Request, reply loop.Reply) {
	p.finish(finished{request: r, reply: reply})
}

// finish takes a request that is done. Flush follows.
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

// Flush implements loop.Answers.
func (p *piped) Flush() {
	select {
	case p.ring <- struct{}{}:
	default:
	}
}

// write sends the answers until the pipe is closed.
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
				// An error closes the pipe, which its reader notices.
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

// close releases what was done and not sent. What is done later is released at once.
func (p *piped) close() {
	p.mu.Lock()
	p.closed = true
	rest := p.done
	p.done = nil
	p.mu.Unlock()
	p.release(rest...)
}

// release counts out requests that get no answer, because the pipe is closed.
func (p *piped) release(all ...finished) {
	var l load
	for i := range all {
		l.add(&all[i])
	}
	p.free(&l)
}

// free counts requests out.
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
