// Package linelog records the lines that the servers of a user's program execute during one run,
// and maps the run's messages and events to those lines. The page's source view reads it through
// Query and Answer, which have a JSON form and do not depend on a transport.
//
// A Log has a fixed size and evicts each server's oldest executions. Runs are deterministic, so a
// Reader answers a query about evicted executions by replaying the run into a second Log.
package linelog

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/variables"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Position identifies one execution of a line. It is the same in every replay of a run.
type Position struct {
	Server    raft.NodeID `json:"server"`
	Execution int         `json:"execution"` // Execution.Number
	Index     int         `json:"index"`     // in Execution.Lines
	At        raft.Time   `json:"atMicros"`
}

// Execution is what a server ran between receiving input, or waking up, and blocking again.
type Execution struct {
	Server   raft.NodeID `json:"server"`
	Number   int         `json:"number"` // counts the server's executions from 1, across restarts
	At       raft.Time   `json:"atMicros"`
	Lines    []step.Line `json:"lines"`
	Omitted  int         `json:"omitted,omitempty"` // see step.Trace.Omitted
	Received []Message   `json:"received,omitempty"`
	Sent     []Message   `json:"sent,omitempty"`
	// Variables are the server's variables before the first line. Only an Answer has them.
	Variables []variables.Variable `json:"variables,omitempty"`
}

// Log holds the most recent executions of each server in a run. The caller passes it each execution
// and each event of the run, in their order. It is not safe for concurrent use.
type Log struct {
	servers []serverLog // by ID, minus 1
	budget  int         // bytes for each server
	// causes maps an event to the line that caused it, for the retained executions.
	causes map[trace.EventID]Position
	// sent maps the ID of a trace.Sent event to its message, for the retained executions.
	sent map[trace.EventID]*Message
}

// serverLog holds the executions of one server.
type serverLog struct {
	records []*record // with consecutive numbers; eviction never removes the last one
	size    int       // approximate bytes in records
	total   int       // approximate bytes ever added
	evicted evicted
	// waiting are the events that lead to the server's next execution, such as its start.
	waiting []trace.Event
	changes [topics]recentChange
}

// evicted summarizes the executions that precede serverLog.records.
type evicted struct {
	boot      int
	variables variables.Set
	assigned  map[string]Position // the last change of each variable that still exists
	// line is the last executed line, and effect the last line that had an effect.
	line, effect Position
}

// record is a retained execution.
type record struct {
	Execution
	boot    int
	printed bool
	size    int
	events  []trace.EventID // the keys of Log.causes to delete on eviction

	// A step of a flood has thousands of lines and messages. These fields avoid a search through
	// all of them for each event.
	sendingLines []bool   // by index in Lines
	outcomeLine  Position // see outcome
	unsent       int      // index in Sent after the last message whose Sent event was observed
}

// New returns an empty log that retains about maxBytes for a cluster of the given size.
func New(servers, maxBytes int) *Log {
	return &Log{servers: make([]serverLog, servers), budget: maxBytes / servers,
		causes: map[trace.EventID]Position{}, sent: map[trace.EventID]*Message{}}
}

// server returns the log of a server, or nil if the cluster has no such server.
func (l *Log) server(id raft.NodeID) *serverLog {
	if id < 1 || uint64(id) > uint64(len(l.servers)) {
		return nil
	}
	return &l.servers[id-1]
}

// Executed records an execution. It has the signature of engine.Config.Executed.
func (l *Log) Executed(e *engine.Execution) {
	s, t := l.server(e.Server), e.Result.Trace
	if len(t.Lines) == 0 {
		return
	}

	r := &record{boot: e.Boot, printed: len(e.Result.Prints) > 0,
		Server: e.Server, Number: 1, At: e.At, Lines: slices.Clone(t.Lines), Omitted: t.Omitted,
		Received: received(e.Inbox), Sent: sent(e.Result)}
	if n := len(s.records); n > 0 {
		r.Number = s.records[n-1].Number + 1
	}
	r.indexLines()
	r.size = r.approximateSize()

	s.records = append(s.records, r)
	s.size += r.size
	s.total += r.size
	s.noteChanges(r)

	for i := range s.waiting {
		l.attachInput(&s.waiting[i], r)
	}
	s.waiting = s.waiting[:0]

	for s.size > l.budget && s.records[0].At < e.At {
		l.evictOldest(s)
	}
}

