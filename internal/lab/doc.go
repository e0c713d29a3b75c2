// Package lab finds bugs in a user's own implementation of Raft. It serves both 'raftarium lab' and
// the levels in the page.
//
// The lab runs the program in the simulator (raft/sim) in place of our Raft core, injects faults,
// and checks the program's messages. It shrinks a run that violates a rule, and explains the run
// with the source lines that made the wrong decision. docs/lab.md describes its behaviour.
//
// # Reading order
//
//  1. Package step is the interface to a user's process, which advances only when it is given the
//     time and its input.
//  2. Package engine connects such a process to the simulator.
//  3. judge/rules.go lists the rules that are checked.
//  4. profile.go is the trial run, which detects the program's features, and assumptions.go
//     verifies them. For a level, exercise.go replaces them with what the level requires.
//  5. search.go runs fault scripts for each seed. The code calls a fault script a trap. traps.go
//     lists them, the traps_*.go files implement them, and driver.go runs them.
//     witness.go and script.go add the failures of the trial run and of coursetests.
//  6. explain.go, experiments.go and retry.go shrink a failing run and produce its verdict.
//  7. source.go replays that run for the page.
//
// # Map
//
// Running a program:
//
//	step               the interface that every runner implements
//	runner/target      chooses the runner for a path or a command
//	runner/wasi        runs Go programs, which it compiles to WASI
//	runner/mit         adds the harness for MIT 6.5840 to runner/wasi
//	runner/native      runs other commands, with shims for Python and Node.js
//	runner/wazerohost  runs QuickJS outside the browser
//	runner/wasmcache   caches the machine code of WebAssembly modules
//	jsraft             runs a Raft that is written for the page's API, and explains its mistakes
//	quickjs            the JavaScript engine, which counts its own steps, memory and call depth
//	wasmcode           parses and rewrites WebAssembly modules, for quickjs and runner/wasi
//
// Checking it:
//
//	dialect      recognizes the message formats, and whether log indexes start at 0 or 1
//	engine       wraps a process as a host.Engine, and infers its state for display only
//	judge        the checks; they use only messages, because raft/check needs internal state
//	coursetests  simulates the MIT course's own tests, which a correct Raft can still fail
//	reference    our own core behind the MIT and Maelstrom interfaces, with bugs to test the lab
//
// Explaining a failure:
//
//	verdict      the result as a data type
//	blame        chooses the source lines that explain a verdict, in any language
//	linelog      maps a run's messages and events to the lines that it executed
//	jsmark       inserts line markers into JavaScript; runner/wasi/markers does so for Go
//	variables    tracks a server's variables from the changes that the line markers record
//	statereader  finds and reads the variables that hold the term, vote, log and commit index
//
// The levels:
//
//	levels       their code, tasks and hints, and the fault scripts and rules of each
//	unitcheck    tests one server on every small case, and describes the smallest that fails
//	leveltest    runs unitcheck and then the cluster tests, for the page and for the command
//
// The user interfaces are elsewhere. server/internal/tools/lab has the command's loop, its reports
// and its web server, which need the server's packages. wasm/lab is the page's Web Worker.
//
// # Invariants
//
// Only the packages under runner use a clock or start processes. The others also compile for the
// browser. They bound runs and shrinking by counts of steps, so that a seed gives the same verdict
// on every machine. A caller's time limit can only interrupt a run, which then has no result
// (interruption.go).
//
// The lab limits a program by counting its work, not by elapsed time. A busy loop therefore stops
// at the same instruction on every machine. Cancelling wazero through a context would depend on a
// real timer, and would exit from the compiled code to Go on every loop iteration.
//
// Recording does not change a run. A program is always built with line markers, and records a
// step.Trace only in a replay. In a Go program a marker calls the host, which reads the variables
// from the module's memory without running any code there. In QuickJS a second VM repeats each call
// and records it. Package statereader rewrites events only after the simulation.
//
// A pause of one thread is a command in the run, so it is replayed and shrunk like any other fault.
// The simulator does not know these commands: this package passes them to engine, which uses
// step.Pausable. judge/pauses.go lists the inferences that a pause makes unsound.
//
// The lab is in the top-level folder internal, so that both the command and the web UI can import
// it without making it public API.
//
// # Adding a check or a fault script
//
//  1. Declare the check in internal/lab/judge/rules.go, and implement it in that package.
//  2. Translate its texts in the translation folder lab (see static/EXTENDING.md).
//  3. List a mutant that triggers the check in internal/lab/reference/bugs.go. 'make bench-lab'
//     shows whether the lab finds that bug, and whether it wrongly fails a correct program.
//
// A fault script injects a planned series of faults. Write it as a function in one of the files
// internal/lab/traps_*.go, and add its row to laterTraps in internal/lab/traps.go. Adding it to
// another list would change which fault scripts the first 150 seeds of a level run, and shared
// links contain those seeds. Using laterTraps avoids that, but does not guarantee that a seed keeps
// its run.
package lab
