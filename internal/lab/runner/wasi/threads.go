package wasi

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/runner/wasi/markers"
	"github.com/raftarium/raftarium/internal/lab/step"
)

// The exported names of the WebAssembly globals in which Go keeps the stack pointer and the address
// of the running goroutine's descriptor (runtime.g), and their indexes.
const (
	stackExport, stackGlobal         = "raftarium_sp", 0
	goroutineExport, goroutineGlobal = "raftarium_g", 2
)

// statement is one execution of a statement.
type statement struct {
	*markers.Site
	thread int
	probe  bool   // see step.Line.Probe
	depth  uint64 // the number of bytes on the goroutine's stack
	// trace is the latest trace that contains the statement, and line is its index there.
	trace *step.Trace
	line  int
}

// thread is what a recorder knows about a goroutine.
type thread struct {
	id    int
	depth uint64 // the number of bytes on its stack at the current event
	// stack holds the current statement of each of the user's functions, outermost first. Returns
	// have no marker, so the last elements may belong to functions that have returned.
	stack []*statement
	// forwards is true for the harness's goroutine that reads the apply channel, and forwarded is
	// the statement that sent the latest value, if it is known.
	forwards  bool
	forwarded *statement
	// probes is true while the harness calls the user's code on this goroutine to observe it.
	probes bool
}

// threads identifies the goroutines of a process.
type threads struct {
	idOffset uint64             // of the goroutine ID in runtime.g, or 0 if it was not found
	byG      map[uint64]*thread // by the address of the descriptor, which the runtime reuses
}

// calibrate finds the goroutine ID in runtime.g, whose offset differs between releases of Go. It is
// called on the main goroutine, where the status "running" (2) is followed by the ID 1.
func (t *threads) calibrate(p *process) {
	const running, mainID, maxOffset = 2, 1, 256
	t.forget()
	g := p.module.ExportedGlobal(goroutineExport).Get()
	for offset := uint64(8); offset < maxOffset && t.idOffset == 0; offset += 8 {
		if p.memory.uint64(g+offset-8) == running && p.memory.uint64(g+offset) == mainID {
			t.idOffset = offset
		}
	}
}

func (t *threads) forget() { t.byG = map[uint64]*thread{} }

// current returns the goroutine that has called the host.
func (t *threads) current(p *process) *thread {
	const offsetStackTop = 8
	g, id := p.module.ExportedGlobal(goroutineExport).Get(), 0
	if t.idOffset != 0 {
		id = int(p.memory.uint64(g + t.idOffset))
	}
	running := t.byG[g]
	if running == nil || running.id != id {
		running = &thread{id: id}
		t.byG[g] = running
	}
	pointer := uint32(p.module.ExportedGlobal(stackExport).Get())
	running.depth = p.memory.uint64(g+offsetStackTop) - uint64(pointer)
	return running
}

// dropReturned removes the statements that are deeper in the stack than the current event.
func (t *thread) dropReturned() {
	t.stack = slices.DeleteFunc(t.stack, func(s *statement) bool { return s.depth > t.depth })
}

// begin makes a new execution of a site the current statement of its function. An inlined function
// has the same depth as its caller, so the depth alone does not identify a function.
func (t *thread) begin(site *markers.Site) *statement {
	t.dropReturned()
	if i := slices.IndexFunc(t.stack, func(s *statement) bool {
		return s.depth == t.depth && s.Function == site.Function
	}); i >= 0 {
		t.stack = t.stack[:i]
	}
	t.stack = append(t.stack, &statement{Site: site, thread: t.id, probe: t.probes, depth: t.depth})
	return t.stack[len(t.stack)-1]
}

// resume returns the execution of a site that continues after the functions that it has called.
func (t *thread) resume(site *markers.Site) *statement {
	for i, s := range slices.Backward(t.stack) {
		if s.Site == site && s.depth <= t.depth {
			t.stack = t.stack[:i+1]
			return s
		}
	}
	return t.begin(site)
}

// sender returns the statement that is responsible for a message that the goroutine sends now, or
// nil if there is none.
func (t *thread) sender() *statement {
	if t.forwards {
		return t.forwarded
	}
	if len(t.stack) == 0 {
		return nil
	}
	outermost := t.stack[0]
	t.dropReturned()
	if len(t.stack) == 0 {
		return outermost // the message is the reply of a handler that has returned
	}
	// A function that has computed an argument of the sending call has returned, too.
	for len(t.stack) > 1 && t.stack[len(t.stack)-1].Returns {
		t.stack = t.stack[:len(t.stack)-1]
	}
	return t.stack[len(t.stack)-1]
}
