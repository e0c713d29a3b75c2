package api

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/protocol/watch"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	// watchProgress is the interval between progress notifications, and between checks that the
	// server is still connected to its cluster.
	watchProgress = time.Second
	// watchChunk is how many bytes a stream encodes before writing them. A chunk can be larger,
	// because the changes of one log entry are never split.
	watchChunk = 64 << 10
	// watchFinalTimeout is the write timeout for a stream's last lines during shutdown.
	watchFinalTimeout = 100 * time.Millisecond
)

// watchStream writes the changes of one watcher to an HTTP response.
type watchStream struct {
	service *Service
	to      http.ResponseWriter
	control *http.ResponseController
	watcher *watch.Watcher
	sent    raft.Index // all changes up to this index have been written

	mu       sync.Mutex // serializes updates of the write deadline
	stopping bool       // the deadline is final
}

// run streams until the client disconnects, or until this server cannot continue.
func (s *watchStream) run(ctx context.Context) {
	var interrupter sync.WaitGroup
	defer interrupter.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	interrupter.Go(func() { s.interruptAtShutdown(ctx) })

	ticker := time.NewTicker(watchProgress)
	defer ticker.Stop()
	unhealthy := false // result of the previous check
	for ok := s.sendLine(wire.WatchLine{}); ok; {
		select {
		case <-s.watcher.Ready():
			ok = s.sendChanges(false)
		case <-ticker.C:
			// One failed check is tolerated, so that an election does not end every stream.
			p := s.service.checkWatchable()
			if p != nil && unhealthy {
				s.end(p)
				return
			}
			unhealthy, ok = p != nil, s.sendChanges(true)
		case <-s.service.stopping:
			s.end(respond.Stopping())
			return
		case <-s.service.Node.Failed():
			s.end(s.service.checkHealth())
			return
		case <-ctx.Done():
			return
		}
	}
}

// interruptAtShutdown shortens the write deadline when the server starts to shut down, so that a
// client that has stopped reading cannot delay it.
func (s *watchStream) interruptAtShutdown(ctx context.Context) {
	select {
	case <-s.service.stopping:
		s.setDeadline(watchFinalTimeout, true)
	case <-ctx.Done():
	}
}

func (s *watchStream) setDeadline(after time.Duration, final bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.stopping {
		s.stopping = final
		_ = s.control.SetWriteDeadline(time.Now().Add(after)) // on error, the next write fails too
	}
}

// end sends the remaining changes and then the error. The error line includes the stream's
// position, so the client can resume on another server.
func (s *watchStream) end(p *respond.Problem) {
	if s.sendChanges(false) {
		s.sendLine(wire.WatchLine{Error: p.Text, Status: p.Status})
	}
}

// encoders is a pool, so that an idle watcher holds no buffer.
var encoders = sync.Pool{New: func() any { return new(watch.Encoder) }}

// sendChanges writes the next chunk of changes. If there are none and progress is set, it writes a
// progress line. It reports whether the stream can continue.
func (s *watchStream) sendChanges(progress bool) bool {
	e := encoders.Get().(*watch.Encoder)
	defer func() {
		if cap(e.Lines()) <= 4*watchChunk {
			e.Reset()
			encoders.Put(e)
		}
	}()
	var err error
	s.sent, err = s.watcher.Read(func(c machine.Change) bool {
		if !bytes.HasPrefix(c.Key, []byte(listPrefix)) {
			e.Add(c)
		}
		return len(e.Lines()) < watchChunk
	})
	switch {
	case err != nil:
		p := compacted(s.sent+1, s.service.Node.Changes().First())
		s.sendLine(wire.WatchLine{Error: p.Text, Status: p.Status, FirstIndex: p.Index})
		return false
	case len(e.Lines()) > 0:
		return s.write(e.Lines())
	}
	return !progress || s.sendLine(wire.WatchLine{})
}

// sendLine writes a line without changes, at the current position.
func (s *watchStream) sendLine(line wire.WatchLine) bool {
	line.Index = s.sent
	b, err := json.Marshal(line)
	return err == nil && s.write(append(b, '\n'))
}

// write sends lines in chunks. It returns false if a write fails or times out.
func (s *watchStream) write(lines []byte) bool {
	for chunk := range slices.Chunk(lines, 2*watchChunk) {
		s.setDeadline(s.service.StreamTime, false)
		if _, err := s.to.Write(chunk); err != nil {
			return false
		}
	}
	return s.control.Flush() == nil
}
