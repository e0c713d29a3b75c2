package native

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// clock identifies the source of a process's time.
type clock uint8

const (
	realClock clock = iota
	steppedClock
	shimClock
)

// mode describes how the processes of a program are started.
type mode struct {
	clock clock
	// If private is set, each process gets an empty working directory, so that the files it writes
	// cannot affect other runs. It is false for programs that fail to start anywhere but in the
	// lab's working directory.
	private bool
	// preempt makes the Python shim count executed lines, so that it can suspend any loop.
	preempt bool
}

// These constants bound the probe of a program under a shim. probeTime is longer than the election
// timeouts in Maelstrom's Raft tutorial.
const (
	probeTime  = 8 * raft.Second
	probeSteps = 5000
)

// probeResult is the outcome of running a program briefly in one mode.
type probeResult struct {
	answered    bool // a server sent a message
	failure     *step.Failure
	prints      []string // the most recently printed lines
	unsupported string
	spins       bool
	loaded      loaded
}

// crashed reports whether the program ended before it had answered init.
func (t *probeResult) crashed() bool {
	return !t.answered && t.failure != nil &&
		(t.failure.Kind == step.Panicked || t.failure.Kind == step.Exited)
}

func (p *program) chooseMode(opt Options) error {
	switch {
	case opt.Step:
		p.info.Mode = "with the step protocol in virtual time"
		return p.require(mode{clock: steppedClock})
	case opt.RealTime:
		return p.useRealTime("")
	case p.command.language != "":
		return p.chooseShim(cmp.Or(opt.CacheDir, p.temp))
	}
	return p.useRealTime(p.command.whyNoShim())
}

func (p *program) useRealTime(reason string) error {
	if p.shim != nil && p.shim.server != nil {
		p.shim.server.close()
	}
	p.setRealTime(reason)
	return p.require(mode{clock: realClock})
}

func (p *program) setRealTime(reason string) {
	p.info.RealTime, p.info.Mode, p.info.Source = true, "in real time", nil
	p.info.ThreadNoun = ""
	if reason != "" {
		p.info.Mode += ", because " + reason
	}
}

// require selects mode m. It returns an error if the program does not start in that mode.
func (p *program) require(m mode) error {
	t, err := p.try(m)
	switch {
	case err != nil:
		return err
	case t.answered || (m.clock == steppedClock && t.failure == nil):
		return nil
	}
	return p.startError(t)
}

func (p *program) startError(t probeResult) error {
	var text string
	switch {
	case t.crashed():
		text = "ended before it answered init"
		if t.failure.Kind == step.Exited {
			text += " (" + strings.TrimPrefix(t.failure.Text, "the process ended with ") + ")"
		}
	case t.failure != nil:
		text = t.failure.Text
	default:
		text = fmt.Sprintf("did not answer init within %v: write each message to standard output "+
			"as one line of JSON with src, dest and body, and flush it", p.limits.start)
	}
	if len(t.prints) > 0 {
		text += ". It printed:\n" + strings.Join(t.prints, "\n")
	}
	return fmt.Errorf("%s %s", p.info.Name, text)
}

// chooseShim selects virtual time under a shim, or real time if the program does not work under it.
func (p *program) chooseShim(cache string) error {
	dir, err := unpackShims(cache)
	if err != nil {
		return fmt.Errorf("unpacking the shims to %s: %w", cache, err)
	}
	p.shim = &shim{dir: dir}
	if p.command.language == python && canFork {
		p.shim.server, err = startForkServer(p.processes, p.shimCommand(true), p.limits.start)
		if err != nil {
			return p.useRealTime("the shim did not start: " + err.Error())
		}
	}

	p.info.Mode = fmt.Sprintf("under the %s shim in virtual time", p.command.language)
	p.info.Source = p.sources.text
	if p.command.language == python {
		p.info.ThreadNoun = "thread"
	}

	t, err := p.try(mode{clock: shimClock})
	if err == nil && t.spins {
		t, err = p.try(mode{clock: shimClock, preempt: true})
	}
	switch {
	case err != nil:
		return err
	case t.unsupported != "":
		return p.useRealTime("it uses " + t.unsupported)
	case !t.answered:
		return p.compareWithRealTime(t)
	case t.loaded.Files == nil:
		if files := p.marked.unmarkedFiles(); len(files) > 0 {
			p.info.Mode += ", without line markers in " + strings.Join(files, ", ")
		}
		return nil
	}

	for _, file := range t.loaded.Files {
		if file, err := filepath.Abs(file); err == nil && !slices.Contains(p.info.Sources, file) {
			p.info.Sources = append(p.info.Sources, file)
		}
	}

	if p.shim.server == nil {
		return nil
	}
	return p.shim.server.preload(t.loaded)
}

