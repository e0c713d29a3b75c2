//go:build unix

package main

import (
	"bytes"
	"context"
	"errors"
	"math"
	"net/http"
	"sync"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft/trace"
)

// page receives the events of a cluster as the web UI does, and records them.
type page struct {
	conn *websocket.Conn
	done chan struct{}

	mu        sync.Mutex
	remote    *framing.Remote
	recording bytes.Buffer
	writer    *trace.Writer
	err       error
}

// watch connects a page to the session's web UI.
func (s *session) watch() {
	p := &page{done: make(chan struct{})}
	until("the web UI", func() bool {
		var err error
		p.conn, _, err = websocket.Dial(context.Background(), "ws://"+address(0)+"/v1/watch",
			&websocket.DialOptions{HTTPHeader: http.Header{"Origin": {"http://" + address(0)}}})
		return err == nil
	})
	p.conn.SetReadLimit(framing.MaxDown)
	p.remote = framing.NewRemote(1, func(frame []byte) {
		_ = p.conn.Write(context.Background(), websocket.MessageBinary, frame) // reading fails too
	})
	p.remote.Hello("")
	p.remote.Open("")
	go func() {
		defer close(p.done)
		for p.err == nil {
			_, frame, err := p.conn.Read(context.Background())
			if err != nil {
				return
			}
			p.err = p.receive(frame)
		}
	}()
	s.page = p
}

func (p *page) receive(frame []byte) (err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err = p.remote.Feed(frame); err != nil || !p.remote.Ready() {
		return err
	}
	if p.writer == nil {
		p.writer, err = trace.NewWriter(&p.recording, p.remote.Header())
	}
	for more := true; more && err == nil; {
		var events []trace.Event
		events, _, err = p.remote.Next(math.MaxInt64, make([]trace.Event, 0, 256))
		for i := range events {
			err = errors.Join(err, p.writer.Append(&events[i]))
		}
		more = len(events) > 0
	}
	return err
}

func (p *page) do(c trace.Command) {
	p.mu.Lock()
	defer p.mu.Unlock()
	must(p.remote.Do(c))
}

// close returns the recording, and its time 0 in microseconds since 1970.
func (p *page) close() (recording []byte, epoch int64) {
	_ = p.conn.CloseNow() // nothing more is needed from it
	<-p.done
	must(errors.Join(p.err, p.writer.Close()))
	return p.recording.Bytes(), p.remote.Header().Epoch
}
