// Package wasi runs unchanged Go programs as WebAssembly modules in virtual time.
//
// A program is built for wasip1 with the user's Go toolchain. The build uses an overlay, so the
// user's directory is only read. Each server is one instance of the module in wazero. This package
// implements the WASI calls itself: the clock is the time given to Step, random numbers come from
// the seed, and there are no real files, no network and no environment variables. Go schedules
// goroutines cooperatively on WebAssembly, so a run is a function of its seed and its inputs.
//
// Two transformations make up for the lack of preemption. The user's loops call a hook (loops.go),
// which puts a goroutine to sleep if it polls for a condition, so that virtual time can pass. The
// compiled module counts its loop iterations as fuel (rewrite.go), which bounds the work of a step
// independently of the machine's speed.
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

	"github.com/raftarium/raftarium/server/internal/lab/step"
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
	// Root and Module are the directory and the path of a module that is assumed instead of the
	// user's go.mod. If they are empty and there is no go.mod, Dir is the root of a module.
	Root, Module string
	// Overlay replaces or adds files of the user for this build. A nil value hides a file.
	Overlay map[string][]byte
	// Support adds files that are not the user's, so that failures are never located in them. They
	// may import HooksImport.
	Support map[string][]byte
	// Name and Interface are copied to step.Info. A program with the Course interface sends its
	// messages through the host functions in harness.go, and all of its output is prints.
	Name      string
	Interface step.Interface
}

// HooksImport stands for the import path of package guest in the files of Source.Support.
const HooksImport = "github.com/raftarium/raftarium/server/internal/lab/wasi/guest"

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

// Load is like Open for a program that needs additional files.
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
	return &program{
		info: step.Info{Name: source.Name, Interface: source.Interface,
			Mode: "as a WASI module in virtual time", Sources: built.sources},
		engine:    engine,
		code:      built.code,
		processes: map[*process]struct{}{},
	}, nil
}

// program is a compiled module and its running instances.
type program struct {
	info     step.Info
	engine   *engine
	code     userCode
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
	return p.engine.close()
}
