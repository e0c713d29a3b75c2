// Package step defines the interface through which the lab runs a user's Raft program. Each server
// is a process that runs only when the lab calls Step with the current time and the process's
// input. The packages wasi, mit and native implement the interface.
//
// Processes exchange messages in Maelstrom's format: one JSON object per message, with the fields
// src, dest and body. Servers are named n0, n1 and so on, and clients c1, c2 and so on.
package step

import (
	"cmp"
	"context"

	"github.com/raftarium/raftarium/raft"
)

// Program is a user's program that is built and ready to run. Its methods may be called from
// several goroutines at once.
type Program interface {
	// Info describes the program.
	Info() Info
	// Start creates the process of one server. No user code runs before the first Step, so an error
	// indicates a problem with the environment, such as a missing interpreter.
	Start(Boot) (Process, error)
	// Close terminates the program's remaining processes and releases its resources.
	Close() error
}

// Interface identifies the API that a program offers to clients.
type Interface uint8

// The values of Interface.
const (
	Maelstrom Interface = iota // Maelstrom's lin-kv workload
	Course                     // the Go API of the MIT lab, driven by the messages in course.go
)

// Info describes a program.
type Info struct {
	Name      string // display name, such as "src/raft1" or "python3 raft.py"
	Interface Interface
	// Handlers is true if the program is written for package jsraft, which speaks Course for it.
	// Its message format is known, its servers count from 1, and it has no blocking calls. The Text
	// of its failures is whole sentences.
	Handlers bool
	Mode     string // how it is run, such as "as a WASI module in virtual time"
	// RealTime is true if the program uses the real clock, so that its runs cannot be repeated.
	RealTime bool
	// Reads is true if a program with the Course interface handles CourseRead.
	Reads bool
	// Native is true if the program runs with the user's rights, and not in a sandbox.
	Native bool
	// ThreadNoun is the language's word for a thread, such as "goroutine". It is empty unless the
	// program's processes implement Pausable.
	ThreadNoun string
	Sources    []string // the files and directories that --watch monitors
	// Source returns the text, as it was built, of a file that a Trace names. It is nil if the
	// program has no line markers.
	Source func(file string) (text string, ok bool)
	Tester Tester // set only for a solution of the MIT lab
}

// Boot holds the parameters with which a process starts.
type Boot struct {
	Node int    // the server's number, from 0
	Seed uint64 // seeds all random numbers in this process
	Disk []byte // the last Result.Disk that this server saved before a restart, or nil
	// ListPoints makes a Pausable process set Result.Reached.
	ListPoints bool
	// Env holds the environment variables of a sandboxed process, each as NAME=VALUE.
	Env []string
	// Trace makes the process set Result.Trace, if the program has line markers.
	Trace bool
	// Quiet allows the process to leave Result.Prints empty, because the caller ignores it.
	Quiet bool
	// Context is that of the run, or nil. Once it is done, the caller has abandoned the run, and a
	// Step should return as soon as it can, with a Failure of any kind.
	Context context.Context
}

// RunContext returns b.Context, or a context that is never done if that is nil.
func (b Boot) RunContext() context.Context { return cmp.Or(b.Context, context.Background()) }

// Process is one running server. It is not safe for concurrent use.
type Process interface {
	// Step sets the process's clock to now, delivers the messages, and runs the process until it
	// blocks on a timer or on input. For a process in real time, Step instead waits until the wall
	// clock reaches now and returns the output so far. After a Result with a Failure, only Close
	// may be called.
	Step(now raft.Time, messages [][]byte) Result
	// Close terminates the process immediately.
	Close()
}

// ElectionTimer is implemented by a Process that knows which of its timers is the election timer.
type ElectionTimer interface {
	// ElectionDue returns the time at which the timer fires, or Never if it is not set.
	ElectionDue() raft.Time
}

// Never is the value of Result.Wake for a process that has no pending timer.
const Never = raft.Time(1) << 62

// Result is the output of one step. The caller may retain and modify it.
type Result struct {
	// Messages are the lines of standard output that are JSON objects with dest and body.
	Messages [][]byte
	// The Prints field holds all lines of standard output and standard error that are not messages,
	// without line endings. They are untrusted input, and each is truncated to MaxPrint bytes.
	Prints []string
	// Disk replaces the server's persistent state, unless it is nil. The write is atomic, and is
	// durable before any of Messages is sent.
	Disk []byte
	// Paused holds the IDs of the pauses that began in this step.
	Paused []int
	// Reached lists the first MaxReached points that threads reached, if Boot.ListPoints is set.
	Reached []Point
	// Polling is the location of a loop that kept running without waiting, so that the runner had
	// to suspend it in this step, such as "raft.go:217". It is empty if there was none.
	Polling string
	// Wake is the time at which the process must be stepped again even without input. It is later
	// than the time of this step.
	Wake    raft.Time
	Failure *Failure
	Trace   *Trace // nil unless Boot.Trace is set
}

// FailureKind classifies the reason why a process cannot continue.
type FailureKind string

// The kinds of failure.
const (
	Panicked FailureKind = "panic"    // a panic, a fatal error or an uncaught exception
	Exited   FailureKind = "exit"     // the process ended by itself
	Deadlock FailureKind = "deadlock" // goroutines or threads wait for each other
	BusyLoop FailureKind = "busyLoop" // it ran for MaxBusyMillis without waiting
	Memory   FailureKind = "memory"   // it needed more than MaxMemory
	Output   FailureKind = "output"   // it wrote more than MaxOutput in one step
	Protocol FailureKind = "protocol" // it broke the step protocol
	// Interrupted means that Boot.Context stopped the process in the loop at Failure.Where.
	Interrupted FailureKind = "interrupted"
)

// Failure describes why a process terminated or was killed.
type Failure struct {
	Kind   FailureKind
	Text   string // one line, such as the panic's message
	Where  string // innermost user code location, such as "raft.go:217"; empty if unknown
	Line   int    // the line of Where, if the program has Info.Handlers
	Detail string // stack traces with the user's frames, at most 60 lines
	// Denied is set if the process ended in a step in which the sandbox denied an operation, such
	// as `open the file "config.json"`. The failure may then not be the program's fault.
	Denied string
}

// Limits of one process.
const (
	MaxMemory     = 256 << 20 // bytes
	MaxOutput     = 16 << 20  // bytes in one step
	MaxPrint      = 2000      // bytes of one printed line
	MaxBusyMillis = 3000      // CPU time in one step
)
