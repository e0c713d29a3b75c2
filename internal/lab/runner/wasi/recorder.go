package wasi

import (
	"bytes"
	"strconv"

	"github.com/raftarium/raftarium/internal/lab/runner/wasi/gostate"
	"github.com/raftarium/raftarium/internal/lab/runner/wasi/markers"
	"github.com/raftarium/raftarium/internal/lab/step"
)

// Events that do not belong to a statement. They must match the constants in guest/markers.go.
const (
	eventBeforeRoot = -1
	eventAfterRoot  = -2
	eventApplied    = -3
	eventBeginProbe = -4
	eventEndProbe   = -5
)

// reservedLines is the part of step.MaxLines that is kept for the lines that the last event, the
// last message and the end of the step may add.
const reservedLines = 8

// The layout of the variable shared in guest/markers.go.
const offsetRecording, offsetExecuted, offsetRoots = 0, 4, 8

// recorder builds the step.Trace of a process from the events of its line markers. The changes that
// it finds at a marker were made since the previous marker, so they normally belong to the previous
// statement. Its methods do nothing on a nil recorder.
type recorder struct {
	process *process
	shared  uint64 // the address of the guest's variable shared, or 0 before the guest has started
	watcher gostate.Watcher
	threads threads
	// state and snapshot are copies of the persister's contents at the previous marker.
	state, snapshot []byte

	trace *step.Trace
	last  *statement // the statement of the previous marker in this step
	// full is true if the trace has reached its maximum length, and counted is the value of the
	// guest's statement counter at that moment.
	full    bool
	counted uint32

	// sends are the statements whose values the harness has not yet received from the apply
	// channel, and maySend is the latest select case that has offered a value to it.
	sends   []*statement
	maySend *statement
}

// share is the host function share(address), which the hooks call before any user code runs.
func (p *process) share(args []uint64) uint64 {
	if r := p.recorder; r != nil {
		r.shared = uint64(uint32(args[0]))
		r.watcher = gostate.Watcher{Address: r.shared + offsetRoots,
			Roots: p.program.marked.Roots, Packages: p.program.marked.packages}
		r.threads.calibrate(p)
		r.state, r.snapshot = splitDisk(bytes.Clone(p.harness.disk))
		p.memory.setUint32(r.shared+offsetRecording, 1)
	}
	return 0
}

// mark is the host function mark(event). The guest calls it only while it is told to record.
func (p *process) mark(args []uint64) uint64 {
	r := p.recorder
	if r == nil || r.full {
		return 0
	}

	switch event := markers.Event(args[0]); event {
	case eventBeforeRoot:
		r.collect(r.last)
	case eventAfterRoot:
		r.collect(nil)
	case eventApplied:
		r.applied(r.threads.current(p))
	case eventBeginProbe, eventEndProbe:
		r.threads.current(p).probes = event == eventBeginProbe
	default:
		if site, kind := event.Split(); event >= 0 && site < len(p.program.marked.Sites) {
			r.record(&p.program.marked.Sites[site], kind)
		}
	}

	r.full = len(r.trace.Lines) >= step.MaxLines-reservedLines
	if r.full {
		r.counted = uint32(p.memory.uint32(r.shared + offsetExecuted))
		r.threads.forget()
		r.last, r.sends, r.maySend = nil, nil, nil
		p.memory.setUint32(r.shared+offsetRecording, 0)
	}
	return 0
}

func (r *recorder) record(site *markers.Site, kind markers.Kind) {
	t := r.threads.current(r.process)
	if kind == markers.MaySend {
		r.maySend = &statement{Site: site, thread: t.id}
		return
	}
	if kind == markers.Begins {
		r.collect(r.last)
		r.last = t.begin(site)
		r.appendLine(r.last)
		return
	}
	s := t.resume(site)
	r.collect(s)
	r.last = s
	switch kind {
	case markers.True, markers.False:
		r.trace.Lines[r.lineOf(s)].Condition = strconv.FormatBool(kind == markers.True)
	case markers.Sends:
		r.sends = append(r.sends, s)
	}
}

// collect adds the changes since the previous marker to a statement, which may be nil. If other
// lines have run since the statement began, it appears in the trace a second time.
func (r *recorder) collect(s *statement) {
	changes, saved := r.watcher.Changes(r.process.memory.data), r.persisterChanged()
	if changes == nil && !saved {
		return
	}
	if s == nil {
		s = &statement{Site: &markers.Site{}}
	}
	if s.trace != r.trace || s.line != len(r.trace.Lines)-1 {
		r.appendLine(s)
	}
	line := &r.trace.Lines[s.line]
	line.Changes, line.Saved = append(line.Changes, changes...), line.Saved || saved
}

func (r *recorder) persisterChanged() bool {
	p := r.process
	if p.harness.state == 0 {
		return false
	}
	state, snapshot := p.memory.goSlice(p.harness.state), p.memory.goSlice(p.harness.snapshot)
	if bytes.Equal(state, r.state) && bytes.Equal(snapshot, r.snapshot) {
		return false
	}
	r.state, r.snapshot = bytes.Clone(state), bytes.Clone(snapshot)
	return true
}

func (r *recorder) appendLine(s *statement) {
	s.trace, s.line = r.trace, len(r.trace.Lines)
	r.trace.Lines = append(r.trace.Lines, step.Line{File: s.File, Number: s.Line, Thread: s.thread,
		Probe: s.probe})
}

// lineOf returns the index of a statement in the trace. It adds the statement if it began in an
// earlier step.
func (r *recorder) lineOf(s *statement) int {
	if s.trace != r.trace {
		r.collect(r.last)
		r.appendLine(s)
	}
	return s.line
}

// applied notes that the harness's goroutine t has received a value from the apply channel.
func (r *recorder) applied(t *thread) {
	t.forwards, t.forwarded = true, r.maySend
	if len(r.sends) > 0 {
		t.forwarded, r.sends = r.sends[0], r.sends[1:]
	}
}

// sent attributes the message that the running goroutine has just sent to a statement.
func (r *recorder) sent() {
	if r == nil {
		return
	}
	line := -1
	if r.shared != 0 && len(r.trace.Lines) < step.MaxLines-reservedLines {
		if s := r.threads.current(r.process).sender(); s != nil {
			line = r.lineOf(s)
		}
	}
	r.trace.SentBy = append(r.trace.SentBy, line)
}

func (r *recorder) beginStep() {
	if r == nil {
		return
	}
	r.trace, r.last, r.full = &step.Trace{}, nil, false
	if r.shared != 0 {
		r.process.memory.setUint32(r.shared+offsetRecording, 1)
	}
}

// finishStep returns the trace of the step.
func (r *recorder) finishStep() *step.Trace {
	if r == nil {
		return nil
	}
	if r.shared != 0 {
		r.collect(r.last)
	}
	if r.full {
		r.trace.Omitted = int(uint32(r.process.memory.uint32(r.shared+offsetExecuted)) - r.counted)
	}
	return r.trace
}