func (l *Log) evictOldest(s *serverLog) {
	r, e := s.records[0], &s.evicted
	s.records[0] = nil
	s.records, s.size = s.records[1:], s.size-r.size
	for _, id := range r.events {
		delete(l.causes, id)
		delete(l.sent, id)
	}

	if e.boot != r.boot {
		e.boot, e.variables, e.assigned = r.boot, variables.Set{}, map[string]Position{}
	}

	for i, line := range r.Lines {
		e.variables.Apply(line.Changes)
		for _, c := range line.Changes {
			if c.New == "" || line.File == "" {
				delete(e.assigned, c.Name)
			} else if _, ok := e.assigned[c.Name]; ok || len(e.assigned) < variables.MaxVariables {
				e.assigned[c.Name] = r.position(i)
			}
		}
		if r.isStop(i, false) {
			e.line = r.position(i)
		}
		if r.isStop(i, true) {
			e.effect = r.position(i)
		}
	}
}

// index returns the index in s.records of an execution, and reports whether it is retained.
func (s *serverLog) index(number int) (int, bool) {
	if len(s.records) == 0 {
		return 0, false
	}
	i := number - s.records[0].Number
	return i, i >= 0 && i < len(s.records)
}

// covers reports whether the server's executions from the given time on are all retained.
func (s *serverLog) covers(at raft.Time) bool {
	return len(s.records) == 0 || s.records[0].Number == 1 || s.records[0].At < at
}

// execution returns s.records[i] with the variables that the server had before it.
func (s *serverLog) execution(i int) *Execution {
	r, set := s.records[i], &variables.Set{}
	if s.evicted.boot == r.boot {
		set = s.evicted.variables.Clone()
	}
	for _, earlier := range s.records[:i] {
		if earlier.boot == r.boot {
			set.ApplyTrace(&step.Trace{Lines: earlier.Lines})
		}
	}
	e := r.Execution
	e.Variables, e.Sent = set.All(), slices.Clone(e.Sent) // the log still updates Sent
	return &e
}

func (r *record) position(index int) Position { return Position{r.Server, r.Number, index, r.At} }

// isStop reports whether the source view can stop at r.Lines[i]. With effectOnly, the line must
// also have changed a variable or sent a message. It does not stop in the lab's own calls.
func (r *record) isStop(i int, effectOnly bool) bool {
	if r.Lines[i].File == "" || r.Lines[i].Probe {
		return false
	}
	return !effectOnly || len(r.Lines[i].Changes) > 0 || r.sendingLines[i]
}

// stop returns the first stop from r.Lines[from] on, in the direction +1 or -1.
func (r *record) stop(from, direction int, effectOnly bool) (Position, bool) {
	for i := from; i >= 0 && i < len(r.Lines); i += direction {
		if r.isStop(i, effectOnly) {
			return r.position(i), true
		}
	}
	return Position{}, false
}

// outcome returns the last line with an effect, or else the last line.
func (r *record) outcome() (Position, bool) { return r.outcomeLine, r.outcomeLine.Server != 0 }

// indexLines sets sendingLines and outcomeLine.
func (r *record) indexLines() {
	r.sendingLines = make([]bool, len(r.Lines))
	for _, m := range r.Sent {
		if m.Index >= 0 {
			r.sendingLines[m.Index] = true
		}
	}
	last, hasEffect := r.stop(len(r.Lines)-1, -1, true)
	if !hasEffect {
		last, _ = r.stop(len(r.Lines)-1, -1, false)
	}
	r.outcomeLine = last
}

// approximateSize returns the memory that a record needs, including its entries in Log.causes.
func (r *record) approximateSize() int {
	const recordBytes, messageBytes, lineBytes, changeBytes, valueBytes = 256, 320, 56, 56, 24
	size := recordBytes + messageBytes*(len(r.Received)+len(r.Sent))
	for _, line := range r.Lines {
		size += lineBytes + len(line.File)
		for _, c := range line.Changes {
			size += changeBytes + len(c.Name) + len(c.Old) + len(c.New)
		}
		for _, v := range line.Values {
			size += valueBytes + len(v.Text)
		}
	}
	return size
}
