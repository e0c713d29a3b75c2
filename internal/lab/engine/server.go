package engine

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/rng"
)

// server adapts one process of the user's program to host.Engine. A restart creates a new server.
type server struct {
	*Session
	id       raft.NodeID
	boot     uint32
	process  step.Process // nil once stopped
	random   rng.Rand
	inferred *inferredState

	now         raft.Time
	out         *raft.Output
	cause       raft.Ref  // the input that this step is handling
	initAt      raft.Time // when the process receives init; 0 before the first step
	running     bool      // the process has received init
	clockOffset raft.Time // how far expireTimeout has advanced the process's clock
	wake        raft.Time // next timer, on the process's clock
	inbox       [][]byte  // messages for the next step of the process
	failure     *step.Failure
	pauses      []*ThreadPause // requested or active
	lastPauseID int

	awaitingID  []*envelope // sent messages whose trace.Sent event has not been observed yet
	calls       []*envelope // requests for which labrpc's Call is still blocked
	unanswered  map[requestKey][]*arrival
	stepRequest *arrival // the request that was delivered in this step
	lastArrival *arrival // the most recently delivered message
	answers     []raft.Answer
	results     map[raft.Ref][]byte
	campaigned  bool
	candidacy   candidacy // only for a program with handlers
	traffic     traffic
}

var (
	_ host.Engine   = (*server)(nil)
	_ host.Executor = (*server)(nil)
)

// maxStagger is the maximum random delay before a server first starts. Without it the periodic
// timers of all servers would fire in lockstep, which does not happen on real machines.
const maxStagger = 20 * raft.Millisecond

// loopbackDelay is the latency of a message that a server sends to itself.
const loopbackDelay = 100 * raft.Microsecond

// Step implements host.Engine.
func (e *server) Step(now raft.Time, in []raft.Input, out *raft.Output) {
	out.Reset()
	e.now, e.out, e.cause, e.stepRequest = now, out, 0, nil
	e.Judge.Advance(now)
	if e.failure != nil { // the previous step already emitted the process's last output
		panic(raft.Broken{Node: e.id, What: e.failure.Text})
	}

	if e.initAt == 0 {
		e.queueInit()
	}
	e.resumeThreads()

	campaign := false
	for i := range in {
		switch input := &in[i]; input.Kind {
		case raft.InputReceive:
			e.cause = input.Ref
			e.receive(e.byBody[input.Message.Body])
		case raft.InputPropose, raft.InputRead:
			e.cause = input.Ref
			e.request(input)
		case raft.InputCampaign:
			campaign = true
		}
	}

	e.failLostCalls()
	e.running = e.running || now >= e.initAt
	if e.running {
		if e.failure == nil && (len(e.inbox) > 0 || now+e.clockOffset >= e.wake) {
			e.run()
		}
		if campaign {
			e.expireTimeout()
		}
	}

	e.inferred.finishStep()
	out.Answers, e.answers = append(out.Answers, e.answers...), e.answers[:0]
	out.Wake = e.nextWake()
}

// queueInit queues Maelstrom's init message for a new process, and schedules its delivery.
func (e *server) queueInit() {
	body := map[string]any{"type": "init", "msg_id": 1, "node_id": nodeName(e.id)}
	var ids []string
	for id := 1; id < len(e.servers); id++ {
		ids = append(ids, nodeName(raft.NodeID(id)))
	}
	body["node_ids"] = ids
	if e.course {
		body[step.SnapshotEvery] = e.SnapshotEvery
	} else if e.clients.savesByMessage && e.disks[e.id] != nil {
		body["disk"] = string(e.disks[e.id])
	}
	e.enqueue(initClient, body)
	e.initAt = max(e.now, 1)
	if e.boot == 1 {
		e.initAt += raft.Time(e.random.Below(int64(maxStagger)))
	} else {
		e.Judge.Restarted(e.id)
	}
}

func (e *server) nextWake() raft.Time {
	switch {
	case e.failure != nil:
		return e.now + 1
	case !e.running:
		return e.initAt
	case len(e.inbox) > 0:
		return e.now + loopbackDelay
	}
	wake := max(e.wake-e.clockOffset, e.now+1)
	if e.hasPausedThread() {
		wake = min(wake, e.now+resumeCheck)
	}
	for _, m := range e.calls {
		wake = min(wake, m.checkAt)
	}
	return wake
}

// enqueue queues a message from the lab for the next step of the process.
func (e *server) enqueue(src string, body any) {
	encoded, _ := json.Marshal(body)
	line := fmt.Appendf(nil, `{"src":"%s","dest":"%s","body":%s}`, src, nodeName(e.id), encoded)
	e.inbox = append(e.inbox, e.numbered(line))
}

