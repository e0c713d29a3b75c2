package engine

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// FirstValue is the first value that the lab writes. Every write has a unique number as its value,
// so that the lab can recognise the write in the program's log entries.
const FirstValue = 101

// initClient is the name of the client that sends Maelstrom's init message.
const initClient = "c0"

// clients translates the simulator's client requests into messages for the program.
type clients struct {
	byName  map[string]*request
	byValue map[int64]*request
	// the reads of a program with the Course interface; IDs count from 1
	courseReads []*request
	keys        []string         // the program sees each key as its index in this slice
	latest      map[string]int64 // last acknowledged value of each key
	// lastSpareValue is the last number that was generated for a write whose own text was not
	// usable as a unique numeric value.
	lastSpareValue int64

	savesByMessage bool // the program persists its state by sending a message to "disk"
	lastReader     response
	lastReadFound  bool     // the latest read returned a value
	lastRead       *request // the write whose value the latest read returned, or nil
}

// request is a client's read or write.
type request struct {
	server   *server // the server that received the request
	ref      raft.Ref
	command  machine.Command
	value    int64 // 0 for a read
	cas      bool
	finished bool
	refused  bool
	response response // set for a refusal, and for any response in Maelstrom's protocol
	done     bool     // some server has applied or acknowledged the write
}

func newClients() clients {
	return clients{byName: map[string]*request{}, byValue: map[int64]*request{},
		latest: map[string]int64{}, lastSpareValue: 1_000_000}
}

// Done reports whether a write has been applied or acknowledged by some server.
func (s *Session) Done(value int64) bool {
	r := s.clients.byValue[value]
	return r != nil && r.done
}

// request translates a client's request and queues it for the process.
func (e *server) request(in *raft.Input) {
	c := &e.clients
	command, _ := machine.DecodeCommand(in.Data) // the simulator encoded it, so it is valid
	r := &request{server: e, ref: in.Ref, command: command}
	if in.Kind == raft.InputPropose {
		r.value, _ = strconv.ParseInt(command.Value, 10, 32)
		if r.value < FirstValue ||
			c.byValue[r.value] != nil {
			c.lastSpareValue++
			r.value = c.lastSpareValue
		}
		c.byValue[r.value] = r
	}
	switch {
	case !e.course:
		e.sendKV(r)
	case r.value != 0:
		e.enqueue(step.Service, step.CourseBody{Type: step.CourseStart, Command: r.value})
	case e.Program.Info().Reads:
		e.sendRead(r)
	default: // the Raft API of the MIT lab has no reads
		r.finish(raft.OutcomeRefused, raft.WhyNone, machine.Result{})
	}
}

// sendKV queues a request in the format of Maelstrom's lin-kv workload. Every fourth write is sent
// as a compare-and-set that expects the last acknowledged value.
func (e *server) sendKV(r *request) {
	c := &e.clients
	if !slices.Contains(c.keys, r.command.Key) {
		c.keys = append(c.keys, r.command.Key)
	}
	number := len(c.byName) + 1
	body := map[string]any{"type": "read", "msg_id": number, "key": slices.Index(c.keys,
		r.command.Key)}
	from := c.latest[r.command.Key]
	r.cas = r.value%4 == 0 && r.value != 0 && from != 0
	if r.cas {
		body["type"], body["from"], body["to"] = "cas", from, r.value
	} else if r.value != 0 {
		body["type"], body["value"] = "write", r.value
		e.Judge.Offered(e.id, r.value)
	}
	name := "c" + strconv.Itoa(number)
	c.byName[name] = r
	e.enqueue(name, body)
}

// finish queues the result of a request. The server that received the request returns the result to
// the simulator in its next step.
func (r *request) finish(outcome raft.Outcome, why raft.Reason, result machine.Result) {
	if r.finished {
		return
	}
	e := r.server
	r.refused = outcome == raft.OutcomeRefused
	r.finished = true
	if e.results == nil {
		e.results = map[raft.Ref][]byte{}
	}
	answer := raft.Answer{Ref: r.ref, Outcome: outcome, Why: why}
	if at, ok := e.Judge.History.Place(r.value); ok && outcome == raft.OutcomeOK {
		answer.Index, answer.Term = at.Index, at.Term
	}
	e.results[r.ref], e.answers = result.Encode(), append(e.answers, answer)
}

// Result implements host.Executor.
func (e *server) Result(ref raft.Ref) []byte { return e.results[ref] }

// Some of Maelstrom's error codes.
const (
	codeNotSupported = 10
	codeUnavailable  = 11
	codeMalformed    = 12
	codeNoSuchKey    = 20
)

// definiteCodes are the error codes which mean that a request had no effect. After any other error
// the outcome is unknown.
var definiteCodes = []float64{1, codeNotSupported, codeUnavailable, codeMalformed, 14,
	codeNoSuchKey, 21, 22, 30}

