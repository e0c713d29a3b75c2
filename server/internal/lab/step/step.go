// Package step defines how the lab runs a user's Raft program: one process for each server, which
// advances only when the lab gives it the time and its input. The packages wasi, mit and native
// implement it.
//
// Processes exchange messages in Maelstrom's format, one JSON object for each message, with the
// fields src, dest and body. Servers are named n0, n1 and so on, and clients c1, c2 and so on.
package step

import (
	"time"

	"github.com/raftarium/raftarium/raft"
)

// Program is a user's program that is built and ready to run. Its methods may be called from
// several goroutines at once.
type Program interface {
	// Info describes the program.
	Info() Info
	// Start creates the process of one server. No code of the user runs before the first Step. The
	// error is a fault of the environment, such as a missing interpreter.
	Start(Boot) (Process, error)
	// Close releases everything that the program holds, and ends its remaining processes.
	Close() error
}

// Interface says how clients use a program.
type Interface uint8

// The interfaces.
const (
	Maelstrom Interface = iota // Maelstrom's lin-kv workload
	Course                     // the Go API of the MIT lab, behind the messages in course.go
)

// Info describes a program.
type Info struct {
	Name      string // for people, such as "src/raft1" or "python3 raft.py"
	Interface Interface
	Mode      string // how it is run, such as "as a WASI module in virtual time"
	// RealTime is true if the program uses the real clock, so that its runs cannot be repeated.
	RealTime bool
	// Native is true if the program runs with the user's rights, and not in a sandbox.
	Native  bool
	Sources []string // the files and directories that --watch monitors
}

// Boot is what a process starts with.
type Boot struct {
	Node int    // the server's number, from 0
	Seed uint64 // of all random numbers in this process
	Disk []byte // the last Result.Disk of this server's earlier processes; nil for none
}

// Process is one running server. It is not safe for concurrent use.
type Process interface {
	// Step sets the process's clock to now, gives it the messages, and runs it until it waits for
	// time or input. A process in real time instead returns what it has written when the real clock
	// reaches now. After a Result with a Failure, only Close may be called.
	Step(now raft.Time, messages [][]byte) Result
	// Close ends the process at once.
	Close()
}

// Never is the Wake of a process that waits only for input.
const Never = raft.Time(1) << 62

// Result is what a process did in one step. It belongs to the caller.
type Result struct {
	// Messages are the lines of standard output that are JSON objects with dest and body.
	Messages [][]byte
	// Prints are all other lines of standard output and standard error, without their line ends.
	// They are untrusted bytes, and each is cut to MaxPrint.
	Prints []string
	// Disk replaces the server's persistent state; nil if the step saved nothing. The write is
	// atomic, and durable before any of Messages leaves.
	Disk []byte
	// Wake is the next time at which the process must be stepped without input. It is after now.
	Wake    raft.Time
	Failure *Failure
}

// FailureKind says why a process cannot continue.
type FailureKind string

// The kinds of failure.
const (
	Panicked FailureKind = "panic"    // a panic, a fatal error or an uncaught exception
	Exited   FailureKind = "exit"     // the process ended by itself
	Deadlock FailureKind = "deadlock" // goroutines or threads wait for each other
	BusyLoop FailureKind = "busyLoop" // it ran for MaxBusy without waiting
	Memory   FailureKind = "memory"   // it needed more than MaxMemory
	Output   FailureKind = "output"   // it wrote more than MaxOutput in one step
	Protocol FailureKind = "protocol" // it broke the step protocol
)

// Failure is the end of a process.
type Failure struct {
	Kind   FailureKind
	Text   string // one line, such as the panic's message
	Where  string // the innermost place in the user's code, as "raft.go:217"; empty if unknown
	Detail string // stack traces with the user's frames, at most 60 lines
}

// Limits of one process.
const (
	MaxMemory = 256 << 20       // bytes
	MaxOutput = 16 << 20        // bytes in one step
	MaxPrint  = 2000            // bytes of one printed line
	MaxBusy   = 3 * time.Second // of processor time in one step
)
