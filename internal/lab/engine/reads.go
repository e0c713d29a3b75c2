package engine

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/traces/livelinear"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// response records which server answered a client's request, and when.
type response struct {
	server raft.NodeID
	at     raft.Time
	client string // the client's name in Maelstrom's protocol; empty for the Course interface
}

// sendRead queues a read for a program with the Course interface.
func (e *server) sendRead(r *request) {
	c := &e.clients
	c.courseReads = append(c.courseReads, r)
	e.Judge.ReadOffered(e.id)
	e.enqueue(step.Service, step.CourseBody{Type: step.CourseRead,
		MsgID: int64(len(c.courseReads))})
}

// finishRead handles the response of a program with the Course interface to a read. The value is
// that of the last write to the key that the server has applied.
func (e *server) finishRead(b *step.CourseBody) {
	c := &e.clients
	if b.MsgID < 1 || b.MsgID > int64(len(c.courseReads)) {
		return
	}
	r := c.courseReads[b.MsgID-1]
	if r.server != e || r.finished {
		return
	}
	answered := b.Type == step.CourseReadAnswered
	e.Judge.ReadFinished(e.id, answered)
	if !answered {
		r.finish(raft.OutcomeRefused, raft.WhyNotLeader, machine.Result{})
		return
	}
	c.lastReader, c.lastRead = response{server: e.id, at: e.now}, nil
	var result machine.Result
	for value := range e.Judge.Contents(e.id) {
		if w := c.byValue[value]; w != nil && w.command.Key == r.command.Key {
			c.lastRead, result = w, machine.Result{Found: true, Value: w.command.Value}
			break
		}
	}
	c.lastReadFound = result.Found
	r.finish(raft.OutcomeOK, raft.WhyNone, result)
}

// reportRead reports that the latest read, whose result has reached its client now, is not
// linearizable. The wrong decision is the server's response to that read, or its earlier refusal of
// the write that the read returned.
func (s *Session) reportRead(ruling livelinear.Ruling, now raft.Time) {
	decision := s.clients.lastReader
	f := &judge.Finding{Rule: &judge.Linearizable,
		Title: "A client read a value that was out of date"}
	text := fmt.Sprintf("%v answers the read as if nothing had been written.", decision.server)
	if w := s.clients.lastRead; w != nil && w.refused {
		f.Rule, decision = &judge.TrueRefusal, w.response
		f.Title = decision.server.String() +
			" told a client that a write had failed, but it took effect"
		text = fmt.Sprintf("%v tells a client that its write of %d has definitely failed.",
			decision.server, w.value)
	} else if w != nil {
		text = fmt.Sprintf("%v answers the read with %d.", decision.server, w.value)
	} else if s.clients.lastReadFound {
		text = fmt.Sprintf("%v answers the read with a value that no client wrote.",
			decision.server)
	}

	if decision.client != "" {
		f.Client = decision.client
		text += judge.UnknownCause
	}

	f.Server, f.At, f.Story = decision.server, decision.at, s.Judge.Leaderships(decision.server)
	for _, e := range ruling.Evidence {
		if e.At < now { // the last step says what the client read
			f.Story = append(f.Story, verdict.Step{At: int64(e.At), Text: e.Text})
		}
	}
	f.Story = append(f.Story,
		verdict.Step{At: int64(f.At), Server: uint32(f.Server), Text: text, Wrong: true},
		verdict.Step{At: int64(now), Text: ruling.Text})

	s.Judge.Report(f)
}
