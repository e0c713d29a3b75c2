package linelog

import (
	"slices"
	"sort"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Query asks for an executed line. It is untrusted input.
type Query struct {
	Find Kind `json:"find"`
	// Position is where the search starts. Latest, Event and Line use only its Server and At.
	Position
	Event  trace.EventID `json:"event"` // for Event; its JSON keys are node, boot and n
	File   string        `json:"file"`  // for Line
	Number int           `json:"line"`  // for Line
	Name   string        `json:"name"`  // for Assignment
	// To makes Line prefer the execution that led to a message to this server.
	To raft.NodeID `json:"to"`
	// EffectOnly makes Next and Previous skip the lines that neither changed a variable nor sent a
	// message. Latest skips them too, unless there are no others.
	EffectOnly bool `json:"effectOnly"`
	// Known is an execution of Server that the caller already has, and that the Answer may omit.
	Known int `json:"known"`
}

// Kind is the kind of a Query.
type Kind string

// The kinds of Query.
const (
	Exact      Kind = "exact"      // the line at the Position
	Latest     Kind = "latest"     // the server's last line up to At
	Event      Kind = "event"      // the line that caused an event, which happened at At
	Line       Kind = "line"       // an execution of File and Number at At, preferably by Server
	Next       Kind = "next"       // the server's next line; after At if Execution is 0
	Previous   Kind = "previous"   // the server's previous line
	Assignment Kind = "assignment" // the last line, up to the Position, that changed Name
)

// Answer is the result of a Query. Position is nil if the run has no such line so far.
type Answer struct {
	Position  *Position  `json:"position,omitempty"`
	Execution *Execution `json:"execution,omitempty"`
}

// find returns the position that a query asks for, or the zero Position if there is none. It
// returns false if the answer depends on executions that are not retained. The position itself may
// be that of an evicted execution.
func (l *Log) find(q *Query) (Position, bool) {
	s := l.server(q.Server)
	switch {
	case q.Find == Event && q.Event.Node != trace.Checker:
		p, ok := l.causes[q.Event]
		return p, ok || l.covers(q.At)
	case q.Find == Line:
		return l.findStatement(*q), l.covers(q.At)
	case s == nil || len(s.records) == 0:
		return Position{}, true
	case q.Find == Exact:
		return q.Position, true
	case q.Find == Latest || q.Find == Event:
		return s.latest(q), s.covers(q.At)
	case q.Find == Next && q.Execution == 0:
		return s.next(len(s.upTo(q.At)), 0, q.EffectOnly), s.covers(q.At)
	}

	i, ok := s.index(q.Execution)
	if !ok || q.Index < 0 || q.Index >= len(s.records[i].Lines) {
		// If i is negative, the execution is older than all retained executions, so the answer is
		// unknown.
		return Position{}, i >= 0
	}
	switch q.Find {
	case Next:
		return s.next(i, q.Index+1, q.EffectOnly), true
	case Previous:
		return s.previous(i, q.Index-1, q.EffectOnly), true
	case Assignment:
		return s.assignment(i, q), true
	}
	return Position{}, true
}

func (l *Log) covers(at raft.Time) bool {
	return !slices.ContainsFunc(l.servers, func(s serverLog) bool { return !s.covers(at) })
}

// upTo returns the executions that ran at or before a time.
func (s *serverLog) upTo(at raft.Time) []*record {
	return s.records[:sort.Search(len(s.records), func(i int) bool { return s.records[i].At > at })]
}

// latest answers Latest. It also answers Event for the printed lines and the violations, which the
// lab adds to the run under IDs that differ between replays.
func (s *serverLog) latest(q *Query) Position {
	records := s.upTo(q.At)
	if len(records) == 0 {
		return Position{}
	}
	for _, r := range slices.Backward(records) {
		if q.Find != Event || r.At != q.At {
			break
		}
		if p, ok := r.outcome(); ok && r.printed {
			return p
		}
	}
	last := len(records) - 1
	from := len(records[last].Lines) - 1
	if p := s.previous(last, from, q.EffectOnly); p.Server != 0 {
		return p
	}
	return s.previous(last, from, false)
}

// maxStatementLines is the maximum number of lines that findStatement searches.
const maxStatementLines = 64

// findStatement answers a query of the kind Line. Only the first line of a statement is recorded,
// but a crash may be reported at a later one, so it searches upwards for the nearest executed line.
func (l *Log) findStatement(q Query) Position {
	for range maxStatementLines {
		if p := l.findLine(&q); p.Server != 0 || q.Number <= 1 {
			return p
		}
		q.Number--
	}
	return Position{}
}

// findLine prefers the query's server to the others, and an execution of the line that changed a
// variable to one that did not.
func (l *Log) findLine(q *Query) (best Position) {
	bestScore := 0
	for id := range l.servers {
		for _, r := range slices.Backward(l.servers[id].upTo(q.At)) {
			if r.At != q.At {
				break
			}
			for i, line := range slices.Backward(r.Lines) {
				score := matchLine(&line, q.Number)
				if score > 0 && r.Server == q.Server {
					score += bestMatch
					if q.To != 0 && r.nextReceiver(i) == q.To {
						score += bestMatch
					}
				}
				if q.File != "" && line.File == q.File && score > bestScore {
					best, bestScore = r.position(i), score
				}
			}
		}
	}
	return best
}

const bestMatch = 3

// matchLine rates a statement as an execution of a source line, from 0 to bestMatch. A line at
// which no statement starts, such as a field of a message, is found by its value.
func matchLine(line *step.Line, number int) int {
	switch {
	case line.Number == number && len(line.Changes) > 0:
		return bestMatch
	case line.Number == number:
		return 2
	case slices.ContainsFunc(line.Values, func(v step.Value) bool { return v.Line == number }):
		return 1
	}
	return 0
}

// nextReceiver returns the receiver of the first message sent from r.Lines[i] on, or 0.
func (r *record) nextReceiver(i int) raft.NodeID {
	if k := slices.IndexFunc(r.Sent, func(m Message) bool { return m.Index >= i }); k >= 0 {
		return r.Sent[k].Peer
	}
	return 0
}

// next returns the first stop from s.records[i].Lines[from] on.
func (s *serverLog) next(i, from int, effectOnly bool) Position {
	for _, r := range s.records[i:] {
		if p, ok := r.stop(from, +1, effectOnly); ok {
			return p
		}
		from = 0
	}
	return Position{}
}

// previous returns the last stop up to s.records[i].Lines[from].
func (s *serverLog) previous(i, from int, effectOnly bool) Position {
	for k, r := range slices.Backward(s.records[:i+1]) {
		if k < i {
			from = len(r.Lines) - 1
		}
		if p, ok := r.stop(from, -1, effectOnly); ok {
			return p
		}
	}
	if effectOnly {
		return s.evicted.effect
	}
	return s.evicted.line
}

// assignment searches only the current process, because a restart resets all variables.
func (s *serverLog) assignment(i int, q *Query) Position {
	boot := s.records[i].boot
	for k, r := range slices.Backward(s.records[:i+1]) {
		lines := r.Lines
		if k == i {
			lines = lines[:q.Index+1]
		}
		for index, line := range slices.Backward(lines) {
			changed := slices.ContainsFunc(line.Changes, func(c step.Change) bool {
				return c.Name == q.Name
			})
			if r.boot != boot || (changed && line.File == "") {
				return Position{}
			} else if changed {
				return r.position(index)
			}
		}
	}
	if s.evicted.boot != boot {
		return Position{}
	}
	return s.evicted.assigned[q.Name]
}