// compareWithRealTime reruns a program that did not answer init under the shim, this time without
// the shim. If the program then works, it stays in real time. If it still crashes, the error
// contains the interpreter's own output.
func (p *program) compareWithRealTime(shimmed probeResult) error {
	if f := shimmed.failure; f != nil && (f.Kind == step.Memory || f.Kind == step.Output) {
		return nil
	}
	virtual, start := p.mode, p.limits.start
	p.limits.start /= 3 // an interpreter starts quickly
	defer func() { p.limits.start = start }()
	t, err := p.try(mode{clock: realClock})
	switch {
	case err != nil:
		return err
	case t.answered && shimmed.failure != nil:
		p.setRealTime("it failed under the shim: " + shimmed.failure.Text)
	case t.answered:
		p.setRealTime("it did not answer init under the shim")
	case t.crashed() || shimmed.failure == nil:
		return p.startError(t)
	default:
		p.mode = virtual // the first run will report the deadlock or busy loop
	}
	return nil
}

// try selects mode m and probes the program, first in private working directories and, if the
// program crashes there, in the lab's directory.
func (p *program) try(m mode) (t probeResult, err error) {
	for _, m.private = range []bool{true, false} {
		p.mode = m
		if t, err = p.probe(); err != nil || !t.crashed() {
			break
		}
	}
	return t, err
}

// probe runs the program briefly without faults. A program under a shim runs as a three-server
// cluster with a client, so that the leader's code is exercised. Any other program only receives
// init.
func (p *program) probe() (probeResult, error) {
	c := probeCluster{names: []string{"n0", "n1", "n2"}}
	size, end := 1, raft.Time(0)
	if p.mode.clock == shimClock {
		size, end = len(c.names), probeTime
	}
	for i := range size {
		process, err := p.Start(step.Boot{Node: i, Seed: uint64(i + 1)})
		if err != nil {
			return probeResult{}, err
		}
		defer process.Close()
		c.servers = append(c.servers, &probeServer{process: process})
		c.post("c0", i, map[string]any{"type": "init", "node_id": c.names[i], "node_ids": c.names})
	}
	c.run(end)
	if s, ok := c.servers[0].process.(*steppedProcess); ok && c.failure == nil &&
		p.command.language == python && s.shim != nil {
		s.report = true
		s.Step(c.now, nil)
		c.loaded = s.loaded
	}
	return c.probeResult, nil
}

// probeCluster is a minimal network that delivers each message after one millisecond. The probe
// cannot use the simulator, which needs to know the program's message types.
type probeCluster struct {
	probeResult
	names   []string
	servers []*probeServer
	now     raft.Time
	lastID  int
}

type probeServer struct {
	process step.Process
	inbox   [][]byte
	wake    raft.Time
}

// probeMessage is a message in Maelstrom's format.
type probeMessage struct {
	ID   int             `json:"id"`
	Src  string          `json:"src"`
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
}

// post delivers a client's request.
func (c *probeCluster) post(from string, to int, body map[string]any) {
	body["msg_id"] = c.lastID + 1
	encoded, _ := json.Marshal(body)
	c.deliver(to, probeMessage{Src: from, Dest: c.names[to], Body: encoded})
}

func (c *probeCluster) deliver(to int, m probeMessage) {
	c.lastID++
	m.ID = c.lastID
	line, _ := json.Marshal(m)
	c.servers[to].inbox = append(c.servers[to].inbox, line)
}

func (c *probeCluster) run(end raft.Time) {
	nextWrite := raft.Second
	for steps := 0; steps < probeSteps; {
		if c.now >= nextWrite {
			for i := range c.servers {
				c.post("c1", i, map[string]any{"type": "write", "key": 0, "value": i})
			}
			nextWrite += raft.Second
		}

		for _, s := range c.servers {
			if s.wake <= c.now || len(s.inbox) > 0 {
				steps++
				if !c.step(s) {
					return
				}
			}
		}

		next := nextWrite
		for _, s := range c.servers {
			next = min(next, s.wake)
			if len(s.inbox) > 0 {
				next = min(next, c.now+raft.Millisecond)
			}
		}
		if next > end {
			return
		}
		c.now = next
	}
}

// step runs one step of a server and routes its messages. It returns false if the server has
// failed.
func (c *probeCluster) step(s *probeServer) bool {
	r := s.process.Step(c.now, s.inbox)
	s.inbox, s.wake = nil, r.Wake
	c.prints = append(c.prints, r.Prints...)
	c.prints = c.prints[max(0, len(c.prints)-maxRecent):]
	for _, line := range r.Messages {
		c.answered = true
		var m probeMessage
		_ = json.Unmarshal(line, &m) // if dest is not a string, the message is dropped
		if i := slices.Index(c.names[:len(c.servers)], m.Dest); i >= 0 {
			c.deliver(i, m)
		}
	}
	c.failure = r.Failure
	if stepped, ok := s.process.(*steppedProcess); ok {
		c.unsupported, c.spins = stepped.unsupported, stepped.spins
	}
	return r.Failure == nil
}