// run runs one step of the process and routes its output.
func (e *server) run() {
	inbox := e.inbox
	e.inbox = nil
	e.Steps++
	result := e.process.Step(e.now+e.clockOffset, inbox)
	if e.Context != nil && e.Context.Err() != nil {
		e.interrupt(&result)
		return
	}

	e.wake = result.Wake
	if result.Polling != "" {
		e.Polls[result.Polling]++
	}
	e.notePauses(&result)

	if result.Trace != nil {
		e.Executed(&Execution{At: e.now, Server: e.id, Boot: int(e.boot), Inbox: inbox,
			Result: &result, ElectionDue: e.electionDue()})
	}
	if result.Disk != nil {
		e.disks[e.id], e.Saves = result.Disk, true
		e.Judge.Saved(e.id)
	}

	for _, text := range result.Prints {
		e.print(text)
	}

	if e.handlers {
		e.trackCandidacy(result.Messages)
	}
	for _, line := range result.Messages {
		if raw := dialect.Parse(line); raw == nil {
			e.print(string(line[:min(len(line), step.MaxPrint)]))
		} else if e.failure == nil {
			e.route(raw, line)
		}
	}

	if result.Failure != nil {
		e.fail(result.Failure)
	}
}

func (e *server) print(text string) {
	if e.Print != nil {
		e.Print(verdict.Print{At: int64(e.now), Server: uint32(e.id), Text: text})
	}
}

// route dispatches a message from the process according to its destination.
func (e *server) route(raw *dialect.Raw, line []byte) {
	to := e.nodeNamed(raw.Dest)
	switch {
	case raw.Type() == "init_ok":
		e.Initialized = true
	case to == e.id:
		e.inbox = append(e.inbox, e.numbered(line))
	case to != 0:
		e.send(raw, line, to)
	case e.course && raw.Dest == step.Service:
		e.fromService(line)
	case raw.Dest == "disk":
		e.saveByMessage(raw)
	case e.clients.byName[raw.Dest] != nil:
		e.respond(raw)
	default:
		e.stray(raw)
	}
}

// expireTimeout advances the process's clock until the process starts an election. A clock jump
// cannot break Raft's safety, but it can make a correct lease-based read return stale data. Reads
// are therefore not checked for the remainder of this run.
func (e *server) expireTimeout() {
	if e.inferred.role == raft.Leader {
		return
	}
	e.reads, e.campaigned = nil, false
	e.Judge.Forced(e.id)
	if due := e.electionDue(); due != 0 && e.failure == nil {
		term := e.inferred.term
		e.clockOffset += max(due-e.now, 0)
		e.run()
		if e.inferred.term > term {
			return
		}
	}
	for limit := e.clockOffset + 4*e.Timeout; !e.campaigned && e.failure == nil &&
		!e.isPausedInSave() && e.wake-e.now <= limit; e.run() {
		e.clockOffset = max(e.clockOffset, e.wake-e.now)
	}
}

// electionDue implements Execution.ElectionDue.
func (e *server) electionDue() raft.Time {
	if timer, ok := e.process.(step.ElectionTimer); ok && timer.ElectionDue() != step.Never {
		return timer.ElectionDue() - e.clockOffset
	}
	return 0
}

// ElectionDue returns when a server's election timer fires, or 0 if that is unknown.
func (s *Session) ElectionDue(id raft.NodeID) raft.Time {
	if e := s.servers[id]; e != nil {
		return e.electionDue()
	}
	return 0
}

// stop terminates the process, if it is still running.
func (e *server) stop() {
	if e.process != nil {
		e.process.Close()
		e.process = nil
	}
}

// crashed terminates the process, and marks the requests that it has not answered as lost.
func (e *server) crashed() {
	e.stop()
	e.dropPauses()
	for _, arrivals := range e.unanswered {
		for _, a := range arrivals {
			a.envelope.markLost()
		}
	}
}

func nodeName(id raft.NodeID) string { return "n" + strconv.Itoa(int(id)-1) }

// nodeNamed returns the ID of the server with a Maelstrom name such as "n0", or 0 if there is none.
func (s *Session) nodeNamed(name string) raft.NodeID {
	digits, ok := strings.CutPrefix(name, "n")
	if n, err := strconv.Atoi(digits); ok && err == nil && n >= 0 && n+1 < len(s.servers) {
		return raft.NodeID(n + 1)
	}
	return 0
}

// Status implements host.Engine.
func (e *server) Status() raft.Status { return e.inferred.status() }

// MarkAt implements host.Engine.
func (e *server) MarkAt(i raft.Index) (raft.Mark, bool) {
	if int(i) >= len(e.inferred.marks) {
		return raft.Mark{}, false
	}
	return e.inferred.marks[i], true
}

// ConfigAt implements host.Engine. The members never change.
func (e *server) ConfigAt(raft.Index) raft.Packed { return "" }

// traffic counts a server's messages in the current second.
type traffic struct {
	since raft.Time
	count int
	bytes int
}

// maxTraffic is how many messages a server may send in a simulated second.
const maxTraffic = 10_000

// explains reports whether the messages caused a failure: there were too many of them, or they made
// up most of the output that exceeded its limit.
func (t *traffic) explains(failure *step.Failure) bool {
	return failure.Kind == step.Output && (t.count > maxTraffic || t.bytes > step.MaxOutput/2)
}

// exceedsTraffic counts a sent message, and fails the process if it has sent more than maxTraffic
// messages in the current second. It reports whether the process has failed for any reason.
func (e *server) exceedsTraffic(message []byte) bool {
	t := &e.traffic
	if e.now >= t.since+raft.Second {
		*t = traffic{since: e.now}
	}
	t.bytes += len(message)
	t.count++
	if t.count > maxTraffic {
		e.fail(&step.Failure{Kind: step.Output,
			Text: fmt.Sprintf("it sent more than %d messages within a second", maxTraffic)})
	}
	return e.failure != nil
}
