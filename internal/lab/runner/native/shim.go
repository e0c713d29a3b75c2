package native

import (
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/system/inuse"
)

//go:embed shims/node/*.cjs shims/python/boot.py shims/python/raftarium_shim/*.py
var shimFiles embed.FS

// shimDirPrefix is the prefix of the directory into which the shims are unpacked. It also
// identifies the shims' frames in stack traces.
const shimDirPrefix = "raftarium-shims-"

// wallStart is the wall clock of a shimmed program at time 0, in microseconds: 1 January 2026.
const wallStart = 1_767_225_600_000_000

// shim starts processes that load the virtual-time shim and then the user's program.
type shim struct {
	dir    string
	server *forkServer // nil except for Python on Unix
}

// shimSettings is the configuration that a shim receives in its first request.
type shimSettings struct {
	Dir       string `json:"dir"` // working directory; empty to keep the lab's directory
	WallStart int64  `json:"wallStart"`
	PID       int    `json:"pid"`
	Preempt   bool   `json:"preempt"`
	MaxLines  int    `json:"maxLines"` // of a step's trace; 0 disables recording

	MaxBusyMillis int64 `json:"maxBusyMillis"`
	MaxMemory     int64 `json:"maxMemory"`
	MaxOutput     int   `json:"maxOutput"`
}

// loaded lists the modules that a Python program has imported.
type loaded struct {
	Modules []string `json:"modules"` // standard library modules
	Files   []string `json:"files"`   // the user's source files
}

// unpackShims writes the shims to a subdirectory of cache that is named after their content hash.
// It returns a path without symbolic links. Python resolves those in the paths of imported modules
// but not in that of boot.py, which the shim would then mistake for one of the user's files.
func unpackShims(cache string) (string, error) {
	hash := sha256.New()
	err := fs.WalkDir(shimFiles, ".", func(path string, _ fs.DirEntry, err error) error {
		content, _ := shimFiles.ReadFile(path) // empty for a directory
		fmt.Fprintf(hash, "%s %d %s", path, len(content), content)
		return err
	})
	if err != nil {
		return "", err
	}

	name := fmt.Sprintf("%s%.8x", shimDirPrefix, hash.Sum(nil))
	dir, err := filepath.Abs(filepath.Join(cache, name))
	if err != nil {
		return "", err
	}
	if _, err := os.Stat(dir); err == nil {
		return filepath.EvalSymlinks(dir)
	}

	if err := os.MkdirAll(cache, 0o700); err != nil {
		return "", err
	}
	draft, err := os.MkdirTemp(cache, "draft-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(draft)
	if err := os.CopyFS(draft, shimFiles); err != nil {
		return "", err
	}

	if err := inuse.Rename(draft, dir); err != nil {
		// if dir exists, another lab process has just unpacked the shims
		if _, missing := os.Stat(dir); missing != nil {
			return "", err
		}
	}
	return filepath.EvalSymlinks(dir)
}

// shimCommand returns the command that starts the interpreter with the shim. The interpreter starts
// in the lab's directory, so that relative flags and search paths work. The shim changes directory
// later.
func (p *program) shimCommand(fork bool) *exec.Cmd {
	c := &p.command
	var args, env []string
	if c.language == python {
		boot := []string{filepath.Join(p.shim.dir, "shims", "python", "boot.py"), "once"}
		if fork {
			boot[1] = "fork"
		}
		args = slices.Concat(c.flags, boot, c.target)
		env = []string{"PYTHONHASHSEED=0"}
	} else {
		// With --trace-sigint, Node.js prints the stack of a busy loop when it is interrupted.
		// --single-threaded saves CPU time, because the processes are short-lived.
		args = slices.Concat([]string{"--trace-sigint", "--single-threaded",
			fmt.Sprintf("--max-old-space-size=%d", 2*p.limits.memory>>20),
			"--require", filepath.Join(p.shim.dir, "shims", "node", "boot.cjs")}, c.flags, c.target)
		// With a single thread in libuv's pool, file operations complete in the order of their
		// calls. Extra CA certificates would only slow startup, because the program opens no
		// connections.
		env = []string{"RAFTARIUM_SHIM=1", "UV_THREADPOOL_SIZE=1", "NODE_EXTRA_CA_CERTS="}
	}
	return c.withArgs(args, env...)
}

// startShimmed starts the interpreter immediately, so that the servers of a run start up in
// parallel. The shim waits for the first step before it loads the user's code.
func startShimmed(p *program, m mode, dir string, boot step.Boot) (step.Process, error) {
	var c *child
	var err error
	if p.shim.server != nil {
		c, err = p.shim.server.fork()
	} else {
		c, err = p.processes.start(p.shimCommand(false))
	}
	if err != nil {
		return nil, err
	}

	s := &steppedProcess{program: p, dir: dir, boot: boot, shim: &shimSettings{
		Dir: dir, Preempt: m.preempt,
		// Programs often seed their random numbers with the time or the PID, so both must differ
		// between servers, or all election timeouts would be equal. The fake PID is above the range
		// of real PIDs.
		WallStart:     wallStart + int64(boot.Node)*1000 + int64(boot.Seed%1000),
		PID:           1<<23 + int(boot.Seed%(1<<16))<<8 + boot.Node,
		MaxBusyMillis: p.limits.busy.Milliseconds(),
		MaxMemory:     p.limits.memory,
		MaxOutput:     p.limits.output,
	}}
	if boot.Trace {
		s.shim.MaxLines = step.MaxLines
	}

	s.attach(c)
	return s, nil
}
