package wasi

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/tetratelabs/wazero/sys"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

const (
	// maxFuel limits the work in one step. A function call or a loop iteration costs one unit of
	// fuel, and this many units take roughly step.MaxBusyMillis. Unlike a timeout, a count is
	// deterministic and independent of the machine's load.
	maxFuel = 300_000_000
	// reserveFuel is the part of the work limit maxFuel that is reserved for dumping the stack
	// after a failure.
	reserveFuel = 30_000_000
	// loopFuel is the amount charged against maxFuel each time an instrumented loop calls the host.
	loopFuel = 256

	// pollsBeforeSleep is the number of Poll calls in one step after which a loop is treated as a
	// polling loop. A loop calls Poll once per 64 iterations.
	pollsBeforeSleep = 128
	// pollSleep is how long a polling loop sleeps in each call of Poll.
	pollSleep = 2 * time.Millisecond
	// pollMemory is how long a loop remains classified as a polling loop after its last sleep.
	pollMemory = 10 * raft.Millisecond

	busyText = "computed for too long without waiting"
)

// The reasons for which the guest calls report. They must match the constants in guest/hooks.go.
const (
	reportExit = iota
	reportAbort
	reportRequest
	reportSample
	reportBlocked
)

// pollingLoop holds the host's statistics for one loop that calls Poll.
type pollingLoop struct {
	step  raft.Time // time of the step with the latest call
	calls int       // number of calls in that step
	until raft.Time // before this time, every call sleeps
}

// consumeFuel subtracts units from the step's work budget (see maxFuel), and returns the remainder.
func (p *process) consumeFuel(units int64) int64 {
	left := int64(p.fuel.Get()) - units
	p.fuel.Set(uint64(left))
	return left
}

// abort records a failure. The process keeps running until an instrumented loop reports its stack,
// the reserve fuel is exhausted, or the step ends.
func (p *process) abort(kind step.FailureKind, text string) {
	if p.failure == nil {
		p.failure = &step.Failure{Kind: kind, Text: text}
		p.fuel.Set(reserveFuel)
	}
}

// loop is the host function loop(site). It returns the nanoseconds that the calling goroutine must
// sleep, or -1 if the goroutine must report its stack. site identifies a loop that may be polling,
// and is -1 for any other loop.
func (p *process) loop(args []uint64) uint64 {
	if p.consumeFuel(loopFuel) < reserveFuel {
		p.abort(step.BusyLoop, busyText)
	}
	if p.runContext.Err() != nil {
		p.abort(step.Interrupted, "was interrupted")
	}
	if p.failure != nil {
		return ^uint64(0)
	}

	site, now := int32(args[0]), p.clock.now
	if site < 0 {
		return 0
	}

	loop := p.loops[site]
	if loop == nil {
		loop = &pollingLoop{}
		p.loops[site] = loop
	}
	if loop.step != now {
		loop.step, loop.calls = now, 0
	}

	loop.calls++
	if loop.calls < pollsBeforeSleep && now >= loop.until {
		return 0
	}

	loop.until = now + pollMemory
	if int(site) < len(p.program.loops) {
		p.result.Polling = p.program.loops[site]
	}
	return uint64(pollSleep)
}

// report is the host function report(reason, value, text, size). It receives a stack dump from the
// guest.
func (p *process) report(args []uint64) uint64 {
	reason, value := uint32(args[0]), int(int32(args[1]))
	text, code := string(p.memory.slice(args[2], args[3])), p.program.code
	switch {
	case reason == reportAbort && p.failure != nil:
		locate(p.failure, code.parseStacks(text))
	case p.failure != nil:
	case reason == reportExit:
		p.failure = p.exited(uint32(value))
		locate(p.failure, code.parseStacks(text))
	case reason == reportRequest:
		p.failure = p.watchdog.diagnose(code.parseStacks(text), len(p.input) > 0)
	default:
		method, stacks, _ := strings.Cut(text, "\n")
		goroutines := code.parseStacks(stacks)
		if p.watchdog.sample(goroutines) && reason == reportBlocked {
			p.failure = explainBlocked(goroutines, method,
				fmt.Sprintf("%s has not returned for %d s", method, value))
		}
	}
	if p.failure != nil {
		p.exit(0)
	}
	return 0
}

func (p *process) exited(status uint32) *step.Failure {
	p.flushLines()
	text := fmt.Sprintf("exited with status %d", status)
	if p.output.lastPrint != "" {
		text += " after printing: " + p.output.lastPrint
	}
	return &step.Failure{Kind: step.Exited, Text: text}
}

// explainEnd returns the failure of a module that terminated with err without calling report.
func (p *process) explainEnd(err error) *step.Failure {
	if p.output.crash != nil {
		return p.program.code.explainCrash(string(p.output.crash))
	}
	if err == nil {
		return p.exited(0)
	}
	if exit := (*sys.ExitError)(nil); errors.As(err, &exit) {
		return p.exited(exit.ExitCode())
	}
	// The module hit a WebAssembly trap, so the only stack trace is wazero's list of function
	// names.
	failure := &step.Failure{Kind: step.Panicked, Text: firstLine(err)}
	if p.consumeFuel(0) < 0 {
		failure.Kind, failure.Text = step.BusyLoop, busyText
	}
	_, functions, _ := strings.Cut(err.Error(), "wasm stack trace:\n")
	functions = strings.NewReplacer("\t.", "", "\t", "", "(i32) i32", "").Replace(functions)
	failure.Detail = limitLines(strings.Split(functions, "\n"))
	return failure
}

// explainCrash parses the Go runtime's output for a panic or a fatal error.
func (c userCode) explainCrash(report string) *step.Failure {
	line, _, _ := strings.Cut(report, "\n")
	failure := &step.Failure{Kind: step.Panicked, Text: line[:min(len(line), step.MaxPrint)]}
	switch {
	case strings.HasPrefix(line, "fatal error: ") && strings.Contains(line, "out of memory"):
		failure.Kind = step.Memory
		failure.Text = fmt.Sprintf("needed more than %d MiB of memory", step.MaxMemory>>20)
	case strings.HasPrefix(line, "fatal error: all goroutines are asleep"):
		failure.Kind = step.Deadlock
	}
	locate(failure, c.parseStacks(report))
	return failure
}

func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}