// respond handles the program's response to a lin-kv request. The response may come from a
// different server than the one that received the request.
func (e *server) respond(raw *dialect.Raw) {
	c := &e.clients
	r := c.byName[raw.Dest]
	code, _ := raw.Body["code"].(float64)
	if !r.finished {
		r.response = response{server: e.id, at: e.now, client: raw.Dest}
	}

	_, hasValue := raw.Body["value"]
	kind := raw.Type()
	returnsValue := kind == "read_ok" && hasValue
	reportsMissingKey := kind == "error" && code == codeNoSuchKey
	switch {
	case r.finished:
	case r.value == 0 && (returnsValue || reportsMissingKey):
		c.lastReader, c.lastReadFound = r.response, raw.Body["value"] != nil
		text := c.textOf(raw.Body["value"])
		r.finish(raft.OutcomeOK, raft.WhyNone, machine.Result{Found: text != "", Value: text})
	case r.value != 0 && (kind == "write_ok" || kind == "cas_ok"):
		r.done, e.Acknowledges, e.Acknowledger = true, true, r.server.id
		c.latest[r.command.Key] = r.value
		e.Judge.Acknowledged(e.id, raw.Dest, r.value, r.cas)
		e.inferred.committed(r.value)
		r.finish(raft.OutcomeOK, raft.WhyNone, machine.Result{Done: true})
	case kind != "error" || !slices.Contains(definiteCodes, code):
		if kind != "error" && r.value != 0 {
			limit(&e.limitations.progress, "answers a write with the type %.40q, which the lin-kv "+
				"workload does not have: reply with write_ok, cas_ok or error", kind)
		}
		r.finish(raft.OutcomeUnknown, raft.WhyNone, machine.Result{})
	case code == codeUnavailable:
		r.finish(raft.OutcomeRefused, raft.WhyNotLeader, machine.Result{})
	default:
		if (code == codeNotSupported || code == codeMalformed) && r.value != 0 && !r.cas {
			limit(&e.limitations.progress,
				"rejects writes with the error code %v, but the lab has "+
					"only Maelstrom's lin-kv workload: handle read, write and cas", code)
		}
		r.finish(raft.OutcomeRefused, raft.WhyNone, machine.Result{})
	}
}

// textOf maps a value that the program returned for a read back to the text that the client wrote.
// It also sets lastRead.
func (c *clients) textOf(value any) string {
	text := fmt.Sprint(value)
	if f, ok := value.(float64); ok {
		text = strconv.FormatFloat(f, 'f', -1, 64)
	}
	n, _ := strconv.ParseInt(text, 10, 64)
	c.lastRead = c.byValue[n]
	switch r := c.lastRead; {
	case value == nil:
		return ""
	case r != nil:
		return r.command.Value
	}
	return text[:min(len(text), 100)]
}

// fromService handles a report from the harness that wraps a solution of the MIT lab.
func (e *server) fromService(line []byte) {
	var m struct{ Body step.CourseBody }
	if json.Unmarshal(line, &m) != nil {
		return
	}

	b := &m.Body
	if e.Reported != nil {
		e.Reported(e.id, b)
	}

	r := e.clients.byValue[b.Command]
	term := e.Dialect.Term(b.Term)
	switch b.Type {
	case step.CourseState:
		e.Judge.State(e.id, term, b.Leader)
		e.inferred.state(term, b.Leader)
	case step.CourseStarted:
		if !b.Leader {
			r.response = response{server: e.id, at: e.now}
			r.finish(raft.OutcomeRefused, raft.WhyNotLeader, machine.Result{})
			break
		}
		e.Judge.Started(e.id, b.Index, b.Command)
		if b.Index > 0 {
			e.Judge.Offered(e.id, b.Command)
			e.inferred.created(raft.Index(b.Index), term, b.Command)
		}
	case step.CourseApplied:
		e.applied(r, b)
	case step.CourseInstalled:
		e.Installs = e.Installs || b.Holds > 0
		e.Judge.Installed(e.id, b.Index, b.Holds)
	case step.CourseRestored:
		e.Judge.Restored(e.id, b.Holds)
	case step.CourseSnapshot:
		e.Judge.TookSnapshot(e.id)
	case step.CourseSnapshotSaved:
		e.savedSnapshot(b.Holds)
	case step.CourseReadAnswered, step.CourseReadRefused:
		e.finishRead(b)
	case step.CourseNote:
		e.note(b.Note)
	}
}

// savedSnapshot handles step.CourseSnapshotSaved. A program may save snapshots in a format of its
// own, unless the course's tester reads them.
func (e *server) savedSnapshot(holds int64) {
	e.Judge.SavedSnapshot(e.id, holds)
	switch {
	case holds > 0:
		e.Snapshots = true
	case holds < 0 && e.Program.Info().Tester.ReadsSnapshots:
		e.Snapshots = true
		e.Judge.SavedUnreadableSnapshot(e.id)
	case holds < 0:
		e.ChangesSnapshots = true
	}
}

func (e *server) applied(r *request, b *step.CourseBody) {
	if r == nil {
		e.Judge.Applied(e.id, b.Index, 0)
		return
	}
	r.done, e.Applies = true, true
	e.Judge.Applied(e.id, b.Index, b.Command)
	e.inferred.committed(b.Command)
	if r.server == e {
		r.finish(raft.OutcomeOK, raft.WhyNone, machine.Result{Done: true})
	}
}
