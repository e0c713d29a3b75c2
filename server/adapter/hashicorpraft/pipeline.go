package hashicorpraft

import (
	"sync"

	"github.com/hashicorp/raft"

	"github.com/raftarium/raftarium/raft/trace"
)

// pipeline wraps a raft.AppendPipeline to record pipelined AppendEntries requests and their
// responses.
type pipeline struct {
	raft.AppendPipeline
	observer *observer
	to       raft.ServerID
	done     chan raft.AppendFuture
	stopped  chan struct{}
	stopOnce sync.Once

	mu   sync.Mutex
	sent []trace.EventID // the requests in flight, oldest first
}

// AppendEntriesPipeline implements raft.Transport.
func (t *transport) AppendEntriesPipeline(id raft.ServerID,
	at raft.ServerAddress) (raft.AppendPipeline, error) {
	inner, err := t.Transport.AppendEntriesPipeline(id, at)
	if err != nil {
		return nil, err
	}
	p := &pipeline{AppendPipeline: inner, observer: t.observer, to: id,
		done: make(chan raft.AppendFuture), stopped: make(chan struct{})}
	go p.forwardResponses()
	return p, nil
}

func (p *pipeline) AppendEntries(c *raft.AppendEntriesRequest,
	a *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	sent := p.observer.send(p.to, c)
	p.mu.Lock()
	p.sent = append(p.sent, sent)
	p.mu.Unlock()
	f, err := p.AppendPipeline.AppendEntries(c, a)
	if err != nil { // the library abandons the pipeline after an error
		p.observer.recordResponse(sent, p.to, c, a, err)
	}
	return f, err
}

// forwardResponses records each response of the wrapped pipeline and forwards it to the library.
func (p *pipeline) forwardResponses() {
	for {
		select {
		case f := <-p.AppendPipeline.Consumer():
			p.mu.Lock()
			sent := p.sent[0]
			p.sent = p.sent[1:]
			p.mu.Unlock()
			p.observer.recordResponse(sent, p.to, f.Request(), f.Response(), f.Error())
			select {
			case p.done <- f:
			case <-p.stopped:
				return
			}
		case <-p.stopped:
			return
		}
	}
}

// Consumer implements raft.AppendPipeline.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.done }

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error {
	p.stopOnce.Do(func() { close(p.stopped) })
	return p.AppendPipeline.Close()
}
