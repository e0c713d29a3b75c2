package jsraft

// This file lets a test call the handlers of one server directly, without a cluster.

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// Probe is a server whose handlers the caller invokes one at a time. Unlike in a step.Process, a
// timer fires only when the caller asks for it. The program's output is checked as in a cluster.
type Probe struct {
	Now     raft.Time // the server's clock, which the caller advances
	process *process
}

// Effects is what one call of a handler did. After a Failure, the server does nothing more.
type Effects struct {
	Handler  string
	Requests []Request
	Reply    []byte            // the result of a request's handler, as JSON
	Index    int               // the result of onCommand, or 0
	Applied  []step.CourseBody // the calls of apply
	Prints   []string
	Failure  *step.Failure
	Trace    *step.Trace // nil without Boot.Trace
}

// Request is a request that a handler sent.
type Request struct {
	To      int
	Kind    string // such as RequestVote
	Payload []byte
	// FieldLines has the source line that set each field, where a trace has recorded it.
	FieldLines map[string]int
}

// NewProbe creates a server of a program that New returned. The caller must call Start first, and
// Close last.
func NewProbe(program step.Program, boot step.Boot) (*Probe, error) {
	started, err := program.Start(boot)
	if err != nil {
		return nil, err
	}
	p, ok := started.(*process)
	if !ok {
		started.Close()
		return nil, errors.ErrUnsupported
	}
	return &Probe{process: p}, nil
}

// Close releases the server.
func (p *Probe) Close() { p.process.Close() }

// Term returns this.currentTerm.
func (p *Probe) Term() int { return int(p.process.term) }

// Role returns this.role.
func (p *Probe) Role() string { return p.process.role }

// Disk returns the last value that was saved, as JSON, and the whole disk for Boot.Disk.
func (p *Probe) Disk() (saved string, disk []byte) {
	return string(p.process.disk.state), p.process.disk.encode()
}

// Due returns the time of the next timer, or step.Never.
func (p *Probe) Due() raft.Time { return slices.Min(p.process.timers[:]) }

// MissedField reports whether the program has read a field that a message or an entry did not have,
// and that the program's own messages may have.
func (p *Probe) MissedField() bool { return p.process.missedField }

// ExceededLimit reports whether the server has failed because it exceeded a limit on work, output,
// memory or nested calls.
func (p *Probe) ExceededLimit() bool {
	f := p.process.result.Failure
	if f == nil {
		return false
	}
	return f.Kind == step.BusyLoop || f.Kind == step.Output || f.Kind == step.Memory ||
		f.Text == endlessRecursion.problem().text
}

// Start constructs the server in a cluster of the given size, and calls onStart.
func (p *Probe) Start(servers int) Effects {
	s := p.process
	s.now, s.disk = p.Now, decodeDisk(s.boot.Disk)
	s.create(servers)
	return p.call(&call{handler: "onStart", arguments: [][]byte{s.disk.state, s.disk.snapshot}})
}

// Fire fires the next timer, which must be set, and advances the clock to its time.
func (p *Probe) Fire() Effects {
	timer := slices.Index(p.process.timers[:], p.Due())
	p.Now, p.process.timers[timer] = max(p.Now, p.Due()), step.Never
	return p.call(&call{handler: "on" + timerNames[timer] + "Timeout"})
}

// Receive delivers a request.
func (p *Probe) Receive(from int, kind string, payload []byte) Effects {
	return p.call(&call{handler: "on" + kind, arguments: [][]byte{number(from), payload},
		request: &envelope{from: from, kind: kind}})
}

// Answer delivers the reply to one of the server's requests.
func (p *Probe) Answer(r Request, reply []byte) Effects {
	return p.call(&call{handler: "on" + r.Kind + "Reply",
		arguments: [][]byte{number(r.To), reply, r.Payload}})
}

// Command delivers a client's command.
func (p *Probe) Command(command int) Effects {
	return p.call(&call{handler: "onCommand", arguments: [][]byte{number(command)},
		command: int64(command)})
}

func (p *Probe) call(c *call) Effects {
	s := p.process
	s.now, s.result = p.Now, step.Result{Failure: s.result.Failure}
	if s.boot.Trace {
		s.result.Trace = &step.Trace{}
	}
	s.call(c)
	e := Effects{Handler: c.handler, Prints: s.result.Prints, Failure: s.result.Failure,
		Trace: s.result.Trace}
	for i, line := range s.result.Messages {
		e.add(i, line)
	}
	return e
}

// add decodes the message with index i of a step's result.
func (e *Effects) add(i int, line []byte) {
	_, receiver, _ := bytes.Cut(line, []byte(`"dest":"`))
	receiver, _, _ = bytes.Cut(receiver, []byte(`"`))
	if string(receiver) == step.Service {
		var report struct{ Body step.CourseBody }
		_ = json.Unmarshal(line, &report) // tellLab wrote it
		switch report.Body.Type {
		case step.CourseApplied:
			e.Applied = append(e.Applied, report.Body)
		case step.CourseStarted:
			e.Index = int(report.Body.Index)
		}
		return
	}
	m, _ := parseEnvelope(line)
	if m.isReply {
		e.Reply = m.payload
		return
	}
	node, _ := wholeNumber(string(receiver[1:]), 0, maxIndex)
	r := Request{To: int(node) + 1, Kind: m.kind, Payload: m.payload}
	if t := e.Trace; t != nil && i < len(t.FieldLines) {
		r.FieldLines = t.FieldLines[i]
	}
	e.Requests = append(e.Requests, r)
}

// readMissing checks the read of a missing field, and records it for Probe.MissedField.
func (p *process) readMissing(m *missing) *problem {
	mistake := p.code.checkMissing(m)
	if mistake == nil && p.code.created[m.name] &&
		slices.Contains([]string{"request", "reply", "entry", "object"}, m.kind) {
		p.missedField = true
	}
	return mistake
}
