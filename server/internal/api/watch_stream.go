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
	"github.com/raftarium/raftarium/server/internal/answer"
	"github.com/raftarium/raftarium/server/internal/watch"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	// watchProgress is the interval of progress lines, and of checks that the server is still
	// connected to its cluster.
	watchProgress = time.Second
	// watchChunk is how many bytes a stream encodes before it writes them. It exceeds that by at
	// most the changes of one log entry.
	watchChunk = 64 << 10
	// watchGoodbye is how long a client may take to accept the last lines of a server that stops.
	watchGoodbye = 100 * time.Millisecond
)

// watchStream writes the changes of one watcher to an HTTP response.
type watchStream struct {
	service *Service
	to      http.ResponseWriter
	control *http.ResponseController
	watcher *watch.Watcher
	sent    raft.Index // all changes up to this index have been written

	mu       sync.Mutex // orders the changes of the write deadline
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
	unhealthy := false // at the previous tick
	for ok := s.sendLine(wire.WatchLine{}); ok; {
		select {
		case <-s.watcher.Ready():
			ok = s.sendChanges(false)
		case <-ticker.C:
			// One failed check is tolerated, so that an election does not end every stream.
			p := s.service.cannotWatch()
			if p != nil && unhealthy {
				s.end(p)
				return
			}
			unhealthy, ok = p != nil, s.sendChanges(true)
		case <-s.service.over:
			s.end(answer.Stopping())
			return
		case <-s.service.Node.Failed():
			s.end(s.service.ill())
			return
		case <-ctx.Done():
			return
		}
	}
}

// interruptAtShutdown keeps a write to a client that does not read from delaying a shutdown.
func (s *watchStream) interruptAtShutdown(ctx context.Context) {
	select {
	case <-s.service.over:
		s.setDeadline(watchGoodbye, true)
	case <-ctx.Done():
	}
}

func (s *watchStream) setDeadline(after time.Duration, final bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.stopping {
		s.stopping = final
		_ = s.control.SetWriteDeadline(time.Now().Add(after)) // if it fails, so does the write
	}
}

// end sends the newest position, from which another server can continue, and then the error.
func (s *watchStream) end(p *answer.Problem) {
	if s.sendChanges(false) {
		s.sendLine(wire.WatchLine{Error: p.Text, Status: p.Status})
	}
}

// sendChanges writes the next chunk of changes. If there are none and progress is set, it writes a
// progress line. It reports whether the stream can continue.
func (s *watchStream) sendChanges(progress bool) bool {
	e := newWatchEncoder()
	defer e.release()
	var err error
	if s.sent, err = s.watcher.Read(e.add); err != nil {
		p := compacted(s.sent+1, s.service.Node.Changes().First())
		s.sendLine(wire.WatchLine{Error: p.Text, Status: p.Status, FirstIndex: p.Index})
		return false
	}
	if e.endLine(); progress && e.out.Len() == 0 {
		e.encode(&wire.WatchLine{Index: s.sent})
	}
	return e.out.Len() == 0 || s.write(e.out.Bytes())
}

// sendLine writes a line without changes, at the current position.
func (s *watchStream) sendLine(line wire.WatchLine) bool {
	e := newWatchEncoder()
	defer e.release()
	line.Index = s.sent
	e.encode(&line)
	return s.write(e.out.Bytes())
}

// write sends lines, and reports whether the client has accepted each chunk of them in time.
func (s *watchStream) write(lines []byte) bool {
	for chunk := range slices.Chunk(lines, 2*watchChunk) {
		s.setDeadline(s.service.StreamTime, false)
		if _, err := s.to.Write(chunk); err != nil {
			return false
		}
	}
	return s.control.Flush() == nil
}

// watchEncoder encodes changes as NDJSON, one line for each index. It copies the changes, so that
// a blocked write does not keep the machine's history in memory.
type watchEncoder struct {
	out  bytes.Buffer
	json *json.Encoder
	line wire.WatchLine // is not encoded yet if it has changes
}

// watchEncoders are shared, so that an idle watcher holds no buffer.
var watchEncoders = sync.Pool{New: func() any {
	e := &watchEncoder{}
	e.json = json.NewEncoder(&e.out)
	e.json.SetEscapeHTML(false)
	return e
}}

func newWatchEncoder() *watchEncoder { return watchEncoders.Get().(*watchEncoder) }

func (e *watchEncoder) release() {
	if e.out.Cap() <= 4*watchChunk {
		e.out.Reset()
		watchEncoders.Put(e)
	}
}

var changeTypes = [...]string{machine.ChangePut: wire.ChangePut,
	machine.ChangeDelete: wire.ChangeDelete, machine.ChangeExpire: wire.ChangeExpire}

// add encodes a change, unless its key is hidden. It reports whether the chunk has space for more.
func (e *watchEncoder) add(c machine.Change) bool {
	if bytes.HasPrefix(c.Key, []byte(listPrefix)) {
		return true
	}
	if c.Index != e.line.Index {
		e.endLine()
		e.line.Index = c.Index
	}
	change := wire.KeyChange{Type: changeTypes[c.Kind]}
	change.Key, change.KeyBase64 = wire.Text(string(c.Key))
	if c.Kind == machine.ChangePut {
		change.Value, change.ValueBase64 = wire.Text(string(c.Value))
	}
	e.line.Changes = append(e.line.Changes, change)
	return e.out.Len()+len(c.Key)+len(c.Value) < watchChunk
}

// endLine encodes the changes that were added for the last index.
func (e *watchEncoder) endLine() {
	if len(e.line.Changes) > 0 {
		e.encode(&e.line)
		clear(e.line.Changes)
		e.line.Changes = e.line.Changes[:0]
	}
}

func (e *watchEncoder) encode(line *wire.WatchLine) {
	_ = e.json.Encode(line) // neither the type nor the buffer can fail
}
