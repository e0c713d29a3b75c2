// Package wasi runs unmodified Go programs as WebAssembly modules in virtual time.
//
// A program is built for wasip1 with the user's Go toolchain. The build uses an overlay, so it
// never writes to the user's directory. Each server is one instance of the module in wazero. This
// package implements the WASI calls itself: the clock is the time passed to Step, random numbers
// come from the seed, and there are no real files, no network, and only the variables in Boot.Env.
// Go schedules goroutines cooperatively on WebAssembly, so a run is a function of its seed and its
// inputs.
//
// Two transformations compensate for the lack of preemption. The user's loops call a hook
// (loops.go) that puts a polling goroutine to sleep, so that virtual time can advance. The compiled
// module also counts its loop iterations as fuel (rewrite.go), which bounds the work in a step
// independently of the machine's speed.
//
// The user's statements also get line markers (package markers), from which a process can record
// the lines that it executes and the changes to its variables (recorder.go).
package wasi

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// CompileError is a failed build of the user's program.
type CompileError struct {
	Output string // what the go command printed
}

// Error returns the compiler's output.
func (e *CompileError) Error() string { return e.Output }

// Source describes what to build. All paths are absolute.
type Source struct {
	// Dir is the user's package. File names in failures and compile errors are relative to it.
	Dir string
	// Main is the directory of the main package, which may exist only in Overlay.
	Main string
	// Root and Module, if set, are the directory and path of a synthetic module that replaces the
	// user's go.mod. If they are empty and there is no go.mod, Dir is used as the module root.
	Root, Module string
	// Overlay replaces or adds files of the user for this build. A nil value hides a file.
	Overlay map[string][]byte
	// Support adds the lab's own files to the build. Failures are never attributed to these files.
	// They may import HooksImport.
	Support map[string][]byte
	// Constructor is the name of the function that returns the server's state, if there is one.
	Constructor string
	// Name and Interface are copied to step.Info. A program with the Course interface sends its
	// messages through the host functions in harness.go, so all of its standard output is debug
	// output.
	Name      string
	Interface step.Interface
	// Tester is copied to step.Info.
	Tester step.Tester
}

// HooksImport is the import path that files in Source.Support use for the hooks package. The build
// rewrites it to a path in the user's module.
const HooksImport = "github.com/raftarium/raftarium/internal/lab/runner/wasi/guest"

// Open builds the Go main package in dir, which speaks Maelstrom's protocol on its standard input
// and output. Machine code is cached in cacheDir, unless that is empty. If the program does not
// compile, the error is a *CompileError.
func Open(ctx context.Context, dir, cacheDir string) (step.Program, error) {
	dir, err := Resolve(dir)
	if err != nil {
		return nil, err
	}
	source := Source{Dir: dir, Main: dir, Name: filepath.Base(dir), Interface: step.Maelstrom}
	return Load(ctx, source, cacheDir)
}

// Resolve returns the absolute path of a directory, without symbolic links.
func Resolve(dir string) (string, error) {
	path, err := filepath.Abs(dir)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	if err != nil {
		return "", fmt.Errorf("opening the program in %s: %w", dir, err)
	}
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return "", fmt.Errorf("%s is not a directory: name the directory of the Go package", dir)
	}
	return path, nil
}

// Load is like Open, but builds the program that source describes, including its overlay.
func Load(ctx context.Context, source Source, cacheDir string) (step.Program, error) {
	built, err := build(ctx, source)
	if err != nil {
		return nil, err
	}

	binary, err := rewrite(built.binary)
	if err != nil {
		return nil, fmt.Errorf("preparing the module built from %s: %w", source.Dir, err)
	}
	engine, err := compile(ctx, binary, cacheDir)
	if err != nil {
		return nil, fmt.Errorf("loading the module built from %s: %w", source.Dir, err)
	}

	loaded := &program{
		info: step.Info{Name: source.Name, Interface: source.Interface,
			Mode: "as a WASI module in virtual time", Sources: built.sources,
			ThreadNoun: "goroutine", Tester: source.Tester},
		points:    built.points,
		loops:     built.loops,
		engine:    engine,
		code:      built.code,
		marked:    built.marked,
		processes: map[*process]struct{}{},
	}
	if built.marked != nil {
		loaded.info.Source = built.marked.source
	} else {
		loaded.info.Mode += ", without line markers (" + built.whyUnmarked + ")"
	}
	return loaded, nil
}

// program is a compiled module and its running instances.
type program struct {
	info     step.Info
	engine   *engine
	code     userCode
	marked   *markedCode // nil if the program has no line markers
	points   []step.Point
	loops    []string // see loopHooks.sites
	memories memoryPool

	mu        sync.Mutex
	processes map[*process]struct{} // nil after Close
}

var _ step.Program = (*program)(nil)

func (p *program) Info() step.Info { return p.info }

func (p *program) Start(boot step.Boot) (step.Process, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.processes == nil {
		return nil, errors.New("starting a server: the program is closed")
	}
	started := newProcess(p, boot)
	p.processes[started] = struct{}{}
	return started, nil
}

func (p *program) forget(closed *process) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.processes, closed)
}

func (p *program) Close() error {
	p.mu.Lock()
	remaining, wasOpen := slices.Collect(maps.Keys(p.processes)), p.processes != nil
	p.processes = nil
	p.mu.Unlock()
	if !wasOpen {
		return nil
	}
	for _, running := range remaining {
		running.Close()
	}
	p.memories.drain()
	return p.engine.Close()
}
