package wasi

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/tetratelabs/wazero/sys"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/lab/step"
)

const (
	// maxFuel is the work that one step may do. A unit is a function call or an iteration of a
	// loop, and this many take in the order of step.MaxBusy. Counting makes the verdict repeatable
	// and independent of the load on the machine.
	maxFuel = 300_000_000
	// reserveFuel is the part of maxFuel that is left for the process to report its stack.
	reserveFuel = 30_000_000
	// loopFuel is charged for each call of the hook in a loop.
	loopFuel = 256

	// pollsBeforeSleep is the number of times that a loop may call Poll in one step, at 64
	// iterations each, before it is taken to be polling.
	pollsBeforeSleep = 128
	// pollSleep is how long a polling loop sleeps in each call of Poll.
	pollSleep = 2 * time.Millisecond
	// pollMemory is how long after its last sleep a loop is still known to be polling.
	pollMemory = 10 * raft.Millisecond

	busyText = "computed for too long without waiting"
)

// The reasons for which the hooks call report.
const (
	reportExit = iota
	reportAbort
	reportRequest
	reportSample
	reportBlocked
)

// pollingLoop is what the host knows about one loop that calls Poll.
type pollingLoop struct {
	step  raft.Time // of the latest call
	calls int       // in that step
	until raft.Time // before this time, every call sleeps
}

// burn consumes fuel, and returns what is left.
func (p *process) burn(units int64) int64 {
	left := int64(p.fuel.Get()) - units
	p.fuel.Set(uint64(left))
	return left
}

// abort records a failure. The process runs on until a loop in the user's code reports its stack,
// the reserve is used up, or the step ends.
func (p *process) abort(kind step.FailureKind, text string) {
	if p.failure == nil {
		p.failure = &step.Failure{Kind: kind, Text: text}
		p.fuel.Set(reserveFuel)
	}
}

// loop(site) returns the nanoseconds that the calling goroutine must sleep, or -1 if it must report
// its stack. The site is the number of a loop that may be polling, or -1 for any other loop.
func (p *process) loop(args []uint64) uint64 {
	if p.burn(loopFuel) < reserveFuel {
		p.abort(step.BusyLoop, busyText)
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
	if loop.calls++; loop.calls < pollsBeforeSleep && now >= loop.until {
		return 0
	}
	loop.until = now + pollMemory
	return uint64(pollSleep)
}

// report(reason, value, text, size) receives stack traces from the hooks.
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
		p.failure = p.watchdog.judge(code.parseStacks(text), len(p.input) > 0)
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

// explainEnd returns the failure of a module that ended with err without calling report.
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
	// The module trapped. Only wazero's list of function names is available.
	failure := &step.Failure{Kind: step.Panicked, Text: firstLine(err)}
	if p.burn(0) < 0 {
		failure.Kind, failure.Text = step.BusyLoop, busyText
	}
	_, functions, _ := strings.Cut(err.Error(), "wasm stack trace:\n")
	functions = strings.NewReplacer("\t.", "", "\t", "", "(i32) i32", "").Replace(functions)
	failure.Detail = limitLines(strings.Split(functions, "\n"))
	return failure
}

// explainCrash reads the runtime's report of a panic or a fatal error.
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
