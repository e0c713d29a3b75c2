// Package native runs a command, such as "python3 raft.py", as a step.Program. The command runs
// with the user's privileges and is not sandboxed.
//
// There are three ways to run a command:
//
//   - A program that implements the step protocol (docs/step-protocol.md) receives its clock and
//     its random seed from the lab. See stepped.go.
//   - A Python or Node.js program for Maelstrom runs under a shim: a preloaded module that replaces
//     the clock, the timers and the standard streams, and implements the step protocol. See
//     shim.go.
//   - Any other program for Maelstrom runs in real time. See realtime.go.
//
// Open chooses the mode by running the program briefly (probe.go).
package native

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/system/inuse"
)

// Options configures how a command is run.
type Options struct {
	Step     bool // the program implements the step protocol
	RealTime bool // use real time even if there is a shim
	// CacheDir is where the shims are unpacked. If it is empty, a temporary directory is used.
	CacheDir string
	Env      []string // additional environment variables, each as NAME=VALUE
}

// limits holds the resource limits of one process. Tests use lower values than the defaults.
type limits struct {
	busy   time.Duration // CPU time in one step
	silent time.Duration // wall time in one step without using the CPU
	start  time.Duration // wall time until the first reply or message
	memory int64
	output int
}

var defaultLimits = limits{busy: step.MaxBusyMillis * time.Millisecond,
	silent: 10 * time.Second, start: 30 * time.Second,
	memory: step.MaxMemory, output: step.MaxOutput}

// runtimeMemory returns the memory limit for a program without a shim. It is higher, because
// runtimes such as the JVM size their heap from the machine's memory and not from the program's
// needs.
func (l limits) runtimeMemory() int64 { return 8 * l.memory }

// program implements step.Program. The fields above mu do not change after Open.
type program struct {
	command   command
	limits    limits
	mode      mode
	info      step.Info
	shim      *shim  // nil if there is none
	temp      string // contains the processes' working directories
	processes *processSet
	sources   sourceFiles
	marked    markedFiles
	stop      func() bool // unregisters the cleanup that runs when the context is cancelled

	mu     sync.RWMutex // Start holds it for reading
	closed bool
}

var _ step.Program = (*program)(nil)

// Open prepares a command, and runs it briefly to choose between virtual and real time. The program
// is closed when ctx is cancelled.
//
// If a program later uses a feature that its shim cannot virtualize, the process fails with
// step.Protocol. That is not a bug in the program, and the caller can open it again with RealTime.
func Open(ctx context.Context, command []string, opt Options) (step.Program, error) {
	p, err := open(ctx, command, opt, defaultLimits)
	if err != nil {
		return nil, err
	}
	return p, nil
}

func open(ctx context.Context, words []string, opt Options, limits limits) (*program, error) {
	if opt.Step && opt.RealTime {
		return nil, errors.New("a program that implements the step protocol has no real-time " +
			"mode: leave out one of the two flags")
	}

	command, err := resolve(words)
	if err != nil {
		return nil, err
	}
	command.env = opt.Env

	p := &program{command: command, limits: limits,
		info: step.Info{Name: strings.Join(words, " "), Native: true, Sources: command.sources()}}
	if p.processes, err = newProcessSet(); err != nil {
		return nil, err
	}
	if p.temp, err = os.MkdirTemp("", "raftarium-lab-"); err != nil {
		p.processes.close()
		return nil, fmt.Errorf("creating a directory for the program: %w", err)
	}
	p.processes.removeAtEnd(p.temp)
	p.stop = context.AfterFunc(ctx, func() { _ = p.release() })

	err = p.chooseMode(opt)
	if ctx.Err() != nil {
		err = ctx.Err()
	}
	if err != nil {
		_ = p.Close()
		return nil, err
	}
	return p, nil
}

func (p *program) Info() step.Info { return p.info }

func (p *program) Start(boot step.Boot) (step.Process, error) { return p.start(p.mode, boot) }

func (p *program) start(m mode, boot step.Boot) (step.Process, error) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	if p.closed {
		return nil, errClosed
	}
	dir := ""
	if m.private {
		var err error
		if dir, err = os.MkdirTemp(p.temp, ""); err != nil {
			return nil, fmt.Errorf("creating a working directory: %w", err)
		}
	}
	switch m.clock {
	case realClock:
		return &realProcess{program: p, dir: dir, interrupt: boot.RunContext().Done()}, nil
	case steppedClock:
		return &steppedProcess{program: p, dir: dir, boot: boot}, nil
	}
	return startShimmed(p, m, dir, boot)
}

func (p *program) Close() error {
	p.stop()
	return p.release()
}

func (p *program) release() error {
	// Kill the processes before locking, because Start may hold mu while it waits for a fork.
	p.processes.close()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	return inuse.RemoveAll(p.temp)
}
