package wasi

import (
	"context"
	"encoding/binary"
	"iter"
	"math/rand/v2"
	"sync"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"
	"github.com/tetratelabs/wazero/sys"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// process is one instance of a module. The module runs in a coroutine, which Step resumes and
// which yields when the Go scheduler inside it has nothing to run and calls poll_oneoff.
type process struct {
	program *program
	// mu lets the program close a process that another goroutine is stepping.
	mu     sync.Mutex
	resume func() (struct{}, bool) // resumes the coroutine; nil before the first step
	stop   func()
	yield  func(struct{}) bool
	closed bool
	// runContext is step.Boot.Context. Only the user's loops check it; fuel bounds all other code.
	runContext context.Context

	module api.Module
	memory memory
	fuel   api.MutableGlobal
	random *rand.ChaCha8
	clock  clock
	input  []byte // unread standard input
	files  int    // the number of files that it has opened
	env    []string
	denied string // see step.Failure.Denied; for the current step

	output   output
	loops    map[int32]*pollingLoop
	watchdog watchdog
	harness  harness
	recorder *recorder // nil unless the process records its lines
	pauses   pauses

	result  step.Result   // output of the current step
	failure *step.Failure // set as soon as the process is known to have failed
}

var _ step.Process = (*process)(nil)

func newProcess(owner *program, boot step.Boot) *process {
	var seed [32]byte
	binary.LittleEndian.PutUint64(seed[:], boot.Seed)
	binary.LittleEndian.PutUint64(seed[8:], uint64(boot.Node))
	p := &process{program: owner, random: rand.NewChaCha8(seed), loops: map[int32]*pollingLoop{}}
	p.pauses.list, p.runContext = boot.ListPoints, boot.RunContext()
	p.clock, p.env = newClock(p.random), boot.Env
	p.harness.disk = append([]byte(nil), boot.Disk...)
	if boot.Trace && owner.marked != nil {
		p.recorder = &recorder{process: p}
	}
	return p
}

func (p *process) isCourse() bool { return p.program.info.Interface == step.Course }

func (p *process) Step(now raft.Time, messages [][]byte) step.Result {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.closed && p.failure == nil {
		p.failure = &step.Failure{Kind: step.Exited, Text: "the process was closed"}
	}
	if p.failure != nil {
		return step.Result{Wake: step.Never, Failure: p.failure}
	}

	elapsed := p.clock.advance(now)
	for _, message := range messages {
		p.input = appendLine(p.input, message)
	}
	p.output.written, p.denied = 0, ""

	if p.isCourse() {
		p.harness.active = len(messages) > 0
	} else if len(p.pauses.active)+len(p.pauses.resumed) > 0 {
		p.watchdog.reset() // a paused goroutine explains the silence
	} else {
		p.watchdog.beginStep(elapsed, len(messages) > 0)
	}
	p.recorder.beginStep()
	p.updatePointsFlag()

	if p.resume == nil {
		p.resume, p.stop = iter.Pull(p.run)
	} else {
		p.fuel.Set(maxFuel)
	}
	if _, running := p.resume(); running {
		p.flushCrash()
		p.result.Wake = min(p.result.Wake, p.watchdog.wake(now))
	} else {
		p.flushLines()
		if f := p.failure; f != nil && (f.Kind == step.Panicked || f.Kind == step.Exited) {
			f.Denied = p.denied
		}
		p.result.Wake, p.result.Failure = step.Never, p.failure
	}

	p.result.Trace = p.recorder.finishStep()
	result := p.result
	p.result = step.Result{}
	return result
}

// appendLine appends a JSON message as one line. Newlines in valid JSON can only be white space, so
// they are replaced with spaces.
func appendLine(input, message []byte) []byte {
	start := len(input)
	input = append(input, message...)
	for i, c := range input[start:] {
		if c == '\n' {
			input[start+i] = ' '
		}
	}
	return append(input, '\n')
}

// run is the body of the coroutine. When it returns, p.failure is set unless the process is being
// closed.
func (p *process) run(yield func(struct{}) bool) {
	p.yield = yield
	p.memory.data = p.program.memories.get()
	ctx := experimental.WithMemoryAllocator(context.Background(), &p.memory)
	engine := p.program.engine
	module, err := engine.Runtime.InstantiateModule(ctx, engine.Module,
		wazero.NewModuleConfig().WithName("").WithStartFunctions())
	if err != nil {
		p.failure = &step.Failure{Kind: step.Memory, Text: "could not start: " + firstLine(err)}
		return
	}
	defer module.Close(ctx)
	p.module = module
	p.fuel = module.ExportedGlobal(fuelExport).(api.MutableGlobal)
	p.fuel.Set(maxFuel)
	_, err = module.ExportedFunction("_start").Call(context.WithValue(ctx, processKey{}, p))
	if p.failure == nil && !p.closed {
		p.failure = p.explainEnd(err)
	}
}

// suspend ends the step. It is called by a host function, and returns in the next step.
func (p *process) suspend(wake raft.Time) {
	p.result.Wake = wake
	if p.failure != nil || !p.yield(struct{}{}) {
		p.exit(0)
	}
}

// exit unwinds the module from inside a host function.
func (p *process) exit(code uint32) { panic(sys.NewExitError(code)) }

func (p *process) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return
	}
	p.closed = true
	if p.stop != nil {
		p.stop()
	}
	p.program.memories.put(p.memory.data)
	p.memory.data, p.input, p.output = nil, nil, output{}
	p.fuel, p.resume, p.stop, p.yield = nil, nil, nil, nil
	p.module, p.recorder = nil, nil
	p.program.forget(p)
}
