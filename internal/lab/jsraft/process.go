package jsraft

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
)

// process is one server. It turns the lab's messages and its own timers into calls of handlers.
type process struct {
	*program
	boot    step.Boot
	vm      quickjs.VM
	shadow  *shadow // nil if neither a trace nor the printed lines are needed
	id      int     // from 1
	servers int

	timers  [len(timerNames)]raft.Time // when each is due, or step.Never
	pending map[int64][]byte           // the unanswered requests, by ID
	lastID  int64
	term    int64
	role    string
	machine stateMachine
	disk    disk

	missedField bool // see Probe.MissedField

	fuel, bytes, prints budget
	rateSince           raft.Time
	rate                int // messages since rateSince

	now    raft.Time
	result step.Result
}

var (
	_ step.Process       = (*process)(nil)
	_ step.ElectionTimer = (*process)(nil)
)

// startVM starts a VM for a process. The runs with traces are those that are shown, and each branch
// replays one of them from its start, so their VMs are memoized.
func (p *program) startVM(boot step.Boot) (quickjs.VM, error) {
	if boot.Trace {
		return p.image.StartMemoized()
	}
	return p.image.Start()
}

func (p *program) start(boot step.Boot) (*process, error) {
	vm, err := p.startVM(boot)
	if err != nil {
		return nil, err
	}
	s := &process{program: p, boot: boot, vm: vm, id: boot.Node + 1, pending: map[int64][]byte{},
		fuel: fuelBudget, bytes: bytesBudget, prints: printBudget}
	// The judge pairs replies with requests by ID, so a restarted server must not reuse its IDs.
	s.lastID = int64(boot.Seed%1_000_000) * 1_000_000
	for i := range s.timers {
		s.timers[i] = step.Never
	}
	if boot.Trace || !boot.Quiet {
		if s.shadow, err = newShadow(p, boot); err != nil {
			vm.Close()
			return nil, err
		}
	}
	return s, nil
}

// Close implements step.Process.
func (p *process) Close() {
	p.vm.Close()
	if p.shadow != nil {
		p.shadow.close()
	}
}

// ElectionDue implements step.ElectionTimer.
func (p *process) ElectionDue() raft.Time { return p.timers[electionTimer] }

// Step implements step.Process. Messages are handled before the timers that are due.
func (p *process) Step(now raft.Time, messages [][]byte) step.Result {
	p.now, p.result = now, step.Result{}
	if p.boot.Trace {
		p.result.Trace = &step.Trace{}
	}

	for _, line := range messages {
		if m, ok := parseEnvelope(line); ok {
			p.receive(&m)
		} else {
			p.fromLab(line)
		}
	}

	for p.result.Failure == nil {
		next := 0
		for i, due := range p.timers {
			if due < p.timers[next] {
				next = i
			}
		}

		p.result.Wake = p.timers[next]
		if p.result.Wake > now {
			return p.result
		}

		p.timers[next] = step.Never
		p.call(&call{handler: "on" + timerNames[next] + "Timeout"})
	}

	p.result.Wake = step.Never
	return p.result
}

// call is one call of a handler.
type call struct {
	handler   string // "" for the call that creates the server
	arguments [][]byte
	request   *envelope // the request that the handler must answer, or nil
	command   int64     // the argument of onCommand, or 0
}

func number[T int | int64](n T) []byte { return strconv.AppendInt(nil, int64(n), 10) }

func (p *process) receive(m *envelope) {
	c := &call{handler: "on" + m.kind, arguments: [][]byte{number(m.from), m.payload}}
	if !m.isReply {
		c.request = m
	} else if request, ok := p.pending[m.id]; ok {
		delete(p.pending, m.id)
		c.arguments = append(c.arguments, request)
	} else {
		return
	}
	p.call(c)
}

// fromLab handles a message that does not come from another server.
func (p *process) fromLab(line []byte) {
	var m struct {
		Body struct {
			step.CourseBody
			Servers       []string `json:"node_ids"`
			SnapshotEvery int64    `json:"snapshot_every"`
		}
	}
	if json.Unmarshal(line, &m) != nil {
		return
	}
	switch b := &m.Body; b.Type {
	case "init":
		p.create(len(b.Servers))
		p.disk, p.machine.snapshotEvery = decodeDisk(p.boot.Disk), b.SnapshotEvery
		p.call(&call{handler: "onStart", arguments: [][]byte{p.disk.state, p.disk.snapshot}})
	case step.CourseRead:
		p.offerRead(b.MsgID)
	case step.CourseStart:
		p.call(&call{handler: "onCommand", arguments: [][]byte{number(b.Command)},
			command: b.Command})
	}
}

// create runs the program's file, and constructs its server.
func (p *process) create(servers int) {
	p.servers = servers
	peers, random := []int{}, rng.New(p.boot.Seed)
	for id := 1; id <= servers; id++ {
		if id != p.id {
			peers = append(peers, id)
		}
	}
	var seed [4]int32
	for i := range seed {
		seed[i] = int32(random.Uint64())
	}
	boot, _ := json.Marshal(map[string]any{"id": p.id, "peers": peers, "seed": seed,
		"record": false})
	p.call(&call{arguments: [][]byte{boot}})
}

// call calls a handler and processes its records, unless the process has failed.
func (p *process) call(c *call) {
	if p.result.Failure != nil {
		return
	}
	result := ""
	if c.request != nil {
		result = "reply"
	} else if c.command != 0 {
		result = "value"
	}
	input := fmt.Sprintf(`[%d,"%s","%s",[%s]]`, p.now/raft.Millisecond, c.handler, result,
		bytes.Join(c.arguments, []byte(",")))
	output, err := p.vm.Call(stepFunction, input)
	if err != nil {
		p.fail(c, p.code.explainLimit(err))
		return
	}
	var origins []origin
	if p.shadow != nil {
		origins = p.shadow.repeat(input, output, &p.result)
	}
	p.processRecords(c, output, origins)
	p.offerSnapshot()
}

// problem is a mistake that ends a process.
type problem struct {
	kind step.FailureKind // step.Panicked if it is empty
	line int              // 0 if it is unknown
	text string
}

// fail ends the process. A problem without a line is shown at the handler.
func (p *process) fail(c *call, mistake *problem) {
	line := mistake.line
	if line < 1 || line > p.code.lineCount {
		line = p.code.lineOfMethod(c.handler)
	}
	p.result.Failure = &step.Failure{Kind: cmp.Or(mistake.kind, step.Panicked), Text: mistake.text,
		Where: p.name + ":" + strconv.Itoa(line), Line: line}
	// The source view can show only the lines of a trace. This one is not among them if it is the
	// head of a method, or in the middle of a statement.
	if t := p.result.Trace; t != nil && len(t.Lines) < step.MaxLines &&
		!slices.ContainsFunc(t.Lines, func(l step.Line) bool { return l.Number == line }) {
		t.Lines = append(t.Lines, step.Line{File: p.name, Number: line})
	}
}

// emit adds a message to the result.
func (p *process) emit(message []byte, from origin) {
	p.result.Messages = append(p.result.Messages, message)
	if t := p.result.Trace; t != nil {
		t.SentBy, t.FieldLines = append(t.SentBy, from.index), append(t.FieldLines, from.fieldLines)
	}
}

// tellLab sends a report of the Course interface. sentBy is an index in the trace, or -1.
func (p *process) tellLab(body step.CourseBody, sentBy int) {
	text, _ := json.Marshal(body)
	p.emit(fmt.Appendf(nil, `{"src":"n%d","dest":"%s","body":%s}`, p.id-1, step.Service, text),
		origin{index: sentBy})
}
